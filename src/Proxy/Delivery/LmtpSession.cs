using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;

namespace HaActors.Proxy.Delivery;

/// <summary>
/// The connection of an LMTP client. It handles one command at a time, and reads the client only while the client and all servers accept
/// what they are sent. After the end of a message it outlasts a failed client, because a move must wait until the servers have replied.
/// </summary>
internal sealed partial class LmtpSession : Session, IExchangeOwner
{
    public const int Size = MemoryCost.Session + 1024;

    private const int TickMilliseconds = 1000;
    private const int MaxStepsPerTurn = 64;

    private readonly ByteBuffer _input;
    private readonly ByteBuffer _output;
    private readonly ByteBuffer _loggedUser;
    private readonly Transaction _transaction;
    private readonly Exchange _unrouted;    // stands for a session or recipient without a server
    private Exchange? _logged;              // set while a recipient is logged
    private Stage _stage;
    private SessionOutcome? _ending;
    private SessionOutcome? _failure;       // why the last deferred recipient got that reply
    private bool _hasLogged;
    private long _lastProgress;

    public LmtpSession(EventLoop loop)
        : base(loop)
    {
        _input = new ByteBuffer(loop.Memory);
        _output = new ByteBuffer(loop.Memory);
        _loggedUser = new ByteBuffer(loop.Memory);
        _transaction = new Transaction(this);
        _unrouted = new Exchange(this, this, reuse: null);
    }

    private enum Stage : byte
    {
        Free,
        Handshake,
        Idle,

        /// <summary>After MAIL.</summary>
        Envelope,

        /// <summary>The first command of the input is a RCPT that has no reply yet.</summary>
        Recipient,
        Message,
        Replies,
    }

    public override Exchange Exchange => _logged ?? _transaction.FirstDelivery?.Exchange ?? _unrouted;

    public override ReadOnlySpan<byte> AcceptedName => _logged is null ? _transaction.FirstUser : _loggedUser.Content;

    public override bool OmitsTls => !IsTls;

    public override bool DelaysMove => _transaction.DelaysMove;

    public override SessionPhase? CurrentPhase => _stage switch
    {
        Stage.Free => null,
        Stage.Recipient => SessionPhase.Connect,
        Stage.Message => SessionPhase.Data,
        Stage.Replies => SessionPhase.Response,
        _ => SessionPhase.Request,
    };

    // Evicting a session that awaits the last replies would duplicate its message.
    public override SessionWait Wait => _stage switch
    {
        Stage.Free or Stage.Replies => SessionWait.None,
        Stage.Idle => SessionWait.NextRequest,
        Stage.Recipient => SessionWait.Server,
        Stage.Message => SessionWait.Transfer,
        _ => SessionWait.Head,
    };

    public override int BufferedBytes
    {
        get
        {
            var bytes = _input.Length + _output.Length;
            foreach (var delivery in _transaction.Deliveries)
                bytes += delivery.BufferedBytes;
            return bytes;
        }
    }

    /// <summary>The frontend of the latest configuration, unless that has another protocol.</summary>
    public LoopFrontend ActiveFrontend =>
        Frontend.Runtime.Latest is { Settings.Login.Protocol: LoginProtocol.Lmtp } latest ? latest : Frontend;

    private bool AwaitsServers => _stage is Stage.Recipient or Stage.Replies || _transaction.IsBusy;

    public override void Start(LoopFrontend frontend, int client, in SocketName source)
    {
        Begin(frontend, client, source);
        _stage = Stage.Idle;
        _unrouted.Backend = frontend.Backend;
        _ending = _failure = null;
        _hasLogged = _hasHadMessage = false;
        _errors = 0;
        _lastProgress = Loop.Now;
        // Registering reports any data that has arrived.
        Client.Readable = false;
        if (!TryAdmit(default))
        {
            End(SessionOutcome.BadRequest, abort: true);
        }
        else if (!Client.TryRegister())
        {
            End(SessionOutcome.NoResources, abort: true);
        }
        else
        {
            Reply("220 haactors LMTP ready\r\n"u8);
            Process();
        }
    }

    public void Reply(ReadOnlySpan<byte> text)
    {
        CountBytes(0, text.Length);
        _output.Append(text);
    }

    /// <summary>Counts and logs the result for one recipient, as a session of mode tcp does with its own.</summary>
    /// <param name="exchange">Null if the recipient has no server.</param>
    public void LogRecipient(ReadOnlySpan<byte> user, Exchange? exchange, SessionOutcome outcome)
    {
        _hasLogged = true;
        if (outcome != SessionOutcome.ServerClosed)
            _failure = outcome;
        _logged = exchange ?? _unrouted;
        try
        {
            _loggedUser.Append(user);
            Frontend.Log(this, outcome, CurrentPhase!.Value);
        }
        finally
        {
            _logged = null;
            _loggedUser.Clear();
        }
    }

    public override void Review(UserLocator locator)
    {
        _transaction.Review(locator);
        ScheduleResume();
    }

    // The end of one server's sessions must not cost the replies of the other servers.
    public override void Kill(SessionOutcome outcome, string? server)
    {
        if (server is null)
        {
            Kill(outcome);
            return;
        }

        foreach (var delivery in _transaction.Deliveries)
        {
            if (delivery.Server.Name == server)
                delivery.Fail(outcome);
        }

        ScheduleResume();
    }

    public override void Kill(SessionOutcome outcome)
    {
        if (_stage == Stage.Free)
            return;
        var canReply = outcome != SessionOutcome.InternalError && _stage != Stage.Handshake;
        try
        {
            if (canReply)
                SendLastReplies(outcome);
        }
        finally
        {
            End(outcome, abort: !canReply);
        }
    }

    public override void FollowReload(HashSet<LoopFrontend> needed) => needed.Add(Frontend);

    public override void OnEvent(EpollEvents events)
    {
        Client.OnEvents(events);
        Process();
    }

    public override void Expire()
    {
        if (_stage == Stage.Free)
            return;
        var silence = AwaitsServers && _output.IsEmpty ? 0 : Loop.Now - Math.Max(_lastProgress, Client.LastActive);
        var timeout = _stage != Stage.Handshake && _unrouted.TunnelTimeout() is > 0 and var own ? own : Frontend.ClientTimeout;
        if (silence >= timeout)
            _ending ??= SessionOutcome.ClientTimeout;
        else if (silence >= TickMilliseconds && _stage == Stage.Idle && _input.IsEmpty && !Client.Readable)
            TryDismiss();
        Process();
    }

    public override void Process()
    {
        if (_stage == Stage.Free)
            return;
        var steps = 0;
        while (steps < MaxStepsPerTurn && TryStep())
            steps++;
        if (steps > 0)
            _lastProgress = Loop.Now;
        Flush();
        if (_ending is { } outcome && _stage != Stage.Replies)
        {
            // Unread input would turn the close into a reset, which can discard the last replies.
            Client.DiscardInput(out _);
            End(outcome, abort: outcome is SessionOutcome.ClientReset or SessionOutcome.HandshakeFailed);
            return;
        }

        if (steps == MaxStepsPerTurn)
            ScheduleResume();
        Loop.Wheel.Set(this, Loop.Now + (_stage == Stage.Recipient ? UserRouter.RetryMilliseconds : TickMilliseconds));
    }

    void IExchangeOwner.OnConnected()
    {
    }

    protected override bool UsesServer(string server)
    {
        foreach (var delivery in _transaction.Deliveries)
        {
            if (delivery.IsRunning && delivery.Server.Name == server)
                return true;
        }

        return false;
    }

    /// <summary>Returns false if the session must wait for an event.</summary>
    private bool TryStep()
    {
        foreach (var delivery in _transaction.Deliveries)
            delivery.Advance();
        if (_output.Length >= Loop.Memory.BufferSize)
            Flush();
        if (_output.Length >= Loop.Memory.BufferSize || (_ending is not null && _stage != Stage.Replies))
            return false;
        return _stage switch
        {
            Stage.Handshake => TryHandshake(),
            Stage.Message => TryForward(),
            Stage.Replies => TryReply(),
            _ => TryExecute(),
        };
    }

    private bool TryReceive()
    {
        var received = _input.Receive(Client);
        CountBytes(Math.Max(received, 0), 0);
        if (received < 0)
            _ending = _stage == Stage.Message || Client.IsBroken ? SessionOutcome.ClientReset : SessionOutcome.ClientClosed;
        return received > 0;
    }

    private void Flush()
    {
        if (!_output.TryFlush(Client))
            _ending ??= SessionOutcome.ClientReset;
        if (_ending is not null)
            _output.Clear();
    }

    private void SendLastReplies(SessionOutcome outcome)
    {
        foreach (var delivery in _transaction.Deliveries)
        {
            delivery.Advance();
            delivery.Fail(outcome);
        }

        while (_stage == Stage.Replies && TryReply())
        {
        }

        Client.DiscardInput(out _);
        Reply(Closing);
        Flush();
    }

    private void End(SessionOutcome outcome, bool abort)
    {
        Frontend.LogValues.ReadConnection(this);
        Client.Close(abort);
        Loop.Wheel.Cancel(this);
        // A client that leaves after a temporary reply counts as failed for that reason.
        var result = _failure ?? outcome;
        try
        {
            _transaction.LogRemaining(outcome);
            if (!_hasLogged)
                Frontend.Log(this, outcome, SessionPhase.Request);
        }
        catch (Exception error)
        {
            Loop.Contain(error);
        }

        _stage = Stage.Free;
        _transaction.End();
        _transaction.Envelope.Hello.Clear();
        _input.Clear();
        _output.Clear();
        LeaveFrontend(result);
        Loop.Frontends.LmtpSessions.Return(this);
    }
}
