using System.Runtime.InteropServices;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Canaries;

namespace HaActors.Proxy.Backends;

// Performs the retries and the failover that RetryPolicy decides on.
internal sealed partial class Exchange
{
    // A pause ends within a few seconds, unless the node has stopped sending pools.
    private const long MaxPoolWaitMilliseconds = 10_000;
    private const long PoolPollMilliseconds = 100;

    private List<LoopServer>? _tried;   // the servers that a retry avoids; created for the first retry
    private LoopServer? _reached;       // has begun to work on the request, and does not get it again
    private bool _wasRefused;       // a server has refused a stream of this request
    private SessionOutcome _lastFailure;    // reported if server-failover finds no other server

    /// <summary>Created for the first request to a backend with canaries.</summary>
    public CanaryAttempt? Canary { get; set; }

    private ReadOnlySpan<LoopServer> Tried => CollectionsMarshal.AsSpan(_tried);

    /// <summary>Counts the result of the current attempt, if it is the first and the backend has canaries.</summary>
    public void CountForCanary(AttemptResult result) => Canary?.End(Server!.IsCanary, result, Loop.Now - Search.Connected);

    /// <summary>Starts the next attempt, if <see cref="RetryPolicy"/> allows one. Otherwise it changes nothing and returns false.</summary>
    /// <param name="outcome">Reported if there is no server for the next attempt.</param>
    /// <param name="status">Only for <see cref="AttemptFailure.Status"/>.</param>
    public bool TryAgain(AttemptFailure failure, SessionOutcome outcome, int status = 0)
    {
        var next = RetryPolicy.Decide(this, Backend!, failure, status);
        if (next == NextAttempt.None)
            return false;
        if (failure != AttemptFailure.NotConnected)
            owner.Rewind();
        if (next is NextAttempt.Elsewhere or NextAttempt.SameServer)
            _attempts = (ushort)Attempts;
        else
            IsResent |= failure is not (AttemptFailure.NotConnected or AttemptFailure.Refused);
        CloseConnection();
        var failed = Server!;
        switch (next)
        {
            case NextAttempt.Reconnect:
                if (failure == AttemptFailure.Closed)
                    CountRetry(failed, isElsewhere: false);
                Connect(failed, outcome, forceNew: true);
                break;
            case NextAttempt.FailOver:
                ReleaseSlot();
                (_tried ??= []).Add(failed);
                if (failure != AttemptFailure.NotConnected)
                    _reached = failed;
                _lastFailure = outcome;
                SelectWithFailover();
                break;
            case NextAttempt.Elsewhere:
                Redispatch(failed, outcome);
                break;
            default:
                Pause(failed, outcome);
                break;
        }

        return true;
    }

    /// <summary>Handles a stream that the server has refused. The first refusal is routine; later ones are failures to connect.</summary>
    public void OnStreamRefused()
    {
        if (_wasRefused)
        {
            owner.Rewind();
            OnConnectFailed(SessionOutcome.ConnectFailed);
            return;
        }

        _wasRefused = true;
        TryAgain(AttemptFailure.Refused, SessionOutcome.NoServer);
    }

    /// <summary>Connects to the best server that has not been tried, holds the exchange if there is none, or fails.</summary>
    private void SelectWithFailover()
    {
        var failover = _failover!;
        var server = Backend!.FailoverSelector.Select(this, failover, Tried, out var mustWait);
        if (server is not null || Ticket?.Queue is not null)
        {
            if (Server is { } previous)
                CountRetry(previous, isElsewhere: server != previous);
            Connect(server, _lastFailure);
            return;
        }

        // The servers of a replaced configuration say nothing about those of the active one.
        if (!mustWait && !Backend.IsRetired)
            failover.Policy.Outage.Observe(Loop.Now);
        if (!mustWait && !failover.CanHold)
        {
            Connect(null, _lastFailure);
            return;
        }

        State = ExchangeState.Holding;
        _attempts = 0;
        _tried?.Clear();
        if (_reached is not null)
            _tried!.Add(_reached);
        failover.OnHeld();
        SetTimer(RequestFailover.HoldIntervalMilliseconds);
    }

    /// <summary>True if a connection attempt that takes unusually long should be given up.</summary>
    private bool HasBetterServer() =>
        _usesFailover
        && !UsesDataPort
        && (!Server!.InPool
            || Backend!.HasTrustedServer(Server, Tried)
            || (Server.Record.Fault == ServerFault.Unreachable && Backend.FindSpare(Tried, MayUseBackupEarly) is not null));

    private void CountRetry(LoopServer failed, bool isElsewhere)
    {
        failed.Counters.Add(isElsewhere ? ServerCounter.Redispatches : ServerCounter.Retries, 1);
        Search.Retries++;
        Search.Redispatched |= isElsewhere;
    }

    private void OnConnectFailed(SessionOutcome outcome)
    {
        var failed = Server!;
        CloseConnection();
        // Only a probe connects without a slot.
        if (!HasSlot || (UsesDataPort && outcome != SessionOutcome.NoResources))
        {
            Fail(outcome);
            return;
        }

        if (outcome == SessionOutcome.NoResources)
        {
            failed.Counters.Add(ServerCounter.NoPorts, 1);
        }
        else
        {
            failed.CountFailure(isRequest: reuse is not null);
            Failover?.OnConnectFailed(failed);
            CountForCanary(AttemptResult.NotConnected);
        }

        if (Search.IsHostUnknown)
            OfferHostElsewhere();
        else if (UsesDataPort || !TryAgain(AttemptFailure.NotConnected, outcome))
            Fail(outcome);
    }

    /// <summary>Any client can invent a name, so the refusal does not count against the server.</summary>
    private void OnHostRefused()
    {
        CloseConnection();
        Search.IsHostUnknown = !Backend!.HasAccepted(_host!);
        OfferHostElsewhere();
    }

    /// <summary>Another server may have the name. The request neither pauses nor is held for that.</summary>
    private void OfferHostElsewhere()
    {
        (_tried ??= []).Add(Server!);
        if (_usesFailover && Search.IsHostUnknown)
            AvoidSuspects(_tried);
        if (!HasSlot || !RetryPolicy.MayOfferHostElsewhere(this, Backend!, Tried))
        {
            Fail(SessionOutcome.ServerHandshakeFailed);
            return;
        }

        ReleaseSlot();
        Search.Retries++;
        Search.Redispatched = true;
        Connect(
            Backend!.Slots.TryAcquire(Hash, Tried, null, out var wanted) ?? Backend.Slots.EnqueueOrAcquire(this, Tried, wanted),
            SessionOutcome.ServerHandshakeFailed);
    }

    private void Redispatch(LoopServer failed, SessionOutcome outcome)
    {
        ReleaseSlot();
        var avoided = AvoidServer(failed);
        var other = Backend!.Slots.TryAcquire(Hash, avoided, null, out var wanted) ?? Backend.Slots.EnqueueOrAcquire(this, avoided, wanted);
        if (ReferenceEquals(other, failed))
        {
            HasSlot = true;
            Pause(failed, outcome);
            return;
        }

        if (other is not null)
            CountRetry(failed, isElsewhere: true);
        Connect(other, outcome);
    }

    private void Pause(LoopServer failed, SessionOutcome outcome)
    {
        State = ExchangeState.Pausing;
        CountRetry(failed, isElsewhere: false);
        SetTimer(RetryPolicy.PauseAfter(outcome, this.ConnectTimeout()));
    }

    /// <summary>Returns the servers that the next attempt skips. Once all have failed, the one that failed first is tried again.</summary>
    private ReadOnlySpan<LoopServer> AvoidServer(LoopServer failed)
    {
        _tried ??= [];
        _tried.Remove(failed);
        _tried.Add(failed);
        if (_usesFailover && Backend!.HasTrustedServer(failed, Tried))
            AvoidSuspects(_tried);
        _tried.RemoveAll(static server => !server.AcceptsNewSessions);
        if (_tried.Count > 0 && _tried.Count == Backend!.ServerCount)
            _tried.RemoveAt(0);
        return CollectionsMarshal.AsSpan(_tried);
    }

    private void AvoidSuspects(List<LoopServer> avoided)
    {
        foreach (var server in Backend!.ActiveServers)
        {
            if (server.Record.Fault != ServerFault.None && !avoided.Contains(server))
                avoided.Insert(0, server);
        }
    }

    private void AwaitPool()
    {
        if (Loop.Now - Search.Assigned >= MaxPoolWaitMilliseconds)
        {
            Fail(SessionOutcome.NoServer);
            return;
        }

        State = ExchangeState.Pausing;
        SetTimer(PoolPollMilliseconds);
    }

    private void RetryAfterPause(LoopServer? server)
    {
        if (HasSlot && (server!.InPool || Backend!.Settings is not ServerPool { SelectsByRole: true }))
        {
            Connect(server, SessionOutcome.NoServer);
            return;
        }

        // A failed primary may have restarted as a replica during the pause.
        ReleaseSlot();
        Connect(
            Backend!.Slots.TryAcquire(Hash, [], null, out var wanted) ?? Backend.Slots.EnqueueOrAcquire(this, [], wanted),
            SessionOutcome.NoServer);
    }
}
