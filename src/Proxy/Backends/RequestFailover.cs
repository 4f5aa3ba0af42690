using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Backends;

/// <summary>
/// Applies a backend's <see cref="FailoverPolicy"/> to one <see cref="Exchange"/>: reports its results, and decides whether it is held or
/// gets a second attempt. Reused for successive requests. Used only on the loop's thread.
/// </summary>
internal sealed class RequestFailover(Exchange exchange)
{
    /// <summary>The time between the attempts of a request that is held.</summary>
    public const long HoldIntervalMilliseconds = 250;

    private const long MaxHoldMilliseconds = 10_000;

    // As long as the default retries of a refused connection take.
    private const long BriefHoldMilliseconds = 3 * RetryPolicy.PauseMilliseconds;

    // An overdue request checks this often for evidence that is about to arrive.
    private const long QuickCheckMilliseconds = 50;

    private FailoverSettings _settings = null!;
    private RequestTraits _traits;
    private Attempt _attempt;
    private Attempt? _repeated;     // the first attempt, while the second one counts against the budget
    private ServerFault _repeatCause;
    private long _beganAt;
    private bool _isOverdue;
    private bool _wasHeld;

    public FailoverPolicy Policy { get; private set; } = null!;

    /// <summary>The server that persistence has bound the client to, or null.</summary>
    public LoopServer? Bound { get; private set; }

    /// <summary>True if the client would lose its session on another server.</summary>
    public bool IsSticky { get; private set; }

    /// <summary>True if failed connection attempts are retried by this class's rules instead of <c>retries</c>.</summary>
    public bool RetriesConnections => _settings.RetriesConnections;

    public TrialUse TrialUse => CanRepeat ? TrialUse.Safe : TrialUse.Unsafe;

    /// <summary>The loop time at which to call <see cref="CheckOverdue"/>, while there is no response.</summary>
    public long NextCheck { get; private set; }

    /// <summary>True if the request may wait for a server to return.</summary>
    public bool CanHold
    {
        get
        {
            var backend = exchange.Backend!;
            if (!RetriesConnections || backend.Loop.Memory.Budget.Pressure >= MemoryPressure.Evicting)
                return false;
            var limit = exchange.Owner.HoldLimit switch
            {
                HoldLimit.Full when backend.ServerCount > 0 || backend.Settings is ServerPool { AwaitsRestart: true } =>
                    MaxHoldMilliseconds,
                HoldLimit.Brief when backend.ServerCount > 0 => BriefHoldMilliseconds,
                _ => 0,
            };
            return Math.Max(Now - _beganAt, Policy.Outage.GetAge(Now)) < limit;
        }
    }

    private bool CanRepeat => _traits.IsSafe && _settings.RepeatsRequests && !exchange.IsResent;

    private long Now => exchange.Backend!.Loop.Now;

    public void Begin(FailoverPolicy policy, LoopServer? bound, RequestTraits traits)
    {
        var backend = exchange.Backend!.Settings;
        Policy = policy;
        Bound = bound;
        IsSticky = bound is not null || backend.Balance is BalanceAlgorithm.Source or BalanceAlgorithm.Header;
        _settings = backend.Balancing.Failover!;
        _traits = traits;
        _repeated = null;
        _beganAt = Now;
        _wasHeld = false;
    }

    public void OnHeld() => _wasHeld = true;

    /// <param name="duration">The time to connect; negative for a connection that is reused.</param>
    public void OnConnected(LoopServer server, long duration)
    {
        Policy.OnConnected(server.Record, duration);
        if (exchange.Reuse is null)
        {
            CountIfSaved();
            return;
        }

        FailoverPolicy.OnSent(server.Record, isAlone: server.Load.Open <= 1, Now);
        _attempt = new Attempt(server.Record, _traits.Class, Now);
        _isOverdue = false;
        NextCheck = Now + Policy.OverdueAfter;
    }

    public void OnConnectFailed(LoopServer server)
    {
        Policy.OnConnectFailed(server.Record, Now);
        RecordFault(ServerFault.Unreachable);
    }

    /// <summary>Restarts the wait for the response, because the server has only just received a part of the request.</summary>
    public void OnUploadProgress()
    {
        _attempt = _attempt with { SentAt = Now };
        NextCheck = Now + Policy.OverdueAfter;
    }

    /// <summary>Handles the final head of a response. Returns true if the request must be sent again instead.</summary>
    public bool OnResponse(int status)
    {
        // Another server would hardly do better with 501 or 505, and 504 says that the work has already taken too long.
        if (status is 500 or 502 or 503)
        {
            OnFailure(hasResponded: true);
            return !IsSticky && HasAlternative() && TryBeginRepeat(ServerFault.Errors);
        }

        if (status == 504)
        {
            OnFailure(hasResponded: true);
            return false;
        }

        Policy.OnSuccess(_attempt, Now);
        EndRepeat(hasSucceeded: true);
        CountIfSaved();
        return false;
    }

    /// <summary>Handles a connection that closed without a response. Returns true if the request must be sent again.</summary>
    public bool OnClosed()
    {
        OnFailure(hasResponded: false);
        return TryBeginRepeat(ServerFault.Errors);
    }

    public void OnFailure(bool hasResponded)
    {
        EndRepeat(hasSucceeded: false);
        Policy.OnFailure(_attempt, hasResponded, Now);
    }

    /// <summary>Handles a response that is overdue, and sets <see cref="NextCheck"/>.</summary>
    public OverdueAction CheckOverdue()
    {
        var server = _attempt.Server;
        if (!_isOverdue)
            Policy.OnOverdue(_attempt, Now);
        _isOverdue = true;
        var action = OverdueAction.Wait;
        if (CanRepeat && Policy.MayMove(_attempt, IsSticky, Now) && HasAlternative() && TryBeginRepeat(server.Fault))
            action = OverdueAction.Repeat;
        else if (Policy.TryBeginProbe(_attempt, Now))
            action = OverdueAction.Probe;

        // The interval grows with the wait, so that thousands of long polls cost little.
        var waited = Now - _attempt.SentAt;
        var expectsEvidence = CanRepeat && (server.IsBeingProbed || server.Fault != ServerFault.None);
        NextCheck = Now + Math.Max(QuickCheckMilliseconds, waited / (expectsEvidence ? 32 : 2));
        return action;
    }

    /// <summary>True if a trusted server other than the current one accepts new sessions.</summary>
    public bool HasAlternative() => exchange.Backend!.FindTrustedServer(except: exchange.Server!, []) is not null;

    private bool TryBeginRepeat(ServerFault cause)
    {
        if (!CanRepeat || !Policy.TryBeginRepeat(_attempt, Now))
            return false;
        _repeated = _attempt;
        _repeatCause = cause;
        RecordFault(cause);
        return true;
    }

    private void EndRepeat(bool hasSucceeded)
    {
        if (_repeated is not { } first)
            return;
        _repeated = null;
        Policy.OnRepeatEnded(first, _repeatCause, _attempt.Server, hasSucceeded, Now);
    }

    private void RecordFault(ServerFault fault)
    {
        if (exchange.Search.FailedServer is not null)
            return;
        exchange.Search.FailedServer = exchange.Server;
        exchange.Search.Fault = fault;
    }

    // A request that was held while no server was usable counts for the server that it has waited for.
    private void CountIfSaved()
    {
        if (_wasHeld)
            RecordFault(ServerFault.Unreachable);
        exchange.Search.FailedServer?.Counters.Add(ServerCounter.Saved, 1);
    }
}

/// <summary>What the failover policy needs to know about a request. The default stands for a session of mode tcp.</summary>
/// <param name="Class">See <see cref="RequestClasses.Classify"/>.</param>
/// <param name="IsSafe">True if the method is safe (RFC 9110 section 9.2.1), and the proxy has the whole request.</param>
internal readonly record struct RequestTraits(uint Class, bool IsSafe)
{
    public static RequestTraits Of(RequestHead head, ReadOnlySpan<byte> bytes, bool isRepeatable) => new(
        RequestClasses.Classify((int)head.Method, head.Path(bytes), head.Query(bytes)),
        isRepeatable && head.Method is RequestMethod.Get or RequestMethod.Head or RequestMethod.Options);
}

/// <summary>What to do about a request whose response is overdue.</summary>
internal enum OverdueAction
{
    Wait,

    /// <summary>Probe its server, and continue to wait.</summary>
    Probe,

    /// <summary>Send it to another server.</summary>
    Repeat,
}
