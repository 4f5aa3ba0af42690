using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Lab.Explore;

namespace HaActors.Sim.Tests;

/// <summary>The counterpart of <see cref="Invariants.TruthfulStatus"/>, which a status that doubts everything would satisfy.</summary>
public sealed class ServedCountTests
{
    private static readonly string[] Sites =
        ["2 nodes, timing 0", "3 nodes, timing 1", "3 nodes, timing 2, spread", "5 nodes, timing 3, spread"];

    private static readonly string[] Faults = ["kill", "stop", "freeze", "pause the machine of", "pull the cable of"];

    public static TheoryData<string, string> SingleFaults
    {
        get
        {
            var data = new TheoryData<string, string>();
            foreach (var site in Sites)
            {
                foreach (var fault in Faults)
                    data.Add(site, $"{fault} h1");
            }

            return data;
        }
    }

    [Theory]
    [MemberData(nameof(SingleFaults))]
    public void Other_nodes_count_all_addresses_as_served_after_a_failover(string site, string fault)
    {
        var schedule = ScheduleFile.Parse("file", $"format 1, {site}\nround\nat 0 s {fault} for 6 s");
        var counts = new List<Finding>();

        // The failed node is still a member when the others are asked.
        var result = ScheduleRun.Execute(schedule, settings: "ha.cluster.down-after = 30s", onStarted: started =>
            started.Simulation.After(TimeSpan.FromSeconds(5), () =>
            {
                foreach (var machine in started.Machines.Skip(1))
                    machine.Process!.Actors.Ask<AdminMessages.Overview>(AdminMessages.GetOverview.Instance, AddCount);
            }));

        Assert.Null(result.Violation);
        Assert.Equal(schedule.Nodes - 1, counts.Count);
        Assert.All(counts, count => Assert.Empty(count.Subjects));

        void AddCount(AdminMessages.Overview overview) => counts.Add(
            StatusReport.Evaluate(Observations.From(overview)).Findings.Single(finding => finding.Kind == FindingKinds.Addresses));
    }
}
