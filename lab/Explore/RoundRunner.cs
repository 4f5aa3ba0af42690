using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Invariants;
using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore;

/// <summary>Carries out rounds on a site, waits for its recovery, and collects what the probes saw.</summary>
internal sealed class RoundRunner(ExplorerSite site, SiteProbes probes)
{
    /// <summary>
    /// The time allowed for the settings to converge after the status has become good. With <c>config apply</c> it is 15 s longer, because
    /// an abandoned rollout takes that long to expire.
    /// </summary>
    private TimeSpan SettingsTimeout => TimeSpan.FromSeconds(site.UsesApply ? 25 : 10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Recording<Disturbance> _disturbances = new();
    private readonly List<string> _nodes = [.. site.Nodes.Select(node => node.Name)];

    /// <summary>Starts all nodes. The record shows whether they have formed a working cluster.</summary>
    public RoundRecord Start(Action? onStarted)
    {
        Concurrently.ForEach(_nodes, site.Start);
        onStarted?.Invoke();
        return AwaitRecovery(steps: 0);
    }

    public RoundRecord Run(Round round)
    {
        var start = Clock.Now;
        Concurrently.ForEach(round.Steps, step => Run(step, start));
        return AwaitRecovery(round.Steps.Count);
    }

    private void Run(Step step, DateTime roundStart)
    {
        Clock.SleepUntil(roundStart.AddSeconds(step.Start));
        var injected = Clock.Now;
        site.AddToTimeline($"begin: {step.Fault.Description}");
        step.Fault.Inject(site);
        if (step.Duration == 0)
            return;

        Clock.SleepUntil(injected.AddSeconds(step.Duration));
        site.AddToTimeline($"healing: {step.Fault.Description}");
        step.Fault.Heal(site);
        site.AddToTimeline($"healed: {step.Fault.Description}");
        foreach (var node in step.Fault.Disturbs)
            _disturbances.Add(new Disturbance(node, injected, Clock.Now + site.RoutingDelay, step.Fault.Impact));
    }

    private RoundRecord AwaitRecovery(int steps)
    {
        var healed = Clock.Now + site.RoutingDelay;
        List<SettingReading> settings = [];
        List<StatusSample> status = [];
        bool IsStatusGood()
        {
            status = probes.Status.Samples.Snapshot();
            return _nodes.All(node => Recovery.HasRecovered(node, status, healed));
        }

        // An unresponsive connection may already be lost, so the round continues until the client has verified every connection.
        WaitUntil(healed + Recovery.Timeout, () => IsStatusGood() && probes.Clients.VerifiedUntil > healed + Disturbance.Grace);
        WaitUntil(Clock.Now + SettingsTimeout, () => (settings = site.Ledger.Read(site.Nodes)).All(reading => reading.Holds));
        WaitUntil(healed + Recovery.Timeout, IsStatusGood);
        site.Ledger.AdoptReadings(settings);
        probes.Status.Samples.Drain();
        probes.ThrowIfFailed();
        return new RoundRecord(_nodes, steps, healed, Clock.Now)
        {
            Disturbances = _disturbances.Drain(),
            Owners = probes.Owners.Samples.Drain(),
            Requests = probes.Clients.Requests.Drain(),
            Losses = probes.Clients.Losses.Drain(),
            Status = status,
            Settings = settings,
            Stalls = probes.Stalls.Stalls.Drain(),
            Actions = site.Timeline.Drain(),
        };
    }

    /// <summary>A timeout is not an error here: the invariants judge the state that was reached.</summary>
    private static void WaitUntil(DateTime deadline, Func<bool> condition)
    {
        while (!condition() && Clock.Now < deadline)
            Thread.Sleep(PollInterval);
    }
}
