using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// The health check of one server. The result comes from the scheduler or from the nodes assigned to probe the server. Changes are logged
/// and sent to the parent. Owned by the backend's <see cref="HealthCheckActor"/>, whose context and log it uses.
/// </summary>
/// <remarks>
/// A node always probes the server while it is one of the nodes assigned to do so. An unassigned node probes in three cases: until it has
/// reached the server once, when its own traffic to the server fails, and when no assigned node reports a result. While a node probes, its
/// own result overrides the result of its peers. The peers' result applies before the first local result and while the node does not probe.
/// </remarks>
/// <param name="start">When probing starts.</param>
internal sealed class ServerCheck(
    BackendSettings backend,
    ServerSettings server,
    CheckStart start,
    HealthServices services,
    IActorContext context,
    ILoggingAdapter log) : IDisposable
{
    // A switch port can block for 50 s after its link has returned (IEEE 802.1D), and an unchanged result is reported every 10 s.
    private static readonly TimeSpan LinkRecoveryTime = TimeSpan.FromSeconds(70);

    private readonly CheckSettings _check = backend.CheckOf(server)
        ?? throw new ArgumentException($"{backend.Name}/{server.Name} has no check", nameof(server));
    private IScheduledCheck? _running;
    private CheckReport _own = new(HealthState.Starting, default);
    private ProbeAssignment _assignment = ProbeAssignment.Initial;
    private HealthState _state = services.HealthStates.CounterOf(backend.Name, server).State;
    private string _warning = "";
    private DateTimeOffset _since = services.HealthStates.Get(backend.Name, server)?.Since ?? services.Time.GetUtcNow();
    private long _generation;
    private long _failedBefore;
    private long? _linkDownAt;
    private bool _isIsolated;
    private bool _hasDiscardedFailures;     // Since the last success. A flapping peer must not keep a dead server up.
    private bool _isAssumed;    // True while the server's state is assumed from init-state and no check has confirmed it.

    /// <summary>Whether probing has ever started.</summary>
    public bool HasStarted => _generation != 0;

    /// <summary>Whether this check runs first while the other checks of its backend are deferred.</summary>
    public bool IsSample { get; set; }

    /// <summary>How many more times the first probe is retried if it cannot connect. See <see cref="OwnFrontends"/>.</summary>
    public int StartRetries { get; set; }

    /// <summary>Whether the check can continue with new settings, because they differ only in how traffic is handled.</summary>
    public bool Matches(BackendSettings nextBackend, ServerSettings next, SettingsComparer comparer) =>
        _check.Runs == 0
        && nextBackend.Title == backend.Title
        && comparer.AreEqual(_check, nextBackend.CheckOf(next))
        && comparer.AreEqual(server, next with { Weight = server.Weight, Backup = server.Backup, Priority = server.Priority });

    /// <summary>Starts probing from the server's last known state.</summary>
    public void Start(TimeSpan? delay = null)
    {
        var known = services.HealthStates.CounterOf(backend.Name, server);
        var counter = (known.State, server.Health.InitState) switch
        {
            (HealthState.Starting, InitState.FullyDown) => new HealthCounter(HealthState.Down, 0),
            (HealthState.Starting, InitState.FullyUp) => new HealthCounter(HealthState.Up, 0),
            _ => known,
        };
        _isAssumed = counter != known;
        StartProbing(start with { Counter = counter, Delay = delay ?? start.Delay });
    }

    public void OnReport(ProbeReport message)
    {
        if (message.Generation != _generation || _running is null)
            return;

        if (StartRetries > 0 && message.Report.Last.Code == ProbeCode.L4CON)
        {
            StartRetries--;
            _running.Dispose();
            Start(WithoutStartDelay(OwnFrontends.RetryDelay));
            return;
        }

        var report = message.Report with { Last = NameLoopbackListener(AttributeToOwnLink(message.Report.Last)) };
        if (_isIsolated && _state.IsUsable() && MayResultFromIsolation(report))
            return;

        StartRetries = 0;
        _own = report;
        _hasDiscardedFailures &= !_own.Last.Ok;
        _isAssumed &= _own.State is HealthState.GoingUp or HealthState.GoingDown;
        StopIfUnassigned();
        PublishEffectiveResult();
    }

    public void SetAssignment(ProbeAssignment assignment)
    {
        _assignment = assignment;
        if (_running is null && (assignment.IsAssigned || assignment.PeerHealth is null))
            Start();

        StopIfUnassigned();
        PublishEffectiveResult();
    }

    public void OnTrafficErrors(HealthMessages.TrafficErrors errors)
    {
        if (_running is null)
        {
            // The first probe determines the server's state.
            StartProbing(default);
        }
        else
        {
            _running.OnTrafficError(_check.OnError, $"{errors.Count} consecutive traffic errors");
        }
    }

    /// <summary>Probes a failed server now. As for a new server, one success marks it up, unless init-state is fully-down.</summary>
    public void OnReturned()
    {
        if (_running is null || _own.State.ToStableState() != HealthState.Down || server.Health.InitState == InitState.FullyDown)
            return;

        _running.Dispose();
        StartProbing(start with { Delay = WithoutStartDelay(TimeSpan.Zero), Counter = new(HealthState.GoingUp, _check.Rise - 1) });
    }

    /// <summary>
    /// While this node is isolated, failures without a reply are ignored. Afterwards the check starts again, which discards the failures
    /// that the scheduler has counted and the probe that is still waiting.
    /// </summary>
    public void SetIsolated(bool isIsolated)
    {
        var hasEnded = _isIsolated && !isIsolated;
        _isIsolated = isIsolated;
        if (hasEnded && _state.IsUsable())
            Restart();
        else if (hasEnded)
            OnNetworkRestored();
    }

    /// <summary>Probes a server now if it is going down or is not usable because it did not reply.</summary>
    public void OnNetworkRestored()
    {
        // The probe that is still waiting would time out too, and could mark the server down after the fault has ended.
        if (_own.State == HealthState.GoingDown && !ProvesReply(_own.Last) && !_hasDiscardedFailures)
        {
            _hasDiscardedFailures = true;
            Restart();
        }

        if (_state.IsUsable() || services.HealthStates.Get(backend.Name, server) is not { Last.Ok: false } known || ProvesReply(known.Last))
            return;

        if (_own.State == HealthState.Starting && _own.Last.Code != ProbeCode.Unknown)
            Restart();
        else
            OnReturned();
    }

    public void Dispose() => _running?.Dispose();

    // A probe can pass before the end of the isolation is reported. The scheduler then rises from the failures that were ignored.
    private static bool MayResultFromIsolation(CheckReport report) =>
        report.Last.Ok ? report.State == HealthState.GoingUp : !ProvesReply(report.Last);

    internal static bool ProvesReply(ProbeResult failure) =>
        failure.Code is ProbeCode.L7STS or ProbeCode.L7ROLE or ProbeCode.L7RSP or ProbeCode.L6RSP || failure.IsPortClosed;

    /// <summary>The failure still counts, because new clients need another server or node. It must not end sessions.</summary>
    private ProbeResult AttributeToOwnLink(ProbeResult result)
    {
        if (result.Ok || ProvesReply(result))
            _linkDownAt = null;
        else if (result.Code != ProbeCode.SOCKERR && services.Probes.LacksLinkTo(server))
            _linkDownAt = services.Time.GetTimestamp();
        return _linkDownAt is { } downAt && services.Time.GetElapsedTime(downAt) < LinkRecoveryTime
            ? result with { IsOwnLinkDown = true, Detail = $"{result.Detail} (this node lost its link or route)" }
            : result;
    }

    private ProbeResult NameLoopbackListener(ProbeResult result) =>
        result.IsPortClosed && server.Node is not null && services.Probes.ListensOnlyOnLoopback(_check.TargetOf(server))
            ? result with { Detail = $"refused: the server listens only on loopback; bind it to {server.Host}" }
            : result;

    private void Restart()
    {
        if (_running is null)
            return;

        _running.Dispose();
        Start(WithoutStartDelay(start.Delay));
    }

    // The scheduler adds the check's start delay, which a restarted check has already served.
    private TimeSpan WithoutStartDelay(TimeSpan delay) => delay - _check.StartDelay;

    private void StartProbing(CheckStart checkStart)
    {
        // The generation number increases even across restarts of the actor or the check, so that late reports from an earlier run can be
        // recognized.
        var generation = _generation = Math.Max(_generation + 1, services.Time.GetTimestamp());
        var self = context.Self;
        _failedBefore = services.HealthStates.Get(backend.Name, server)?.Failed ?? 0;
        _own = new CheckReport(checkStart.Counter.State, default);
        _running = services.Checks.Start(
            _check,
            services.Probes.Create(backend.Name, _check with { AwaitsLateResponses = true }, server),
            checkStart,
            report => self.Tell(new ProbeReport(server.Name, generation, report)));
    }

    private void StopIfUnassigned()
    {
        if (_running is not null
            && !_assignment.IsAssigned
            && _assignment.PeerHealth is not null
            && _own.Last.Code != ProbeCode.Unknown
            && _own.State == HealthState.Up)
        {
            _running.Dispose();
            _running = null;
        }
    }

    private void PublishEffectiveResult()
    {
        if ((_running is null || _own.State == HealthState.Starting || _isAssumed) && _assignment.PeerHealth is { } relied)
        {
            Publish(relied.State, new ProbeResult(ProbeCode.Unknown, $"{relied.Node}: {relied.Check}", TimeSpan.Zero)
            {
                PeerCode = relied.Code,
                Late = relied.IsSlow ? LateResponse.Passed : LateResponse.None,
            });
        }
        else if (_own.Last.Code != ProbeCode.Unknown)
        {
            var last = _own.Last;
            Publish(_own.State, IsSlow() ? last with { Late = LateResponse.Passed, Detail = $"{last.Detail} (only slow)" } : last);
        }
    }

    // A slow server keeps that rank while it rises, and while a restarted check awaits its first late response.
    private bool IsSlow() => _own.Last.Late == LateResponse.Awaited || _own.State == HealthState.GoingUp
        ? services.HealthStates.Get(backend.Name, server)?.Last.Late == LateResponse.Passed
        : _own.Last.Late == LateResponse.Passed;

    private void Publish(HealthState state, ProbeResult last)
    {
        if (state.ToStableState() != _state.ToStableState())
        {
            _since = services.Time.GetUtcNow();
            if (_state != HealthState.Starting || InitialCheckPolicy.IsReportedIndividually(state, backend.Servers.Length))
            {
                log.Info(
                    "{0}: {1} to {2}: {3}", backend.Describe(server), DisplayText.Format(_state), DisplayText.Format(state),
                    DisplayText.Format(last));
            }
        }

        if (last.Warning.Length > 0 && last.Warning != _warning)
        {
            log.Warning("{0}: {1}", backend.Describe(server), last.Warning);
            _warning = last.Warning;
        }

        _state = state;
        var result = new HealthMessages.ServerChecked(backend.Name, server.Name, state, last, _since)
        {
            Address = server.Address,
            Failed = _failedBefore + _own.Failed,
            IsSample = IsSample && state == HealthState.Up,
        };
        services.HealthStates.Set(server, result);
        context.Parent.Tell(result);
    }

    /// <summary>Carries a scheduler report through the actor's mailbox.</summary>
    public sealed record ProbeReport(string Server, long Generation, CheckReport Report) : INodeMessage;
}
