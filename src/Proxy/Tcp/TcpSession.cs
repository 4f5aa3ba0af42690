using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Tls;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Relay;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Tcp;

/// <summary>
/// A session in mode tcp. It inspects the client's first bytes if necessary, acquires a server, and forwards data through a
/// <see cref="Tunnel"/>.
/// </summary>
/// <remarks>
/// Transitions:
/// <list type="bullet">
/// <item>Free, on Start: Inspecting, which is skipped if there is nothing to inspect.</item>
/// <item>Inspecting, with enough data: Greeting (the TLS handshake) with TLS, otherwise Connecting; Free if the data is invalid.</item>
/// <item>Inspecting, on timeout: as with enough data if only the TLS server name is missing, otherwise Free.</item>
/// <item>Inspecting, over a limit: Held for a tarpit, otherwise Free. Held, on the timer: Free.</item>
/// <item>Pausing (the greeting delay), on the timer: Connecting; Free if the client sends before the server.</item>
/// <item>Greeting, after the handshake: Connecting. No server is contacted before the client has completed TLS.</item>
/// <item>Decrypting follows Greeting if rules test decrypted data. With enough data or on timeout: Connecting; Free if rejected.</item>
/// <item>LoggingIn replaces Connecting if the frontend reads a login: Greeting and back for STARTTLS; Relaying once accepted.</item>
/// <item>Connecting: Relaying once connected, and only then is the client's payload read; Free if no server is available.</item>
/// <item>Relaying, at the end: Free.</item>
/// <item>Any phase, on client failure or timeout: Free.</item>
/// </list>
/// </remarks>
internal sealed partial class TcpSession : Session, IExchangeOwner
{
    private enum Phase : byte
    {
        Free,
        Inspecting,
        Held,
        Pausing,
        Greeting,
        Decrypting,
        LoggingIn,
        Connecting,
        Relaying,
    }

    private readonly Exchange _exchange;
    private readonly Tunnel _tunnel;
    private readonly Pump _upstream = new();
    private readonly Pump _downstream = new();
    private LoginPhase? _login;     // created for the first frontend that reads a login
    private Phase _phase;
    private ReadAheadBuffer _readAhead;

    // The client authentication policy for the server name that selected the backend. It differs from the policy of the TLS handshake if
    // the ClientHello arrived too late or was too large to be inspected.
    private ClientAuthPolicy? _routedPolicy;
    private long _deadline;     // the deadline of every phase except Relaying

    public TcpSession(EventLoop loop)
        : base(loop)
    {
        _exchange = new Exchange(this, this, reuse: null);
        _tunnel = new Tunnel(this, _exchange, _upstream, _downstream);
    }

    public override Exchange Exchange => _exchange;

    HoldLimit IExchangeOwner.HoldLimit => Frontend.IsHalfFull ? HoldLimit.Brief : HoldLimit.Full;

    public override SessionPhase? CurrentPhase => _phase switch
    {
        Phase.Free => null,
        Phase.Inspecting or Phase.Held or Phase.Pausing or Phase.Greeting or Phase.Decrypting => SessionPhase.Request,
        Phase.LoggingIn => _login!.Phase,
        Phase.Connecting => _exchange.Phase,
        _ => _tunnel.Phase,
    };

    public override SessionWait Wait => _phase switch
    {
        Phase.Free => SessionWait.None,
        Phase.Pausing or Phase.Connecting => SessionWait.Server,
        Phase.LoggingIn when !_login!.AwaitsClient => SessionWait.Server,
        Phase.Relaying => _tunnel.IsStalled ? SessionWait.Transfer : SessionWait.None,
        _ => SessionWait.Head,
    };

    /// <summary>True while the client's socket is not read, because the session waits for a server or is held.</summary>
    private bool IsWaiting => _phase is Phase.Connecting or Phase.Held || (_phase == Phase.LoggingIn && !_login!.AwaitsClient);

    private bool HasExchanged => BytesIn > 0 && BytesOut > 0;

    private ConnectionRules? DeferredRules => Frontend.Rules is { HasDeferredRules: true } rules ? rules : null;

    public override void Start(LoopFrontend frontend, int client, in SocketName source)
    {
        Begin(frontend, client, source);
        _phase = Phase.Inspecting;
        FirstBytes = default;
        if (!frontend.Settings.AcceptProxy && !frontend.NeedsServerName)
        {
            Admit(default);
            return;
        }

        frontend.Pending.Add(this);
        SetTimer(frontend.InspectTimeout);
        if (Client.TryRegister())
            InspectFirstBytes();
        else
            End(SessionOutcome.NoResources);
    }

    public override void Kill(SessionOutcome outcome)
    {
        if (_phase == Phase.Free)
            return;
        var owesReply = _phase == Phase.LoggingIn && IsWaiting && outcome != SessionOutcome.InternalError;
        try
        {
            if (owesReply)
                _login!.Abandon();
        }
        finally
        {
            End(outcome, hasReplied: owesReply);
        }
    }

    public override void FollowReload(HashSet<LoopFrontend> needed)
    {
        if (_phase != Phase.Relaying)
            needed.Add(Frontend);
    }

    public override void OnEvent(EpollEvents events)
    {
        if (_phase == Phase.Free)
            return;
        Client.OnEvents(events);
        if (IsWaiting && ((events & (EpollEvents.Error | EpollEvents.HangUp)) != 0 || _exchange.IsAbandoned))
            End(SessionOutcome.ClientReset);
        else if (_phase != Phase.Connecting)
            Process();
    }

    public override void Expire()
    {
        if (_phase == Phase.Free)
            return;
        var deadline = _phase == Phase.Relaying ? _tunnel.Deadline : _deadline;
        if (_phase == Phase.Greeting)
            deadline += Client.HandshakeWait;
        if (Loop.Now < deadline)
            Loop.Wheel.Set(this, deadline);
        else if (_phase == Phase.Inspecting && Endpoints.IsResolved)
            InspectFirstBytes(isLate: true);
        else if (_phase == Phase.Decrypting)
            InspectDecryptedData(isLate: true);
        else if (_phase == Phase.LoggingIn)
            ContinueLogin();
        else if (_phase == Phase.Held)
            End(SessionOutcome.BadRequest);
        else if (_phase == Phase.Pausing)
            StartTlsOrConnect();
        else if (_phase != Phase.Relaying)
            End(SessionOutcome.ClientTimeout);
        else if (_tunnel.OnTimeout() is { } outcome)
            End(outcome);
        else
            Loop.Wheel.Set(this, _tunnel.Deadline);
    }

    public override void Process()
    {
        switch (_phase)
        {
            case Phase.Inspecting:
                InspectFirstBytes();
                break;
            case Phase.Pausing:
                RejectEarlyData();
                break;
            case Phase.Greeting:
                Handshake();
                break;
            case Phase.Decrypting:
                InspectDecryptedData();
                break;
            case Phase.LoggingIn:
                ContinueLogin();
                break;
            case Phase.Connecting when _exchange.Failure is { } failure:
                End(failure);
                break;
            case Phase.Connecting when _exchange.IsWaiting && !Client.IsRegistered:
                // Watch the client's socket while the session is queued or held, or a disconnect would go unnoticed.
                if (!Client.TryRegister())
                    End(SessionOutcome.NoResources);
                break;
            case Phase.Relaying:
                Forward();
                break;
        }
    }

    private void Forward()
    {
        var hadExchanged = HasExchanged;
        if (_tunnel.Process() is { } outcome)
        {
            End(outcome);
            return;
        }

        // Data that is sent soon after the handshake's delayed ACK makes the kernel delay the next ACK too. The server may wait for that,
        // unless it has closed.
        if (!hadExchanged && HasExchanged && _exchange.Connection is { HungUp: false } server)
            server.QuickAck();
    }

    /// <summary>Peeks at the client's first bytes. Only a PROXY header is consumed.</summary>
    /// <param name="isLate">True if the inspect timeout has expired.</param>
    private void InspectFirstBytes(bool isLate = false)
    {
        if (!Endpoints.IsResolved && ReadProxyHeader(out var fault) is var state and not PrefaceState.Complete)
        {
            if (state == PrefaceState.Invalid)
                End(fault);
            return;
        }

        if (!Frontend.NeedsServerName)
        {
            Admit(default);
            return;
        }

        var received = Sockets.Peek(Client.Fd, Loop.Memory.Input);
        if (received < 0)
        {
            if (!Connection.WouldBlock())
                End(SessionOutcome.ClientReset);
            else if (isLate)
                Admit(default);
            return;
        }

        var content = Loop.Memory.Input[..received];
        Span<byte> joined = stackalloc byte[ClientHello.SpansRecords(content) ? ClientHello.MaxJoinedLength : 0];
        var hello = ClientHello.Read(joined.IsEmpty ? content : ClientHello.JoinRecords(content, joined), out var name, out var protocols);
        FirstBytes = (received > 0, hello == PrefaceState.Complete);
        var needsMore = hello == PrefaceState.Incomplete
            || (Frontend.Rules is { HasDeferredRules: false, Inspector: { } inspector } && inspector.NeedsMore(content));

        // If the client has closed or the buffer is full, decide with the data received so far.
        if (needsMore && !isLate && received > 0 && received < Loop.Memory.BufferSize && !Client.HungUp)
            return;
        if (hello != PrefaceState.Complete)
            name = protocols = default;
        Admit(new ClientPreface { ServerName = name, Protocols = protocols, Content = content });
    }

    /// <summary>Reads decrypted data, and applies the deferred rules once it is sufficient.</summary>
    private void InspectDecryptedData(bool isLate = false)
    {
        if (!_readAhead.TryFill(Client, out var isFinal))
        {
            End(SessionOutcome.ClientReset);
            return;
        }

        if (!isLate && !isFinal && DeferredRules!.Inspector!.NeedsMore(_readAhead.Content))
            return;
        var protocol = Client.NegotiatedProtocol;
        Span<byte> protocols = stackalloc byte[1 + protocol.Length];
        protocols[0] = (byte)protocol.Length;
        protocol.CopyTo(protocols[1..]);
        var preface = new ClientPreface
        {
            ServerName = TlsServerName,
            Protocols = protocols[..(protocol.IsEmpty ? 0 : protocols.Length)],
            Content = _readAhead.Content,
        };
        IRuleBackend? backend = _exchange.Backend;
        if (!DeferredRules!.TryAdmitDecrypted(this, preface, ref backend))
        {
            Frontend.CountDeniedConnection();
            End(SessionOutcome.BadRequest);
            return;
        }

        _exchange.Backend = (LoopBackend?)backend ?? Frontend.ServerNames?.Find(TlsServerName);
        AcquireServer();
    }

    /// <summary>Applies the frontend's limits and rules, once the client address and any required server name are known.</summary>
    private void Admit(in ClientPreface preface)
    {
        if (!TryAdmit(preface))
        {
            RejectOrTarpit();
            return;
        }

        if (DeferredRules is null)
            _exchange.Backend ??= Frontend.ServerNames?.Find(preface.ServerName);
        _routedPolicy = Frontend.NeedsServerName ? Frontend.Tls?.PolicyFor(preface.ServerName) : null;
        if (Frontend.GreetingDelay == 0)
            StartTlsOrConnect();
        else
            StartGreetingDelay();
    }

    private void StartGreetingDelay()
    {
        var isWatched = Client.IsRegistered;
        _phase = Phase.Pausing;
        Frontend.Pending.Remove(this);
        SetTimer(Frontend.GreetingDelay);
        if (!isWatched && !Client.TryRegister())
            End(SessionOutcome.NoResources);
        else if (isWatched)
            RejectEarlyData();
    }

    /// <summary>Rejects a client that sends during the greeting delay. Spam bots do not wait for the server's greeting.</summary>
    private void RejectEarlyData()
    {
        var received = Sockets.Peek(Client.Fd, Loop.Memory.Input[..1]);
        if (received < 0 && Connection.WouldBlock())
            return;
        if (received > 0)
            Frontend.CountDeniedConnection();
        End(received > 0 ? SessionOutcome.BadRequest : SessionOutcome.ClientReset);
    }

    private void RejectOrTarpit()
    {
        if (LimitDecision.Then is not LimitAction.Tarpit tarpit || Frontend.IsHalfFull || !(Client.IsRegistered || Client.TryRegister()))
        {
            End(SessionOutcome.BadRequest);
            return;
        }

        _phase = Phase.Held;
        Frontend.Pending.Remove(this);
        SetTimer((long)tarpit.Time.TotalMilliseconds);
    }

    /// <summary>Continues after inspection, with the TLS handshake if there is one.</summary>
    private void StartTlsOrConnect()
    {
        if (Frontend.Settings.Login is { } login && (login.UsesStartTls || Frontend.Tls is null))
            StartLogin();
        else if (Frontend.Tls is null)
            AcquireServer();
        else
            StartTls();
    }

    private void StartTls()
    {
        _phase = Phase.Greeting;
        Frontend.Pending.Add(this);
        SetTimer(Frontend.ClientTimeout);
        var isWatched = Client.IsRegistered;
        if (!Client.TryStartTls(Frontend.Tls!) || !(isWatched || Client.TryRegister()))
            End(SessionOutcome.NoResources);
        else if (isWatched)
            Handshake();
    }

    private void Handshake()
    {
        switch (Client.Handshake())
        {
            case TlsResult.Done when _routedPolicy?.IsSatisfiedBy(Client.ClientAuth) == false:
                End(SessionOutcome.HandshakeFailed);
                break;
            case TlsResult.Done when Frontend.Settings.Login is { UsesStartTls: true }:
                _phase = Phase.LoggingIn;
                ContinueLogin();
                break;
            case TlsResult.Done when Frontend.Settings.Login is not null:
                StartLogin();
                break;
            case TlsResult.Done when DeferredRules is not null:
                _phase = Phase.Decrypting;
                SetTimer(Frontend.InspectTimeout);
                InspectDecryptedData();
                break;
            case TlsResult.Done:
                AcquireServer();
                break;
            case TlsResult.Ended or TlsResult.Broken:
                End(SessionOutcome.HandshakeFailed);
                break;
        }
    }

    /// <summary>Acquires a server from the selected backend.</summary>
    private void AcquireServer()
    {
        _phase = Phase.Connecting;
        Frontend.Pending.Remove(this);
        Loop.Wheel.Cancel(this);
        var backend = _exchange.Backend ??= Frontend.Backend;
        // The socket's port counts, because a PROXY header could name any port of the server.
        _exchange.KeptPort = (ushort)(backend.Settings.Balancing.KeepsPort ? Client.LocalName.Port : 0);
        _exchange.FindStickyServer(new MessageView(default, null!, null, 0, this, null));
        _exchange.AcquireServer(backend.Settings.Balance == BalanceAlgorithm.Source ? StableHash.Compute(Endpoints.Source) : 0);
        Process();
    }

    /// <summary>Starts forwarding once the server is connected.</summary>
    public void OnConnected()
    {
        if (_phase == Phase.LoggingIn)
            return;
        _phase = Phase.Relaying;
        var server = _exchange.Connection!;
        Client.LastActive = Loop.Now;
        if (Frontend.Format.NeedsSource)
            _exchange.RecordSource();
        _tunnel.Begin();
        _readAhead.MoveTo(_upstream);
        // The client's first data has usually arrived by now. Reading it before the socket is registered with epoll saves one event per
        // session.
        Process();
        if (_phase != Phase.Relaying || _exchange.Connection is null)
            return;
        // The final ACK of the TCP handshake is normally delayed, to be sent with the client's first bytes. If there are none, send it now:
        // the server may send first, and may hold back its second segment until the first is acknowledged (Nagle's algorithm).
        if (BytesIn == 0)
            server.QuickAck();
        if (!Client.IsRegistered && !Client.TryRegister())
            End(SessionOutcome.NoResources);
        else
            Loop.Wheel.Set(this, _tunnel.Deadline);
    }

    private void SetTimer(long milliseconds)
    {
        _deadline = Loop.Now + milliseconds;
        Loop.Wheel.Set(this, _deadline);
    }

    /// <param name="hasReplied">True if the node has sent a last reply, which a reset could discard.</param>
    private void End(SessionOutcome outcome, bool hasReplied = false)
    {
        var phase = CurrentPhase ?? SessionPhase.Data;
        var abort = outcome is not (SessionOutcome.ClientClosed or SessionOutcome.ServerClosed);
        Frontend.LogValues.ReadConnection(this);
        Client.Close(abort && !hasReplied);
        _exchange.Disconnect(abort && !TryPrepareServerClose(outcome));
        _tunnel.Release();
        _readAhead.Release();
        Loop.Wheel.Cancel(this);
        if (_phase == Phase.Relaying && !_exchange.UsesDataPort)
        {
            // Count a reset as a server error only if the server sent nothing. A reset after a response is a normal way to close.
            if (outcome == SessionOutcome.ServerReset && BytesOut == 0)
                _exchange.Server!.RecordConnectionError();
            else if (!abort)
                _exchange.Server!.RecordSuccess();
        }

        _phase = Phase.Free;
        try
        {
            Frontend.Log(this, outcome, phase);
        }
        catch (Exception error)
        {
            Loop.Contain(error);
        }

        _login?.Release();
        _exchange.Release();
        // The status counts failed connections against the service, and a port scan must not make it bad.
        var isDataPortClosed = outcome is SessionOutcome.ConnectFailed or SessionOutcome.ConnectTimeout && _exchange.UsesDataPort;
        LeaveFrontend(isDataPortClosed ? SessionOutcome.ServerReset : outcome);
        Loop.Frontends.TcpSessions.Return(this);
    }
}
