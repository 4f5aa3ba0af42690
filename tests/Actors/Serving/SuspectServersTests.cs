using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Actors.Serving;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

public sealed class SuspectServersTests
{
    private static readonly string[] Backends = ["blog", "shop"];

    private static readonly NodeConfiguration Settings = Samples.Settings("h1", []) with
    {
        Backends = [.. Backends.Select(name => Samples.Backend with { Name = name, Servers = [new("s1", "10.0.0.21", 80, 1, false)] })],
    };

    private readonly NodeProblems _problems = new(TimeProvider.System);
    private readonly SuspectServers _suspects = new(new ManualClock());

    [Fact]
    public void Address_that_two_backends_suspect_is_one_problem_with_one_event_at_each_end()
    {
        var begun = Assert.Single(Update(Read(ServerFault.Errors, saved: 2)));
        Assert.Equal(("10.0.0.21:80", true), (begun.Address, begun.IsSuspect));
        Assert.Empty(Update(Read(ServerFault.Unresponsive, saved: 3)));
        var problem = Assert.Single(_problems.Current);
        Assert.Equal((ProblemKind.SuspectServer, ProblemSeverity.Warning), (problem.Kind, problem.Severity));
        Assert.Equal(
            "Server 10.0.0.21:80 (blog/s1, shop/s1) is a suspect and is chosen last: it responds neither to requests nor to probes. "
            + "Requests saved so far: 6. Check the server.",
            problem.Text);

        var ended = Assert.Single(Update(Read(null, saved: 4)));
        Assert.False(ended.IsSuspect);
        Assert.EndsWith("so far: 8.", ended.Text);
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Warning_of_a_former_owner_ends_when_the_server_succeeds_for_another_node()
    {
        HealthMessages.BackendServer server = new("s1", "10.0.0.21:80", 1, HealthState.Up, new(ProbeCode.L4OK, "", default), default);
        var health = Backends.ToDictionary(name => name, name => new HealthMessages.BackendChanged(name, false, [server]));
        Update(Read(ServerFault.Errors, saved: 2));

        Assert.True(WarnsAfter(peerSuccesses: 7));
        Assert.True(WarnsAfter(peerSuccesses: 7));
        Assert.False(WarnsAfter(peerSuccesses: 8));

        bool WarnsAfter(long peerSuccesses)
        {
            _suspects.OnPeerTraffic((_, _) => peerSuccesses);
            _suspects.Update(Settings, Read(null, saved: 2), health, _problems);
            return _problems.Current.Any();
        }
    }

    [Fact]
    public void Warning_about_writes_outlasts_successful_reads()
    {
        HealthMessages.BackendServer server = new("s1", "10.0.0.21:80", 1, HealthState.Up, new(ProbeCode.L4OK, "", default), default);
        var health = Backends.ToDictionary(name => name, name => new HealthMessages.BackendChanged(name, false, [server]));

        Assert.Contains("fails writes", WarningAfter(ServerFault.Errors, failsWrites: true, successes: 1));
        Assert.Contains("has handled no write since", WarningAfter(null, failsWrites: true, successes: 9));
        Assert.Null(WarningAfter(null, failsWrites: false, successes: 10));

        string? WarningAfter(ServerFault? fault, bool failsWrites, long successes)
        {
            var read = new ServerCounters("shop", "s1", 0, 0, 0, 0, 0)
            {
                Suspicion = fault,
                FailsWrites = failsWrites,
                Exchanges = ExchangeCounters.None with { Answers = [0, successes, 0, 0, 0, 0] },
            };
            _suspects.Update(Settings, new([], [new BackendCounters("shop", 0) { Servers = [read] }]), health, _problems);
            return _problems.Current.SingleOrDefault()?.Text;
        }
    }

    [Fact]
    public void Server_table_has_the_fault_and_the_counts()
    {
        AdminMessages.ServerRow row = new("shop", "s1", "10.0.0.21:80", "up", "ready", "L4OK", 1, 0, 0);
        var table = ClusterTables.AddSuspects(new([row, row with { Server = "s2" }]), Read(ServerFault.Errors, saved: 5).Servers);

        Assert.Equal([("errors", 1, 5), ("", 0, 0)], table.Rows.Select(each => (each.Suspect, each.Suspicions, each.Saved)));
    }

    private List<EventMessages.SuspicionChanged> Update(DataPlaneCounters counters) =>
        _suspects.Update(Settings, counters, new Dictionary<string, HealthMessages.BackendChanged>(), _problems);

    private static DataPlaneCounters Read(ServerFault? fault, long saved) => new(
        [],
        [
            .. Backends.Select(name => new BackendCounters(name, 0)
            {
                Servers = [new ServerCounters(name, "s1", 0, 0, 0, 0, 0) { Suspicion = fault, Suspicions = 1, Saved = saved }],
            }),
        ]);
}
