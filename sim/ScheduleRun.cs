using HaActors.Lab.Explore;
using HaActors.Sim.Invariants;
using HaActors.Sim.Model;
using HaActors.Sim.Time;

namespace HaActors.Sim;

/// <summary>Runs one schedule on a new site, up to the first violation.</summary>
internal sealed class ScheduleRun
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(45);

    /// <summary>Longer than the grace time of the invariants, so that each of them sees the recovered site.</summary>
    private static readonly TimeSpan StableTime = TimeSpan.FromSeconds(1.5);

    /// <summary>Also covers the protocol's timeout, and a late plan.</summary>
    private static readonly TimeSpan SingleVipStableTime = TimeSpan.FromSeconds(7);

    private readonly Site _site;
    private readonly FaultInjector _faults;
    private readonly List<Invariant> _invariants;

    private ScheduleRun(Site site)
    {
        _site = site;
        _faults = new FaultInjector(site);
        _invariants = [new Recovery(site), new NoErrors(site)];
    }

    private Violation? FirstViolation => _invariants.Select(each => each.Violation).OfType<Violation>().MinBy(found => found.Time);

    /// <param name="settings">Further lines of the configuration.</param>
    /// <param name="onStarted">Called once the site serves, before the first fault.</param>
    public static RunResult Execute(Schedule schedule, TextWriter? trace = null, string settings = "", Action<Site>? onStarted = null)
    {
        var simulation = new Simulation(schedule.TimingSeed, trace);
        var run = new ScheduleRun(Site.Create(simulation, schedule, settings));
        run.StartSite();
        onStarted?.Invoke(run._site);
        foreach (var round in schedule.Rounds.TakeWhile(_ => run.FirstViolation is null))
            run.RunRound(round);
        return new RunResult(run.FirstViolation, simulation.Hash, simulation.Now);
    }

    private void StartSite()
    {
        var simulation = _site.Simulation;
        foreach (var machine in _site.Machines)
            simulation.After(TimeSpan.FromMicroseconds(simulation.Random.Next(0, 200_000)), machine.Start);
        _site.Clients.Start();
        AwaitRecovery(TimeSpan.Zero);
        _invariants.AddRange(Invariant.CreateAll(_site, _faults));
        simulation.Every(Clients.Interval, () => _invariants.ForEach(invariant => invariant.Observe()));
    }

    private void RunRound(Round round)
    {
        _invariants.ForEach(invariant => invariant.OnRound(round));
        foreach (var step in round.Steps)
            _faults.Begin(step);
        AwaitRecovery(_site.Now + TimeSpan.FromSeconds(round.Steps.Select(step => step.Start + step.Duration).DefaultIfEmpty().Max()));
        if (FirstViolation is null)
            _invariants.ForEach(invariant => invariant.OnRecovered());
    }

    private void AwaitRecovery(TimeSpan lastStepEnd)
    {
        var unsettledAt = lastStepEnd;
        while (FirstViolation is null && _site.Now < unsettledAt + (_site.Layout is null ? StableTime : SingleVipStableTime))
        {
            _site.Simulation.RunFor(PollInterval);
            if (_site.Now < lastStepEnd || _invariants.Find(invariant => invariant.FindUnsettled() is not null) is not { } unsettled)
                continue;

            unsettledAt = _site.Now;
            if (unsettledAt > lastStepEnd + RecoveryTimeout)
                unsettled.Fail(unsettled.FindUnsettled()!);
        }
    }
}

/// <param name="Violation">Null if the run passed.</param>
/// <param name="Hash">See <see cref="Simulation.Hash"/>.</param>
/// <param name="Duration">In virtual time.</param>
internal sealed record RunResult(Violation? Violation, ulong Hash, TimeSpan Duration);
