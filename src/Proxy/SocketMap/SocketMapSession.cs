using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;

namespace HaActors.Proxy.SocketMap;

/// <summary>
/// A connection on which Postfix looks up transports. It uses no server. Postfix repeats a lookup on a new connection if it finds its
/// connection closed, so the session ends whenever its settings, its node or its address are on their way out.
/// </summary>
internal sealed class SocketMapSession : Session, IExchangeOwner
{
    public const int Size = MemoryCost.Session + InputLength;

    private const int InputLength = Netstring.MaxLength + Netstring.Overhead;
    private const int MaxReadsPerTurn = 4;

    private readonly byte[] _input = new byte[InputLength];
    private int _received;
    private long _deadline;
    private bool _isOpen;

    public SocketMapSession(EventLoop loop)
        : base(loop) => Exchange = new Exchange(this, this, reuse: null);

    public override Exchange Exchange { get; }

    public override SessionPhase? CurrentPhase => _isOpen ? SessionPhase.Data : null;

    public override SessionWait Wait => _isOpen ? SessionWait.NextRequest : SessionWait.None;

    public override void Start(LoopFrontend frontend, int client, in SocketName source)
    {
        Begin(frontend, client, source);
        _isOpen = true;
        _received = 0;
        if (!TryAdmit(default))
            End(SessionOutcome.BadRequest);
        else if (!Client.TryRegister())
            End(SessionOutcome.NoResources);
        else
            RestartTimer();
    }

    public override void Kill(SessionOutcome outcome)
    {
        if (_isOpen)
            End(outcome);
    }

    public override void FollowReload(HashSet<LoopFrontend> needed)
    {
        if (Frontend.IsRetired)
            End(SessionOutcome.ServerClosed);
    }

    public override void OnEvent(EpollEvents events)
    {
        if (!_isOpen)
            return;
        Client.OnEvents(events);
        Process();
    }

    public override void Expire()
    {
        if (_isOpen && Loop.Now < _deadline)
            Loop.Wheel.Set(this, _deadline);
        else
            Kill(_received > 0 ? SessionOutcome.ClientTimeout : SessionOutcome.ServerClosed);
    }

    public override void Process()
    {
        for (var reads = 0; _isOpen && Client.Readable && reads < MaxReadsPerTurn; reads++)
        {
            if (ReadAndAnswer() is { } outcome)
                End(outcome);
        }

        if (_isOpen && Client.Readable)
            ScheduleResume();
    }

    void IExchangeOwner.OnConnected()
    {
    }

    /// <summary>Returns the outcome if the session must end.</summary>
    private SessionOutcome? ReadAndAnswer()
    {
        var count = Client.Receive(_input.AsSpan(_received));
        if (count == 0)
            return SessionOutcome.ClientClosed;
        if (count < 0)
            return Connection.WouldBlock() ? null : SessionOutcome.ClientReset;

        CountBytes(count, 0);
        var rest = _input.AsSpan(0, _received + count);
        int length;
        while ((length = Netstring.Read(rest, out var request)) > 0)
        {
            // Postfix reads each reply before it asks again, so a full socket means another client.
            if (!TryAnswer(request))
                return SessionOutcome.ClientReset;
            rest = rest[length..];
            RestartTimer();
        }

        if (length < 0)
            return SessionOutcome.BadRequest;
        rest.CopyTo(_input);
        _received = rest.Length;
        return _received > 0 || AllowsKeepAlive ? null : SessionOutcome.ServerClosed;
    }

    private bool TryAnswer(ReadOnlySpan<byte> request)
    {
        Span<byte> text = stackalloc byte[TransportLookup.MaxReplyLength];
        Span<byte> reply = stackalloc byte[TransportLookup.MaxReplyLength + Netstring.Overhead];
        var answer = TransportLookup.Answer(request, Frontend.Settings.SocketMap!, Loop.Backends.Users.Directory, text);
        var length = Netstring.Write(answer, reply);
        CountBytes(0, length);
        return Client.Send(reply[..length]) == length;
    }

    private void RestartTimer()
    {
        _deadline = Loop.Now + Frontend.ClientTimeout;
        Loop.Wheel.Set(this, _deadline);
    }

    private void End(SessionOutcome outcome)
    {
        Client.Close(abort: outcome is not (SessionOutcome.ClientClosed or SessionOutcome.ServerClosed));
        Loop.Wheel.Cancel(this);
        _isOpen = false;
        try
        {
            Frontend.Log(this, outcome, SessionPhase.Data);
        }
        catch (Exception error)
        {
            Loop.Contain(error);
        }

        LeaveFrontend(outcome);
        Loop.Frontends.SocketMapSessions.Return(this);
    }
}
