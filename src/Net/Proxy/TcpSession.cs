using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Tls;

namespace HaActors.Net.Proxy;

/// <summary>
/// One session of mode tcp: learns from the client's first bytes what it has to, gets a server, and passes bytes on in a <see cref="Tunnel"/>.
/// </summary>
/// <remarks>
/// phase      | event           | next
/// Free       | Start           | Inspecting if there is something to learn; else as at its end
/// Inspecting | enough bytes    | Greeting with TLS, else Asking; Free if they are bad
/// Inspecting | timer           | the same if only a TLS server name is missing; else Free
/// Greeting   | TLS handshake   | Asking; no server is troubled before the client has shown that it can speak TLS
/// Inspecting | over a limit    | Held if the client is to wait; else Free
/// Held       | timer           | Free
/// Pausing    | timer           | Asking; Free if the client speaks before its server
/// Asking     | a server        | Passing; the client's payload is read only then
/// Asking     | no server       | Free
/// Passing    | end             | Free
/// any        | client broke, timer | Free
/// </remarks>
internal sealed class TcpSession : Session, IExchangeOwner
{
    private enum Phase : byte
    {
        Free,
        Inspecting,
        Held,
        Pausing,
        Greeting,
        Asking,
        Passing,
    }

    private readonly Exchange _exchange;
    private readonly Tunnel _tunnel;
    private Phase _phase;

    // The policy of the name that chose the backend. It differs from the handshake's if the ClientHello was too late or too large to
    // inspect.
    private ClientAuthPolicy? _routedPolicy;
    private long _deadline;     // of the phase, unless it is Passing

    /// <param name="index">Place in <see cref="EventLoop.TcpSessions"/>.</param>
    public TcpSession(EventLoop loop, int index)
        : base(new Connection(loop, EventLoop.Token(TokenKind.TcpClient, index)))
    {
        _exchange = new Exchange(this, this, reuse: null);
        _tunnel = new Tunnel(_exchange, new Pump(), new Pump());
    }

    public override Exchange Exchange => _exchange;

    public override SessionPhase? CurrentPhase => _phase switch
    {
        Phase.Free => null,
        Phase.Inspecting or Phase.Held or Phase.Pausing or Phase.Greeting => SessionPhase.Request,
        Phase.Asking => _exchange.Phase,
        _ => _tunnel.Phase,
    };

    /// <summary>Takes over an accepted socket.</summary>
    public void Start(LoopFrontend frontend, int client, in SocketName source)
    {
        Begin(frontend, client, source);
        _phase = Phase.Inspecting;
        if (!frontend.Settings.AcceptProxy && !frontend.AsksName)
        {
            LetIn(default);
            return;
        }

        frontend.Newcomers.Add(this);
        SetTimer(frontend.InspectTimeout);
        if (Client.Watch())
            Inspect();
        else
            End(SessionOutcome.NoResources);
    }

    public override void Kill(SessionOutcome outcome)
    {
        if (_phase != Phase.Free)
            End(outcome);
    }

    public override void OnClient(EpollEvents events)
    {
        if (_phase == Phase.Free)
            return;
        Client.Note(events);
        if (_phase is Phase.Asking or Phase.Held && ((events & (EpollEvents.Error | EpollEvents.HangUp)) != 0 || _exchange.IsGivenUp))
            End(SessionOutcome.ClientReset);
        else if (_phase != Phase.Asking)
            Move();
    }

    public override void Expire()
    {
        if (_phase == Phase.Free)
            return;
        var deadline = _phase == Phase.Passing ? _tunnel.Deadline : _deadline;
        if (Loop.Now < deadline)
            Loop.Wheel.Set(this, deadline);
        else if (_phase == Phase.Inspecting && Introduction.IsOver)
            LetIn(default);
        else if (_phase == Phase.Held)
            End(SessionOutcome.BadRequest);
        else if (_phase == Phase.Pausing)
            Greet();
        else if (_phase != Phase.Passing)
            End(SessionOutcome.ClientTimeout);
        else if (_tunnel.Expire() is { } outcome)
            End(outcome);
        else
            Loop.Wheel.Set(this, _tunnel.Deadline);
    }

    public override void Move()
    {
        switch (_phase)
        {
            case Phase.Inspecting:
                Inspect();
                break;
            case Phase.Pausing:
                HearNothing();
                break;
            case Phase.Greeting:
                Handshake();
                break;
            case Phase.Asking when _exchange.Failure is { } failure:
                End(failure);
                break;
            case Phase.Asking when _exchange.State == ExchangeState.Queued && !Client.IsWatched:
                // Else nobody would hear that the client has gone.
                if (!Client.Watch())
                    End(SessionOutcome.NoResources);
                break;
            case Phase.Passing when _tunnel.Move() is { } outcome:
                End(outcome);
                break;
        }
    }

    /// <summary>Looks at the client's first bytes, which stay to be received unless they are a PROXY header.</summary>
    private unsafe void Inspect()
    {
        if (!Introduction.IsOver && TakeHeader(out var fault) is var state and not PrefaceState.Complete)
        {
            if (state == PrefaceState.Invalid)
                End(fault);
            return;
        }

        ReadOnlySpan<byte> name = default;
        if (Frontend.AsksName)
        {
            var got = Sockets.Peek(Client.Fd, Loop.Memory.Input, Loop.Memory.BufferSize);
            if (got < 0)
            {
                if (!Connection.WouldBlock())
                    End(SessionOutcome.ClientReset);
                return;
            }

            // One that has ended, or has said more than is looked at, is judged by what is there.
            var hello = ClientHello.Read(new ReadOnlySpan<byte>(Loop.Memory.Input, got), out name);
            if (hello == PrefaceState.Incomplete && got > 0 && got < Loop.Memory.BufferSize && !Client.HungUp)
                return;
            if (hello != PrefaceState.Complete)
                name = default;
        }

        LetIn(name);
    }

    /// <summary>Who connects is known, and the name that the client asks for if it matters: the frontend's rules decide.</summary>
    private void LetIn(ReadOnlySpan<byte> name)
    {
        if (!IsLetIn(name))
        {
            Refuse();
            return;
        }

        _exchange.Backend ??= Frontend.ServerNames?.Find(name);
        _routedPolicy = Frontend.AsksName ? Frontend.Tls?.PolicyFor(name) : null;
        if (Frontend.GreetingDelay == 0)
            Greet();
        else
            Pause();
    }

    private void Pause()
    {
        var isWatched = Client.IsWatched;
        _phase = Phase.Pausing;
        Frontend.Newcomers.Remove(this);
        SetTimer(Frontend.GreetingDelay);
        if (!isWatched && !Client.Watch())
            End(SessionOutcome.NoResources);
        else if (isWatched)
            HearNothing();
    }

    /// <summary>Programs that send junk do not wait for the greeting.</summary>
    private unsafe void HearNothing()
    {
        var got = Sockets.Peek(Client.Fd, Loop.Memory.Input, 1);
        if (got < 0 && Connection.WouldBlock())
            return;
        if (got > 0)
            Frontend.Counters.Add(FrontendCounter.Denied, 1);
        End(got > 0 ? SessionOutcome.BadRequest : SessionOutcome.ClientReset);
    }

    private void Refuse()
    {
        if (Verdict.Then is not LimitAction.Tarpit tarpit || Frontend.IsHalfFull || !(Client.IsWatched || Client.Watch()))
        {
            End(SessionOutcome.BadRequest);
            return;
        }

        _phase = Phase.Held;
        Frontend.Newcomers.Remove(this);
        SetTimer((long)tarpit.Time.TotalMilliseconds);
    }

    /// <summary>All that stood before the handshake or the payload has been looked at.</summary>
    private void Greet()
    {
        if (Frontend.Tls is not { } terminator)
        {
            Ask();
            return;
        }

        _phase = Phase.Greeting;
        Frontend.Newcomers.Add(this);
        SetTimer(Frontend.ClientTimeout);
        var isWatched = Client.IsWatched;
        if (!Client.AcceptTls(terminator) || !(isWatched || Client.Watch()))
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
            case TlsResult.Done:
                Ask();
                break;
            case TlsResult.Ended or TlsResult.Broken:
                End(SessionOutcome.HandshakeFailed);
                break;
        }
    }

    /// <summary>The backend is known: asks it for a server.</summary>
    private void Ask()
    {
        _phase = Phase.Asking;
        Frontend.Newcomers.Remove(this);
        Loop.Wheel.Cancel(this);
        var backend = _exchange.Backend ??= Frontend.Backend;
        _exchange.FindBound(null, default);
        _exchange.Ask(backend.Settings.Balance == BalanceAlgorithm.Source ? StableHash.Of(Introduction.Source) : 0);
        Move();
    }

    /// <summary>There is a server: bytes pass from now on.</summary>
    public void Opened()
    {
        _phase = Phase.Passing;
        var server = _exchange.Connection!;
        Client.LastActive = Loop.Now;
        _tunnel.Begin();
        // The request is usually here by now, so it is read before the client is watched: one event less per session.
        Move();
        if (_phase != Phase.Passing || _exchange.Connection is null)
            return;
        // The client's first bytes have completed the handshake. Where there are none yet, the server may be the one to speak first; and it may
        // hold back the second part of what it says until we have acknowledged the first (Nagle's algorithm).
        server.AckAtOnce();
        if (!Client.IsWatched && !Client.Watch())
            End(SessionOutcome.NoResources);
        else
            Loop.Wheel.Set(this, _tunnel.Deadline);
    }

    private void SetTimer(long milliseconds)
    {
        _deadline = Loop.Now + milliseconds;
        Loop.Wheel.Set(this, _deadline);
    }

    private void End(SessionOutcome outcome)
    {
        var phase = CurrentPhase ?? SessionPhase.Data;
        var abort = outcome is not (SessionOutcome.ClientClosed or SessionOutcome.ServerClosed);
        Client.Close(abort);
        _exchange.Disconnect(abort);
        _tunnel.Release();
        Loop.Wheel.Cancel(this);
        if (_phase == Phase.Passing)
        {
            // A reset behind an answer is a way to say goodbye.
            if (outcome == SessionOutcome.ServerReset && BytesOut == 0)
                _exchange.Server!.Erred();
            else if (!abort)
                _exchange.Server!.Served();
        }

        _phase = Phase.Free;
        Frontend.Log(_exchange, outcome, phase);
        _exchange.Leave();
        LeaveFrontend(outcome);
        Loop.TcpSessions.Return(this);
    }
}
