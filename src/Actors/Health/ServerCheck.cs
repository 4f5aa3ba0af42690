using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>
/// The check of one server, which the scheduler runs, or whose outcome is taken from the nodes that are on duty: logs what changes and tells it upwards.
/// Belongs to the <see cref="HealthCheckActor"/> of its backend, whose context and log it has.
/// </summary>
/// <remarks>
/// A node probes while it is on duty; and off duty until it has reached the server once, when its own traffic does not reach it, and when nobody
/// on duty is heard. While it probes, its own verdict counts, which is its veto; until there is one, and off duty, that of the others does.
/// </remarks>
/// <param name="start">When probes begin.</param>
internal sealed class ServerCheck(BackendSettings backend, ServerSettings server, CheckStart start, HealthServices services, IActorContext context, ILoggingAdapter log) : IDisposable
{
    private readonly CheckSettings _check = backend.CheckOf(server) ?? throw new ArgumentException($"{backend.Name}/{server.Name} has no check", nameof(server));
    private IScheduledCheck? _running;
    private CheckReport _own = new(HealthState.Starting, default);
    private CheckDuty _duty = CheckDuty.Alone;
    private HealthState _state = services.Verdicts.CounterOf(backend.Name, server).State;
    private string _warning = "";
    private DateTimeOffset _since = services.Verdicts.Recall(backend.Name, server)?.Since ?? services.Time.GetUtcNow();
    private long _life;
    private long _failedBefore;
    private bool _isAssumed;    // The own state comes from init-state and no check has confirmed it.

    /// <summary>Whether it has ever probed.</summary>
    public bool HasBegun => _life != 0;

    /// <summary>Whether it goes before the other checks of its backend, which wait.</summary>
    public bool IsSample { get; set; }

    /// <summary>Probes go on from what is known of the server.</summary>
    public void Begin()
    {
        var known = services.Verdicts.CounterOf(backend.Name, server);
        var counter = (known.State, server.Health.InitState) switch
        {
            (HealthState.Starting, InitState.FullyDown) => new HealthCounter(HealthState.Down, 0),
            (HealthState.Starting, InitState.FullyUp) => new HealthCounter(HealthState.Up, 0),
            _ => known,
        };
        _isAssumed = counter != known;
        Probe(start with { Counter = counter });
    }

    public void Reported(Told told)
    {
        if (told.Life != _life || _running is null)
            return;

        _own = told.Report;
        _isAssumed &= _own.State is HealthState.GoingUp or HealthState.GoingDown;
        RestOffDuty();
        Conclude();
    }

    public void SetDuty(CheckDuty duty)
    {
        _duty = duty;
        if (_running is null && (duty.IsOnDuty || duty.Relied is null))
            Begin();

        RestOffDuty();
        Conclude();
    }

    public void Suspect(HealthMessages.TrafficErrors errors)
    {
        if (_running is null)
        {
            // The first probe decides.
            Probe(default);
        }
        else
        {
            _running.Suspect(_check.OnError, $"{errors.Count} errors of traffic in a row");
        }
    }

    public void Dispose() => _running?.Dispose();

    private void Probe(CheckStart how)
    {
        // Grows over restarts of the actor and of the check, so that what a former one told is known.
        var life = _life = Math.Max(_life + 1, services.Time.GetTimestamp());
        var self = context.Self;
        _failedBefore = services.Verdicts.Recall(backend.Name, server)?.Failed ?? 0;
        _own = new CheckReport(how.Counter.State, default);
        _running = services.Checks.Start(_check, services.Probes.Create(backend.Name, _check, server), how, report => self.Tell(new Told(server.Name, life, report)));
    }

    private void RestOffDuty()
    {
        if (_running is not null && !_duty.IsOnDuty && _duty.Relied is not null && _own.Last.Code != ProbeCode.Unknown && _own.State == HealthState.Up)
        {
            _running.Dispose();
            _running = null;
        }
    }

    private void Conclude()
    {
        if ((_running is null || _own.State == HealthState.Starting || _isAssumed) && _duty.Relied is { } relied)
            Tell(relied.State, new ProbeResult(ProbeCode.Unknown, $"{relied.Node}: {relied.Check}", TimeSpan.Zero));
        else if (_own.Last.Code != ProbeCode.Unknown)
            Tell(_own.State, _own.Last);
    }

    private void Tell(HealthState state, ProbeResult last)
    {
        if (state.IsUsable() != _state.IsUsable() || state.TakesNew() != _state.TakesNew() || (_state == HealthState.Starting && state != _state))
        {
            _since = services.Time.GetUtcNow();
            if (_state != HealthState.Starting || FirstVerdicts.IsNamed(state, backend.Servers.Length))
                log.Info("{0}/{1}: {2} to {3}: {4}", backend.Name, server.Name, Words.Of(_state), Words.Of(state), Words.Of(last));
        }

        if (last.Warning.Length > 0 && last.Warning != _warning)
        {
            log.Warning("{0}/{1}: {2}", backend.Name, server.Name, last.Warning);
            _warning = last.Warning;
        }

        _state = state;
        var verdict = new HealthMessages.ServerChecked(backend.Name, server.Name, state, last, _since)
        {
            Failed = _failedBefore + _own.Failed,
            IsSample = IsSample && state == HealthState.Up,
        };
        services.Verdicts.Remember(server, verdict);
        context.Parent.Tell(verdict);
    }

    /// <summary>What the scheduler says, on its way through the actor's mailbox.</summary>
    public sealed record Told(string Server, long Life, CheckReport Report) : INodeMessage;
}
