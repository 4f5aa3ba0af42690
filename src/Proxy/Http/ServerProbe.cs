using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Http;

/// <summary>
/// Finds out whether a server with an overdue request is at fault. It sends <c>HEAD /</c>, which passes through the application as pages
/// do. If no response comes, it sends the same to a trusted server as a control, because the page may be slow everywhere. A server that
/// fails is probed until it responds. Used only on the loop's thread.
/// </summary>
internal sealed class ServerProbe : WheelTimer, IFaultScope
{
    private const long ControlDelayMilliseconds = 100;
    private const long ControlTimeoutMilliseconds = 2000;

    // After the control's response, the server has this long, or three times as long as the control took.
    private const long MinGraceMilliseconds = 200;

    private const long RepeatMilliseconds = 3000;

    private enum Phase
    {
        Alone,
        AwaitingControl,
        Grace,
        Unresponsive,
        Ended,
    }

    private readonly LoopServer _server;
    private readonly FailoverPolicy _policy;
    private ProbeRequest? _target;
    private ProbeRequest? _control;
    private Phase _phase;
    private long _phaseSince;
    private long _deadline;

    /// <param name="overdue">Supplies the host name, and the addresses for a PROXY header.</param>
    public ServerProbe(LoopServer server, FailoverPolicy policy, RequestContext overdue)
    {
        _server = server;
        _policy = policy;
        Source = overdue.Client.Source;
        Destination = overdue.Client.Destination;
        Timeouts = overdue.Frontend.Settings.Timeouts;
        Message =
            [.. "HEAD / HTTP/1.1\r\nHost: "u8, .. HostOf(overdue), .. "\r\nUser-Agent: haactors-probe\r\nConnection: close\r\n\r\n"u8];
    }

    public byte[] Message { get; }

    public SocketName Source { get; }

    public SocketName Destination { get; }

    public TrafficTimeouts Timeouts { get; }

    private EventLoop Loop => _server.Backend.Loop;

    public void Start()
    {
        Enter(Phase.Alone, ControlDelayMilliseconds);
        _target = new ProbeRequest(this, _server);
        OnProgress();
    }

    /// <summary>Called when one of the requests has ended.</summary>
    public void OnProgress()
    {
        if (_phase == Phase.Unresponsive)
        {
            if (_target!.State is not (ProbeState.Responded or ProbeState.Closed))
                return;
            _policy.OnSilenceEnded(_server.Record);
            End();
        }
        // A refusal is no evidence: a server that stops gracefully closes its listener and still finishes its requests.
        else if (_target!.State != ProbeState.Waiting || _control?.State is ProbeState.Closed or ProbeState.Refused)
        {
            End();
        }
        else if (_phase == Phase.AwaitingControl && _control!.State == ProbeState.Responded)
        {
            Enter(Phase.Grace, Math.Max(MinGraceMilliseconds, 3 * (Loop.Now - _phaseSince)));
        }
    }

    public override void Expire()
    {
        if (Loop.Now < _deadline)
        {
            Loop.Wheel.Set(this, _deadline);
        }
        else if (_phase == Phase.Alone && _server.Backend.FindTrustedServer(except: _server, []) is { } other)
        {
            Enter(Phase.AwaitingControl, ControlTimeoutMilliseconds);
            _control = new ProbeRequest(this, other);
            OnProgress();
        }
        else if (_phase == Phase.Grace)
        {
            _policy.OnProbeFailed(_server.Record, Loop.Now);
            Enter(Phase.Unresponsive, RepeatMilliseconds);
        }
        else if (_phase == Phase.Unresponsive && IsStillNeeded())
        {
            FailoverPolicy.OnStillSilent(_server.Record, Loop.Now);
            Enter(Phase.Unresponsive, RepeatMilliseconds);
            _target!.End();
            _target = new ProbeRequest(this, _server);
        }
        else
        {
            End();
        }
    }

    public void OnFault() => End();

    private static ReadOnlySpan<byte> HostOf(RequestContext request)
    {
        // The head as it was sent, because a rule may have set the host. The proxy has validated its lines.
        var head = request.Outgoing;
        foreach (var range in head.Split("\r\n"u8))
        {
            if (head[range] is { Length: > 5 } line && Ascii.EqualsIgnoreCase(line[..5], "host:"u8))
                return line[5..].Trim(" \t"u8);
        }

        return "localhost"u8;
    }

    private bool IsStillNeeded() =>
        _server is { InPool: true, Record.Fault: ServerFault.Unresponsive }
        && _server.Backend.FailoverPolicy == _policy
        && _policy.IsInUse(Loop.Now);

    private void Enter(Phase phase, long milliseconds)
    {
        _phase = phase;
        _phaseSince = Loop.Now;
        _deadline = Loop.Now + milliseconds;
        Loop.Wheel.Set(this, _deadline);
    }

    private void End()
    {
        if (_phase < Phase.Unresponsive)
            FailoverPolicy.OnProbeEnded(_server.Record);
        _phase = Phase.Ended;
        Loop.Wheel.Cancel(this);
        _target?.End();
        _control?.End();
    }
}
