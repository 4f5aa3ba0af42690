using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>Identifies a request in the list of errors.</summary>
internal readonly record struct RequestOrigin(FailureKind Kind, Guid Id, RequestExcerpt Request);

/// <summary>The finishers of one loop. No client slows them down, so their number is limited.</summary>
internal sealed class ScriptFinishers : IDisposable
{
    // The scripts that only have to end leave room for the uploads.
    private const int MaxCount = 1024, MaxCountWithoutUpload = 256;

    public HashSet<ScriptFinisher> Running { get; } = [];

    public bool HasRoom(bool isUpload) => Running.Count < (isUpload ? MaxCount : MaxCountWithoutUpload);

    public void Dispose() => Running.ToList().ForEach(finisher => finisher.End());
}

/// <summary>
/// Keeps the connection to a script that its client no longer needs. It either delivers the rest of an upload, because PHP would run with
/// a part of it, or waits for the script's end, which may bring more messages. Discards the output. Used only on the loop's thread.
/// </summary>
/// <param name="upload">Null to wait for the end of the script.</param>
internal sealed class ScriptFinisher(EventLoop loop, Pump? upload, RequestOrigin origin)
    : WheelTimer, IExchangeClient, IExchangeOwner, IResumable
{
    // No event reports that the server has acknowledged the last byte.
    private const long PollMilliseconds = 200;

    private readonly HashSet<ScriptFinisher> _running = loop.Layers.Get<ScriptFinishers>().Running;
    private PendingInput _output = new(loop);
    private ClientEndpoints _endpoints;
    private Exchange _exchange = null!;
    private long _unsent;
    private long _deadline;
    private bool _isScheduled;

    /// <summary>Has no socket.</summary>
    public Connection Client { get; } = new(loop);

    public ref ClientEndpoints Endpoints => ref _endpoints;

    public required TrafficTimeouts Timeouts { get; init; }

    /// <summary>Set if the client has left before the response.</summary>
    public FormerClient? Former { get; set; }

    /// <summary>Applies after the upload, unless the script has responded by then.</summary>
    public required Abandonment Abandonment { get; set; }

    /// <summary>False while closing the connection would cut the body short. A Unix socket keeps what was sent to it.</summary>
    public static bool IsDelivered(Pump upload, ServerConnection server) =>
        upload.IsDone && (server.Server.UnixPath is not null || Sockets.UnacknowledgedBytes(server.Fd) <= 0);

    public void TakeOver(Exchange exchange)
    {
        _running.Add(this);
        _exchange = new Exchange(this, this, new ConnectionReuse());
        _exchange.TakeOver(exchange);
        if (upload?.Buffer is { } buffer)
            buffer.Resume = ScheduleResume;
        _deadline = loop.Now + _exchange.ServerTimeout();
        loop.Wheel.Set(this, loop.Now + PollMilliseconds);
        ScheduleResume();
    }

    public void Process()
    {
        if (!_running.Contains(this))
            return;
        var server = _exchange.Connection!;
        if (upload is not null)
            Send(upload);
        var result = _output.Receive(server, out _);
        if (result == ReceiveResult.Bytes)
            ScheduleResume();
        var hasEnded = result is not (ReceiveResult.Bytes or ReceiveResult.Nothing);
        var isDelivered = upload is not null && IsDelivered(upload, server);
        if (result != ReceiveResult.Nothing)
            Abandonment = Abandonment.Closing;
        if (isDelivered && Abandonment.KeepsSlot(_exchange))
        {
            AbandonedRequest.Start(_exchange, Former!, Abandonment);
            Former = null;
        }

        if (hasEnded || loop.Now >= _deadline || isDelivered)
            End();
    }

    public override void Expire()
    {
        loop.Wheel.Set(this, loop.Now + PollMilliseconds);
        Process();
    }

    public void Resume()
    {
        _isScheduled = false;
        Process();
    }

    public void End()
    {
        if (!_running.Remove(this))
            return;
        loop.Wheel.Cancel(this);
        upload?.Release();
        upload?.Buffer?.Clear();
        _output.Clear();
        Former?.Untrack();
        _exchange.Release();
        if (_exchange.Errors is not { Text.IsEmpty: false } errors)
            return;
        loop.Frontends.Failures.RecordPhp(origin.Kind, origin.Id, origin.Request, errors.Text);
        errors.Clear();
    }

    public void OnFault() => End();

    public void CountBytes(long bytesIn, long bytesOut)
    {
    }

    // The connection is open from the start, and is never replaced.
    public void OnConnected() => throw new InvalidOperationException();

    public void Rewind() => throw new InvalidOperationException();

    private void Send(Pump body)
    {
        if (body.Run() == PumpState.Yielded)
            ScheduleResume();
        if (body.Buffer!.Count == _unsent)
            return;
        _unsent = body.Buffer.Count;
        _deadline = loop.Now + _exchange.ServerTimeout();
    }

    private void ScheduleResume()
    {
        if (!_isScheduled)
            loop.ScheduleResume(this);
        _isScheduled = true;
    }
}
