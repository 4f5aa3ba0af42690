using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Login;
using HaActors.Proxy.Relay;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Tcp;

/// <summary>What a session does after <see cref="LoginPhase.Process"/>.</summary>
internal enum LoginProgress : byte
{
    /// <summary>Wait for an event, or until <see cref="LoginPhase.Deadline"/>.</summary>
    Pending,

    /// <summary>Perform the TLS handshake, and then continue.</summary>
    StartTls,

    /// <summary>Begin to relay.</summary>
    Accepted,

    /// <summary>End with <see cref="LoginPhase.Outcome"/>.</summary>
    Ended,
}

/// <summary>
/// Connects the state machines of an IMAP or POP3 login to the sockets of a session. A login goes through the stages in their order. A
/// refusal or a failure in any of them leads back to Client, with a reply and without a server.
/// </summary>
/// <remarks>
/// Nothing is buffered for sending. The phase writes little, so a peer whose socket is full does not read, and has failed.
/// </remarks>
internal sealed partial class LoginPhase(Session session, Exchange exchange)
{
    private enum Stage : byte
    {
        Client,
        Routing,
        Connecting,
        Server,
        Accepted,
    }

    private readonly LoginText _user = new(LoginLimits.MaxNameLength);
    private LoginMachines? _machines;
    private LoginBuffer _fromClient;
    private LoginBuffer _fromServer;
    private Stage _stage;
    private SessionOutcome? _failure;   // why the last login got the temporary reply
    private long _clientDeadline;
    private long _stageDeadline;

    /// <summary>The user's name, while the session has a server for it.</summary>
    public ReadOnlySpan<byte> RoutedName => _user.Value;

    public ReadOnlySpan<byte> AcceptedName => _stage == Stage.Accepted ? _user.Value : default;

    public bool AwaitsClient => _stage == Stage.Client;

    /// <summary>True while a client has not used the STARTTLS that it was offered.</summary>
    public bool OmitsTls { get; private set; }

    public SessionOutcome Outcome { get; private set; }

    public SessionPhase Phase => _stage switch
    {
        Stage.Client => SessionPhase.Request,
        Stage.Routing => SessionPhase.Queue,
        Stage.Connecting => exchange.Phase,
        _ => SessionPhase.Response,
    };

    public long Deadline => _stage switch
    {
        Stage.Client => _clientDeadline,
        Stage.Routing => Loop.Now + UserRouter.RetryMilliseconds,
        _ => _stageDeadline,
    };

    private EventLoop Loop => session.Client.Loop;

    private LoopPool<LoginMachines> Pool => Loop.Layers.Get<LoopPool<LoginMachines>>();

    private Span<byte> Output => Loop.Memory.HeadBuffer[..LoginLimits.MaxOutputLength];

    /// <summary>Greets the client. Returns false if its connection has failed.</summary>
    public bool TryBegin(LoginSettings settings)
    {
        _machines = Pool.Rent();
        _machines.Protocol = settings.Protocol;
        _clientDeadline = Loop.Now + LoginLimits.ClientMilliseconds;
        OmitsTls = settings.UsesStartTls;
        var greeting = new HeadWriter(Output);
        _machines.Client.Begin(settings.UsesStartTls, session.IsTls || settings.AllowsPlaintext, ref greeting);
        return TrySendToClient(greeting.Written);
    }

    /// <summary>Makes as much progress as possible. Call it for each event of either socket, and at the deadline.</summary>
    public LoginProgress Process()
    {
        LoginProgress? progress = null;
        while (progress is null)
        {
            progress = _stage switch
            {
                Stage.Client => ReadClient(),
                Stage.Routing => Route(),
                Stage.Connecting => AwaitConnection(),
                _ => ReadServer(),
            };
        }

        return progress.Value;
    }

    /// <summary>Gives the pumps the server's reply, and all that either side has sent after the login.</summary>
    public void MoveTo(Pump upstream, Pump downstream)
    {
        _fromClient.MoveTo(upstream);
        _fromServer.MoveTo(downstream);
        ReleaseMachines();
    }

    /// <summary>Replies to a login in progress before the session is closed. A client might otherwise blame its password.</summary>
    public void Abandon()
    {
        var reply = new HeadWriter(Output);
        _machines!.Client.WriteTemporaryFailure(ref reply);
        TrySendToClient(reply.Written);
    }

    /// <summary>Works from any state.</summary>
    public void Release()
    {
        _fromClient.Release();
        _fromServer.Release();
        ReleaseMachines();
        _user.Clear();
        _stage = Stage.Client;
        _failure = null;
        OmitsTls = false;
    }

    // Each stage returns null if the phase can continue at once.
    private LoginProgress? ReadClient()
    {
        var reply = new HeadWriter(Output);
        if (Loop.Now >= _clientDeadline)
        {
            _machines!.Client.WriteClosing("Timeout before the login."u8, ref reply);
            TrySendToClient(reply.Written);
            return End(SessionOutcome.ClientTimeout);
        }

        var step = _machines!.Client.Read(_fromClient.Content, ref reply, out var consumed);
        _fromClient.Remove(consumed);
        session.CountBytes(consumed, 0);
        if (step is ClientStep.StartTls or ClientStep.Logout or ClientStep.Reject)
        {
            // Anyone on the path can add commands before the handshake (CVE-2011-0411). Unread input would also turn a close into a reset.
            _fromClient.Release();
            session.Client.DiscardInput(out _);
        }

        if (!TrySendToClient(reply.Written))
            return End(SessionOutcome.ClientReset);
        switch (step)
        {
            case ClientStep.NeedsInput:
                return ReceiveFromClient();
            case ClientStep.StartTls:
                OmitsTls = false;
                return LoginProgress.StartTls;
            case ClientStep.Login:
                return Admit();
            case ClientStep.Logout:
                return End(SessionOutcome.ClientClosed);
            case ClientStep.Reject:
                return End(SessionOutcome.BadRequest);
            default:
                return null;
        }
    }

    private LoginProgress? Admit()
    {
        var script = (session.Frontend.Runtime.Latest ?? session.Frontend).LoginScript;
        var connection = new MessageView(default, null!, null, 0, session, null);
        switch (script is null ? true : script.AdmitsLogin(connection, _machines!.Credentials.User, _machines.Credentials.Name.Value))
        {
            case null:
                Abandon();
                return End(SessionOutcome.InternalError);
            case false:
                _machines!.Credentials.Clear();
                var reply = new HeadWriter(Output);
                _machines.Client.WriteRefusal(ref reply);
                session.Frontend.Counters.Add(FrontendCounter.Denied, 1);
                return TrySendToClient(reply.Written) ? null : End(SessionOutcome.ClientReset);
            default:
                session.Frontend.Pending.Remove(session);
                exchange.Reset();
                _failure = null;
                return Enter(Stage.Routing, UserRouter.MaxWaitMilliseconds);
        }
    }

    private LoginProgress? ReceiveFromClient()
    {
        if (!session.Client.Readable)
            return LoginProgress.Pending;
        var received = _fromClient.Receive(session.Client);
        if (received > 0)
            return null;
        if (received == 0)
            return End(SessionOutcome.ClientClosed);
        return Connection.WouldBlock() ? LoginProgress.Pending : End(SessionOutcome.ClientReset);
    }

    private LoginProgress? Enter(Stage stage, long milliseconds)
    {
        _stage = stage;
        _stageDeadline = Loop.Now + milliseconds;
        return null;
    }

    // A client that leaves after the temporary reply counts as failed for that reason.
    private LoginProgress End(SessionOutcome outcome)
    {
        Outcome = _failure ?? outcome;
        return LoginProgress.Ended;
    }

    private bool TrySendToClient(ReadOnlySpan<byte> reply)
    {
        if (reply.IsEmpty)
            return true;
        session.CountBytes(0, reply.Length);
        return session.Client.Send(reply) == reply.Length;
    }

    private void ReleaseMachines()
    {
        if (_machines is not { } machines)
            return;
        _machines = null;
        machines.Credentials.Clear();
        Pool.Return(machines);
    }
}
