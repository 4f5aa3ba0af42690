using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Lab.Explore;
using HaActors.Sim.Time;

namespace HaActors.Sim.Rollouts;

/// <summary>One seed: random configuration changes and accidents, then a repair, <c>config resolve</c> and a power cut.</summary>
internal sealed class RolloutScenario(RolloutSite site)
{
    private const int Steps = 24;

    private readonly bool _overrides = site.Simulation.Random.Next(0, 2) == 0;
    private int _commands;

    private SeededRandom Random => site.Simulation.Random;

    /// <returns>The violated invariant or null, and the hash of the trace.</returns>
    public static (string? Violation, ulong Hash) Execute(int seed, TextWriter? trace = null)
    {
        var simulation = new Simulation(seed, trace);
        using var site = new RolloutSite(simulation, simulation.Random.Pick([2, 3, 3, 4, 5]));
        try
        {
            new RolloutScenario(site).Run();
            return (null, simulation.Hash);
        }
        catch (RolloutViolationException e)
        {
            return ($"after {simulation.Now.TotalSeconds:0.0} s, {e.Message}", simulation.Hash);
        }
    }

    private void Run()
    {
        site.Simulation.Every(TimeSpan.FromSeconds(0.5), site.Ledger.Observe);
        foreach (var machine in site.Machines)
            machine.Start();
        Wait(5);
        for (var left = Random.Next(0, 3); left > 0; left--)
        {
            Apply(site.Newcomer);
            Wait(3);
        }

        // Each seed has its own mix of accidents, so that rare combinations are frequent in some runs.
        Action<RolloutMachine>[] accidents = [Crash, CutPower, Pause, Split, LoseMessages, FillDisk, SetClock, RefuseChanges, JoinNewcomer];
        List<Action<RolloutMachine>> steps =
            [Apply, Apply, Apply, ApplyBroken, RollBack, Resolve, .. Random.Pick(accidents, Random.Next(2, 6))];
        for (var step = 0; step < Steps; step++)
        {
            Random.Pick(steps)(Random.Pick(site.Joined));
            Wait(Random.NextSeconds(0, Random.Pick([2, 4, 20])));
        }

        Wait(120);
        site.Ledger.CheckSettled();
        Resolve(Random.Pick(site.Joined));
        Wait(30);
        site.Ledger.CheckResolved();
        RestartApart();
        site.Ledger.CheckResolved();
    }

    private void RestartApart()
    {
        foreach (var (index, machine) in site.Joined.Index())
        {
            machine.Kill();
            machine.Side = index;
            machine.Start();
        }

        Wait(2);
    }

    private void Apply(RolloutMachine machine) => Command(machine, "apply", ApplyAsync);

    private void ApplyBroken(RolloutMachine machine) =>
        Command(machine, RolloutProcess.BrokenPrefix, (coordinator, options) => ApplyAsync(coordinator, options with { Watches = true }));

    private static Task<CommandResult> ApplyAsync(RolloutCoordinator coordinator, RolloutOptions options) =>
        coordinator.ApplyAsync(() => ConfigLoader.FromText("content", RolloutMachine.ConfigOf(options.Issuer)), options);

    private void RollBack(RolloutMachine machine) =>
        Command(machine, "rollback", (coordinator, options) => coordinator.RollBackAsync(Random.Pick<int?>([null, null, 0]), options));

    private void Resolve(RolloutMachine machine) => Command(machine, "resolve", (coordinator, options) =>
    {
        var forks = coordinator.GetHistory().Where(row => row.Fork).Select(row => row.Id);
        return coordinator.ResolveAsync(Random.Pick<string>([RolloutCoordinator.Current, .. forks]), options);
    });

    private void Command(RolloutMachine machine, string kind, Func<RolloutCoordinator, RolloutOptions, Task<CommandResult>> run)
    {
        if (machine.Process is not { Coordinator: { } coordinator } process)
            return;
        var name = $"{kind}{++_commands}";
        var options = new RolloutOptions(name, _ => { }) { Watches = Random.Next(0, 1) == 0, AllowsMinority = _overrides };
        if (_overrides)
            site.Ledger.AllowForks();
        process.RecordEvent($"$ {name}{(_overrides ? " -allow-minority yes" : "")}");
        process.Run(async () =>
        {
            try
            {
                var result = await run(coordinator, options);
                Record(result.Text);
                if (result is { Ok: true, Changed: true })
                    site.Ledger.Acknowledge(name);
            }
            catch (RevisionException e)
            {
                Record(e.Message);
            }
        });

        void Record(string reply) => process.RecordEvent($"{name}: {reply.ReplaceLineEndings(" ")}");
    }

    private void Crash(RolloutMachine machine) => Inject(machine, "crash", machine.Kill, machine.Start);

    private void CutPower(RolloutMachine _) => site.Joined.ForEach(Crash);

    private void Pause(RolloutMachine machine)
    {
        if (machine.Process?.Scope is { } scope)
            Inject(machine, "pause", scope.Freeze, scope.Resume);
    }

    private void Split(RolloutMachine first)
    {
        foreach (var machine in new[] { first, Random.Pick(site.Joined) }.Distinct())
            Inject(machine, "partition", () => machine.Side = 1, () => machine.Side = 0);
    }

    private void LoseMessages(RolloutMachine machine) =>
        Inject(machine, "message loss on all links", () => site.LossPercent = 5, () => site.LossPercent = 0);

    private void FillDisk(RolloutMachine machine) =>
        Inject(machine, "full disk", () => machine.WritesLeft = Random.Next(0, 2), () => machine.WritesLeft = int.MaxValue);

    private void SetClock(RolloutMachine machine) => Inject(
        machine, "wrong clock", () => machine.ClockError = TimeSpan.FromDays(Random.Next(-9000, 9000)), () => machine.ClockError = default);

    private void RefuseChanges(RolloutMachine machine) =>
        Inject(machine, "port in use", () => machine.RefusesChanges = true, () => machine.RefusesChanges = false);

    private void JoinNewcomer(RolloutMachine _)
    {
        if (site.Newcomer is not { Side: RolloutSite.Bench } newcomer)
            return;
        site.Ledger.AllowForks();
        newcomer.Kill();
        newcomer.Side = 0;
        newcomer.Seeds = Random.Pick([site.Founders, site.Joined]);
        foreach (var founder in site.Founders)
            founder.Seeds = newcomer.Seeds;
        site.Simulation.Record(newcomer.Name, $"joins with {newcomer.Seeds.Count} seeds");
        newcomer.Start();
    }

    private void Inject(RolloutMachine machine, string fault, Action begin, Action end)
    {
        var seconds = Random.NextSeconds(0.1, Random.Pick([5, 20, 60]));
        site.Simulation.Record(machine.Name, $"{fault} for {seconds} s");
        begin();
        site.Simulation.After(TimeSpan.FromSeconds(seconds), end);
    }

    private void Wait(double seconds) => site.Simulation.RunFor(TimeSpan.FromSeconds(seconds));
}
