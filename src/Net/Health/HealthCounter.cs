using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health;

/// <summary>A server's state according to health checks. It is independent of the admin state (ready, drain, maint).</summary>
public enum HealthState
{
    /// <summary>No check has completed yet; not usable.</summary>
    Starting,

    /// <summary>Usable.</summary>
    Up,

    /// <summary>Usable, with fewer consecutive failures than fall.</summary>
    GoingDown,

    /// <summary>Not usable.</summary>
    Down,

    /// <summary>Not usable, with fewer consecutive successes than rise.</summary>
    GoingUp,

    /// <summary>
    /// The server works, but its check response asks for no new sessions. Sessions bound to it continue (HAProxy's stopping, or NOLB).
    /// </summary>
    Draining,

    /// <summary>Healthy but not usable: a database whose replication role is not the one that the check requires.</summary>
    Standby,
}

/// <summary>Extension methods for health states.</summary>
public static class HealthStates
{
    /// <summary>
    /// Whether health checks consider the server working. See <see cref="AcceptsNewSessions"/> for whether it accepts new sessions.
    /// </summary>
    public static bool IsUsable(this HealthState state) => state is HealthState.Up or HealthState.GoingDown or HealthState.Draining;

    /// <summary>Maps GoingDown to Up and GoingUp to Down. A change of the resulting state is logged and recorded as an event.</summary>
    public static HealthState ToStableState(this HealthState state) => state switch
    {
        HealthState.GoingDown => HealthState.Up,
        HealthState.GoingUp => HealthState.Down,
        _ => state,
    };

    /// <summary>Whether health checks allow new sessions on the server.</summary>
    public static bool AcceptsNewSessions(this HealthState state) => state is HealthState.Up or HealthState.GoingDown;
}

/// <summary>
/// HAProxy's rise and fall counting for one server. Immutable and without a clock; <see cref="AfterCheck"/> returns the next value.
/// </summary>
/// <remarks>
/// A success leads to Up, except from Down or GoingUp, where it leads to GoingUp until there are rise consecutive successes. A success that
/// asks for no new sessions leads to Draining instead of Up. A failure leads from Up to GoingDown, and from GoingDown or Draining to Down
/// after fall consecutive failures (immediately if fall is 1). From Down or GoingUp it leads to Down. A server starts as unknown, and its
/// first check marks it up or down. HAProxy starts it as up, one failure from down, which sends clients to a server that was never seen
/// working. Starting as down would cost rise × inter at every node start. In Starting, a timeout leads to Down only after it has occurred
/// fall times in a row, because a host that has just started is busy and may itself cause the delay.
/// </remarks>
/// <param name="State">Outcome of the checks so far.</param>
/// <param name="Consecutive">
/// Consecutive results that contradict <paramref name="State"/>; in Starting, consecutive timeouts. 0 in Up and Down, and in Draining while
/// checks succeed.
/// </param>
public readonly record struct HealthCounter(HealthState State, int Consecutive)
{
    /// <summary>Before the first check.</summary>
    public static HealthCounter Initial => new(HealthState.Starting, 0);

    /// <inheritdoc cref="HealthStates.IsUsable"/>
    public bool IsUsable => State.IsUsable();

    /// <summary>
    /// Converts a "no new sessions" result to a failure if the server was down. From a server that was up, the response means that it is
    /// stopping. From a server that was down, it may mean that the service is not deployed yet (HAProxy configuration manual,
    /// <c>disable-on-404</c>). An assumed role likewise passes only a server that is usable.
    /// </summary>
    public ProbeResult Interpret(ProbeResult result) =>
        (result.Code == ProbeCode.L7OKC && State is HealthState.Down or HealthState.GoingUp) || (result.IsRoleAssumed && !IsUsable)
            ? result with { Code = ProbeCode.L7STS }
            : result;

    /// <summary>The state after a result that has passed through <see cref="Interpret"/>.</summary>
    public HealthCounter After(ProbeResult result, CheckSettings check) => result.Code switch
    {
        ProbeCode.L4TOUT or ProbeCode.L6TOUT or ProbeCode.L7TOUT or ProbeCode.PROCTOUT => AfterTimeout(check),
        ProbeCode.L7ROLE => AfterWrongRole(check),
        _ => AfterCheck(result.Ok, check, result.Code == ProbeCode.L7OKC),
    };

    /// <summary>The state after one more check.</summary>
    /// <param name="drains">
    /// True if a successful check asks for no new sessions. <see cref="Interpret"/> turns that into a failure where appropriate.
    /// </param>
    public HealthCounter AfterCheck(bool success, CheckSettings check, bool drains = false) =>
        ApplyResult(success, check) is { State: HealthState.Up } up && drains && check.Status == CheckStatus.Enabled
            ? up with { State = HealthState.Draining }
            : ApplyResult(success, check);

    /// <summary>
    /// The state after a check that found a database in the wrong replication role. The fall threshold does not apply, because writes must
    /// stop immediately. It does apply to <c>standby-string</c>, which only renames the result of a failing check.
    /// </summary>
    public HealthCounter AfterWrongRole(CheckSettings check)
    {
        var failed = AfterCheck(false, check);
        var isCounting = check.Probe.StandbyText.Length > 0 && failed.IsUsable;
        return check.Status == CheckStatus.Enabled && !isCounting ? new(HealthState.Standby, 0) : failed;
    }

    /// <summary>The state after a check that timed out.</summary>
    public HealthCounter AfterTimeout(CheckSettings check) =>
        State == HealthState.Starting && check.Status == CheckStatus.Enabled && Consecutive + 1 < check.Fall
            ? this with { Consecutive = Consecutive + 1 }
            : AfterCheck(false, check);

    private HealthCounter ApplyResult(bool success, CheckSettings check) => (State, success) switch
    {
        _ when check.Status != CheckStatus.Enabled => new(check.Status == CheckStatus.AlwaysSuccess ? HealthState.Up : HealthState.Down, 0),
        (HealthState.Starting, _) => new(success ? HealthState.Up : HealthState.Down, 0),
        (HealthState.Up or HealthState.GoingDown or HealthState.Draining or HealthState.Standby, true) => new(HealthState.Up, 0),
        (HealthState.Down or HealthState.GoingUp, false) => new(HealthState.Down, 0),
        (_, true) => Consecutive + 1 >= check.Rise ? new(HealthState.Up, 0) : new(HealthState.GoingUp, Consecutive + 1),
        (HealthState.Draining or HealthState.Standby, false) when Consecutive + 1 < check.Fall => new(State, Consecutive + 1),
        (_, false) => Consecutive + 1 >= check.Fall ? new(HealthState.Down, 0) : new(HealthState.GoingDown, Consecutive + 1),
    };

    /// <summary>
    /// The state after errors in live traffic. Such errors are ignored before the first check, while the server is down or draining, and if
    /// its state is forced.
    /// </summary>
    public HealthCounter AfterTrafficError(TrafficErrorAction effect, CheckSettings check) => (State, effect) switch
    {
        _ when check.Status != CheckStatus.Enabled || State == HealthState.Standby => this,
        (HealthState.Starting or HealthState.Down or HealthState.GoingUp or HealthState.Draining, _) or (_, TrafficErrorAction.FastInter) =>
            this,
        (_, TrafficErrorAction.MarkDown) => new(HealthState.Down, 0),
        (_, TrafficErrorAction.FailCheck) => AfterCheck(false, check),
        // Leave the server one failure away from Down. If fall is 1, it goes Down immediately.
        _ => check.Fall == 1 ? new(HealthState.Down, 0) : new(HealthState.GoingDown, check.Fall - 1),
    };

    /// <summary>Time from the start of the last check to the start of the next.</summary>
    public TimeSpan NextInterval(CheckSettings check) => State switch
    {
        HealthState.Up or HealthState.Draining or HealthState.Standby when Consecutive == 0 => check.Inter,
        HealthState.Down => check.DownInter,
        _ => check.FastInter,
    };
}
