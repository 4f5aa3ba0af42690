using HaActors.Lab.Explore;
using HaActors.Sim.Model;
using HaActors.Tests.Shared;

namespace HaActors.Sim.Tests;

/// <summary>Records which nodes have a VIP during and after generated outages, and whose connections are reset.</summary>
[Trait("Tier", "Full")]
public sealed class OwnerRecordTests
{
    private readonly List<string> _violations = [];

    [Fact]
    public void Fixed_outages_keep_every_invariant_and_equal_the_record()
    {
        var schedules = Enumerable.Range(1000, 60).Select(OutageSchedule.Generate)
            .Concat(Enumerable.Range(0, 15).Select(seed => RandomSchedule.Generate(seed)));

        RuleRecord.Check("vip-owners", schedules.SelectMany(Run)
            .Prepend("# ./ha sim OPTIONS replays a run. Each VIP: the nodes that had it, in order; the nodes that lost connections."));
        Assert.Empty(_violations);
    }

    private IEnumerable<string> Run(Schedule schedule)
    {
        List<VipHistory> histories = [];
        var run = ScheduleRun.Execute(schedule, onStarted: site => histories.AddRange(site.Vips.Select(vip => new VipHistory(site, vip))));
        if (run.Violation is not null)
            _violations.Add($"{schedule.Name}: {run.Violation}");

        var faults = schedule.Rounds.SelectMany(round => round.Steps).Select(step => $"{step.Fault.Description} {step.Duration:0} s");
        var situation = schedule.SingleVip is { } single ? $", {single}: {string.Join(", ", faults)}" : "";
        return histories.Select(history => $"  {history}").Prepend($"{schedule.Name}: {schedule.Nodes} nodes{situation}");
    }

    private sealed class VipHistory
    {
        // Shorter states depend on the delay of single frames, which any new cluster message would shift.
        private const int MinSamples = 6;

        private readonly string _name;
        private readonly List<string> _owners;
        private readonly SortedSet<string> _reset = new(StringComparer.Ordinal);
        private string _current = "";
        private int _samples;

        public VipHistory(Site site, SiteVip vip)
        {
            _name = vip.Name;
            _owners = [ListOwners()];
            site.Simulation.Every(Clients.Interval, () => Sample(ListOwners()));
            site.Clients.ConnectionReset += (connection, _) =>
            {
                if (connection.Vip == vip)
                    _reset.Add(connection.Process.Machine.Name);
            };

            string ListOwners() =>
                string.Join('+', site.Machines.Where(machine => machine.Owns(vip)).Select(machine => machine.Name).DefaultIfEmpty("none"));
        }

        public override string ToString() =>
            $"{_name}: {string.Join(" > ", _owners)}; reset: {string.Join(' ', _reset.DefaultIfEmpty("none"))}";

        private void Sample(string owners)
        {
            _samples = owners == _current ? _samples + 1 : 1;
            _current = owners;
            if (_samples == MinSamples && owners != _owners[^1])
                _owners.Add(owners);
        }
    }
}
