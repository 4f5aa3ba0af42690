using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends.Balance;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Backends;

/// <summary>
/// Applies a backend's <see cref="FailoverPolicy"/> to one <see cref="Exchange"/>: reports its results, and keeps its limits for holding
/// and for a second attempt. Reused for successive requests. Used only on the loop's thread.
/// </summary>
internal sealed class RequestFailover(Exchange exchange)
{
    /// <summary>The time between the attempts of a request that is held.</summary>
    public const long HoldIntervalMilliseconds = 250;

    /// <summary>How long an exchange is <see cref="ExchangeState.Settling"/>.</summary>
    public const long SettleMilliseconds = 100;

    private const long MaxHoldMilliseconds = 10_000;

    // As long as the default retries of a refused connection take.
    private const long BriefHoldMilliseconds = 3 * RetryPolicy.PauseMilliseconds;

    private FailoverSettings _settings = null!;
    private RequestTraits _traits;
    private Attempt _attempt;
    private Attempt? _repeated;     // the first attempt, while the second one counts against the budget
    private long _beganAt;

    public FailoverPolicy Policy { get; private set; } = null!;

    /// <summary>The server that persistence has bound the client to, or null.</summary>
    public LoopServer? Bound { get; private set; }

    /// <summary>True if the client would lose its session on another server.</summary>
    public bool IsSticky { get; private set; }

    /// <summary>True if failed connection attempts are retried by this class's rules instead of <c>retries</c>.</summary>
    public bool RetriesConnections => _settings.RetriesConnections;

    public bool WasHeld { get; private set; }

    public TrialUse TrialUse => _traits.IsSafe switch
    {
        _ when exchange.IsResent => TrialUse.Never,
        true => TrialUse.Safe,
        false when _traits.IsWrite => TrialUse.Write,
        false => TrialUse.Unsafe,
    };

    /// <summary>The loop time at which to call <see cref="TryBeginProbe"/>, while there is no response.</summary>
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

    private long Now => exchange.Backend!.Loop.Now;

    public void Begin(FailoverPolicy policy, LoopServer? bound, RequestTraits traits)
    {
        var backend = exchange.Backend!.Settings;
        Policy = policy;
        Bound = bound;
        IsSticky = bound is not null || backend.Balance is BalanceAlgorithm.Source or BalanceAlgorithm.Header
            || (backend.Balance == BalanceAlgorithm.UrlParameter && exchange.Hash != ParameterBalancer.Missing);
        _settings = backend.Balancing.Failover!;
        _traits = traits;
        _repeated = null;
        _beganAt = Now;
        WasHeld = false;
    }

    public void OnHeld() => WasHeld = true;

    /// <param name="duration">The time to connect; negative for a connection that is reused.</param>
    public void OnConnected(LoopServer server, long duration)
    {
        Policy.OnConnected(server.Record, duration);
        if (exchange.Reuse is null)
        {
            CountIfSaved();
            return;
        }

        Policy.OnSent(server.Record, Now);
        _attempt = new Attempt(server.Record, _traits.Class, Now, _traits.IsWrite);
        NextCheck = Now + ServerSilence.OverdueMilliseconds;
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
        NextCheck = Now + ServerSilence.OverdueMilliseconds;
    }

    /// <summary>Handles the final head of a response.</summary>
    public void OnResponse(int status)
    {
        if (FailoverPolicy.IsFailure(status))
        {
            EndRepeat(hasSucceeded: false);
            Policy.OnResponse(_attempt, status, Now);
            return;
        }

        Policy.OnResponse(_attempt, status, Now);
        EndRepeat(hasSucceeded: true);
        CountIfSaved();
    }

    /// <summary>Handles an attempt that has ended without a valid response.</summary>
    public void OnFailure()
    {
        EndRepeat(hasSucceeded: false);
        Policy.OnFailure(_attempt, Now);
    }

    /// <summary>Handles an attempt whose response has not begun within the server timeout.</summary>
    public void OnTimeout()
    {
        _attempt.Server.Silence.OnTimeout(_attempt.SentAt);
        OnFailure();
    }

    /// <summary>Returns true if the caller must probe the server of this overdue request. Sets <see cref="NextCheck"/>.</summary>
    public bool TryBeginProbe()
    {
        var silence = _attempt.Server.Silence;
        var isNeeded = !silence.IsSilent && !silence.HasRespondedAfter(_attempt.SentAt) && exchange.Backend!.ServerCount > 1;
        NextCheck = isNeeded ? Now + ServerSilence.OverdueMilliseconds : long.MaxValue;
        return isNeeded && silence.TryBeginProbe(Now);
    }

    /// <summary>Takes the only second attempt of a safe request from the backend's budget.</summary>
    public bool TryBeginRepeat()
    {
        if (!_traits.IsSafe || !_settings.RepeatsRequests || exchange.IsResent || !Policy.TryBeginRepeat(_attempt, Now))
            return false;
        _repeated = _attempt;
        RecordFault(ServerFault.Errors);
        return true;
    }

    private void EndRepeat(bool hasSucceeded)
    {
        if (_repeated is not { } first)
            return;
        _repeated = null;
        Policy.OnRepeatEnded(first, _attempt.Server, hasSucceeded, Now);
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
        if (WasHeld)
            RecordFault(ServerFault.Unreachable);
        exchange.Search.FailedServer?.Counters.Add(ServerCounter.Saved, 1);
    }
}

/// <summary>What the failover policy needs to know about a request. The default stands for a session of mode tcp.</summary>
/// <param name="Class">See <see cref="RequestClasses.Classify"/>.</param>
/// <param name="IsSafe">True if the method is safe (RFC 9110 section 9.2.1), and the proxy has the whole request.</param>
/// <param name="IsWrite">True if the method is not safe.</param>
internal readonly record struct RequestTraits(uint Class, bool IsSafe, bool IsWrite = false)
{
    /// <summary>The subrequest of a stage, which is a GET whatever the client has sent.</summary>
    public static RequestTraits Subrequest { get; } = new(RequestClasses.Classify((int)RequestMethod.Get, [], []), IsSafe: true);

    public static RequestTraits Of(RequestHead head, ReadOnlySpan<byte> bytes, bool isRepeatable)
    {
        var isRead = head.Method is RequestMethod.Get or RequestMethod.Head or RequestMethod.Options;
        return new(RequestClasses.Classify((int)head.Method, head.Path(bytes), head.Query(bytes)), isRepeatable && isRead, !isRead);
    }
}
