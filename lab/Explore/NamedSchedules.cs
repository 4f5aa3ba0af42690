using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Faults;

namespace HaActors.Lab.Explore;

/// <summary>
/// Fixed schedules for situations that a cluster must survive. Unlike the schedules generated from a random seed, they stay the same when
/// the generator changes.
/// </summary>
internal static class NamedSchedules
{
    private static readonly string[] Three = ["h1", "h2", "h3"];

    public static IReadOnlyDictionary<string, Schedule> All { get; } = new[]
    {
        // After the power cut, the commands survive only in the nodes' state folders.
        CreateSchedule("power-cut", 3, new Round(
            CreateCommandStep("h1", new Drain("h3"), "yes", 0),
            CreateCommandStep("h2", new Pin("v1"), "h2", 0),
            CreateCommandStep("h3", new ServerState("app", "s2"), "maint", 0),
            CreateCommandStep("h1", new ServerWeight("app", "s3"), "7", 0.5),
            CreateCommandStep("h2", SiteLayout.SpareFrontend, "drain", 0.5),
            CreateCommandStep("h3", new Ban(), "yes", 0.5)),
            new Round(new Step(new PowerCut(Three), 0, 0.5))),

        // The majority removes h1 from the cluster, but h1 still serves its addresses. In a later round, no node can reach a majority.
        CreateSchedule("blocked-port", 3,
            new Round(new Step(new BlockedClusterPort(["h1"], ["h2", "h3"]), 0, 10)),
            new Round(new Step(new BlockedClusterPort(Three, Three), 0, 8))),

        // Each node of a partitioned pair continues as its own cluster and accepts commands. Two of the commands change different fields of
        // the same server.
        CreateSchedule("split-pair", 2, new Round(
            new Step(new BlockedClusterPort(["h1"], ["h2"]), 0, 13),
            CreateCommandStep("h1", new Pin("v1"), "h1", 9),
            CreateCommandStep("h2", new Pin("v2"), "h2", 9),
            CreateCommandStep("h1", new ServerState("app", "s2"), "maint", 9.5),
            CreateCommandStep("h2", new ServerWeight("app", "s2"), "50", 10.5),
            CreateCommandStep("h1", new Ban(), "yes", 10.5))),

        // A node starts while its switch port does not forward yet, as with spanning tree, and so computes a VIP placement plan alone.
        CreateSchedule("late-switch-port", 3, new Round(
            CreateCommandStep("h2", new Drain("h2"), "yes", 0),
            CreateCommandStep("h3", new Pin("v1"), "h3", 0),
            new Step(new Restart("h1"), 2, 5),
            new Step(new Partition(["h1"]), 6, 13))),

        // h1 and h2 cannot reach each other, so each can consider itself the leader of a cluster with h3.
        CreateSchedule("two-leaders", 3,
            new Round(CreateCommandStep("h2", new Drain("h3"), "yes", 0), new Step(new BlockedClusterPort(["h1"], ["h2"]), 2, 8)),
            new Round(new Step(new Restart("h1"), 0, 4), new Step(new BlockedClusterPort(["h1"], ["h2"]), 3.5, 13))),

        // The last running node is cut off from the network, and then h2 starts alone in the partition that contains the clients.
        CreateSchedule("last-node-cut-off", 3, new Round(
            new Step(new Restart("h2"), 0, 3),
            new Step(new Restart("h1"), 1, 15),
            new Step(new Partition(["h3"]), 2.5, 13))),

        // h2 owns every address and keeps advertising, but receives nothing.
        // The drain has a round of its own, so that h2 owns every address before the fault, however long the command takes.
        CreateSchedule(
            "deaf-owner", 2,
            new Round(CreateCommandStep("h2", new Drain("h1"), "yes", 0)),
            new Round(new Step(new OneWayPartition(["h2"], Direction.Inbound), 0, 4))),
    }.ToDictionary();

    private static KeyValuePair<string, Schedule> CreateSchedule(string name, int nodes, params Round[] rounds) =>
        new(name, new Schedule($"--schedule {name}", nodes, rounds));

    private static Step CreateCommandStep(string via, Setting setting, string value, double start) =>
        new(new OperatorCommand(via, setting, value), start);
}
