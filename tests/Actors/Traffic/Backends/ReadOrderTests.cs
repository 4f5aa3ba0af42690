using Akka.Actor;
using HaActors.Actors.Health.Databases;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>Which servers get the clients of a read backend. Each step has the results of s1, s2 and s3.</summary>
public sealed class ReadOrderTests : VirtualTimeTest
{
    private BackendSettings _backend = Samples.Backend;

    private string Pool => string.Join(' ', DataPlane.Pools["app"].Servers.Select(server => server.Name));

    [Theory]
    [InlineData("s2 s3", "primary replica replica")]
    [InlineData("s3", "primary lagging replica")]
    [InlineData("s1", "primary behind down")]
    [InlineData("s2", "down behind open")]
    [InlineData("s1", "primary lagging down")]
    [InlineData("s3", "primary lagging down", "primary lagging replica")]
    [InlineData("s3", "primary open replica")]
    [InlineData("s1", "primary open down")]
    [InlineData("s2", "down open down")]
    [InlineData("s1", "primary open down", "primary falling down")]
    [InlineData("s2", "primary replica down", "primary falling down")]
    [InlineData("s1", "primary replica down", "primary full down")]
    [InlineData("s2", "primary lagging down", "primary primary down")]
    [InlineData("", "primary lagging down", "down primary down", "primary down down")]
    public void Preferred_replicas_come_before_the_primary_and_open_ports_last(string pool, params string[] steps)
    {
        Run(prefers: true, steps);

        Assert.Equal(pool, Pool);
    }

    [Theory]
    [InlineData("s3", "primary open replica")]
    [InlineData("s2 s3", "primary open open")]
    [InlineData("s3", "primary behind replica")]
    [InlineData("s2 s3", "primary behind behind")]
    [InlineData("", "primary down down")]
    public void Replicas_alone_never_include_the_primary(string pool, string step)
    {
        Run(prefers: false, step);

        Assert.Equal(pool, Pool);
    }

    [Fact]
    public void Fallback_is_a_warning_and_its_end_closes_no_session()
    {
        var backend = Run(prefers: true, "primary replica replica");
        Assert.Empty(Services.Problems.Current);

        Probe(backend, "primary open open");
        Assert.Equal(ProblemKind.ReadFallback, Assert.Single(Services.Problems.Current).Kind);

        Probe(backend, "primary open replica");
        Assert.Empty(Services.Problems.Current);
        Assert.Empty(DataPlane.KillRequests);
    }

    [Fact]
    public void Long_outdated_replica_is_a_warning_and_does_not_return_when_the_primary_is_lost()
    {
        var backend = Run(prefers: false, "primary behind replica");
        Assert.Equal(ProblemKind.ServerBehind, Assert.Single(Services.Problems.Current).Kind);

        Advance(2 * RoleSettings.DefaultMaxLag);
        Probe(backend, "down behind behind");
        Assert.Equal("s3", Pool);
    }

    [Fact]
    public void Drain_of_the_last_replica_moves_new_clients_to_the_primary()
    {
        var backend = Run(prefers: true, "primary replica down");

        backend.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s2", "drain", TrafficOverride.AsConfigured, 1, "h1")]));

        Assert.Equal("s1", Pool);
    }

    [Fact]
    public void Unused_primary_counts_as_a_vote_and_as_able_to_serve()
    {
        Run(prefers: true, "primary replica down");
        var primary = Received<HealthMessages.BackendChanged>().Last().Servers[0];
        var health = new ClusterMessages.ServerHealth("s1", "standby", "", "", 1, 1) { Address = primary.Address, Marks = primary.Marks };
        var snapshot = Snapshots.Of(2);
        snapshot = snapshot with { Health = snapshot.Health.With(new ClusterMessages.HealthReport("h2", 1, 1, "app", [health])) };

        Assert.Equal((HealthState.Standby, CheckMarks.Primary | CheckMarks.HeldBack), (primary.State, primary.Marks));
        Assert.Equal("s1", Assert.Single(PrimaryVote.OfPeers(snapshot, "h1", _backend)).Server);
    }

    [Theory]
    [InlineData(false, "s1")]
    [InlineData(true, "s2")]
    public void Reads_follow_the_primary_of_the_backend_for_writes_unless_that_has_a_single_writer(bool isSingleWriter, string pool)
    {
        var reads = Run(prefers: true);
        var role = new RoleSettings(DatabaseRole.Primary, default) { IsSingleWriter = isSingleWriter };
        var writes = _backend with
        {
            Name = "writes",
            Check = Samples.Check with { Probe = new PostgresqlProbeSettings("", null) { Role = role } },
            Servers = [.. _backend.Servers.Select(server => server with { Name = $"w{server.Name}" })],
        };
        var states = Services.Traffic.HealthStates;
        states.Restrict(Samples.Settings("h1", []) with { Backends = [_backend, writes] });
        states.SetPrimary("writes", Choose("ws1"));

        Probe(reads, "primary replica down");
        Probe(reads, "primary primary down");
        Assert.Equal(pool, Pool);
        Assert.Equal(isSingleWriter, Services.Problems.Current.Any(problem => problem.Kind == ProblemKind.SecondPrimary));

        states.SetPrimary("writes", Choose("ws2"));
        Assert.Equal("s2", Pool);

        static PrimaryChoice Choose(string server) => new() { Server = server, Own = new PrimaryVote(server, 1, IsSuccessor: false) };
    }

    private static (HealthState State, ProbeResult Last) AsReplica(string found) => found switch
    {
        "primary" => (HealthState.Standby, new(ProbeCode.L7ROLE, "", default)),
        "replica" => (HealthState.Up, new(ProbeCode.L7OK, "", default)),
        "open" => (HealthState.Up, new(ProbeCode.L7OK, "", default) { IsUnconfirmed = true }),
        "behind" => (HealthState.Up, new(ProbeCode.L7OK, "", default) { IsLagging = true }),
        "lagging" => (HealthState.Down, new(ProbeCode.L7STS, "", default)),
        "full" => (HealthState.Down, new(ProbeCode.L7STS, "", default) { Refusal = new(RefusalKind.Full, "", HidesRole: true) }),
        _ => (found == "falling" ? HealthState.GoingDown : HealthState.Down, new(ProbeCode.L4TOUT, "", default)),
    };

    private static PrimaryCheck AsPrimary(string found) => found switch
    {
        "primary" => new(HealthState.Up, new(ProbeCode.L7OK, "", default) { Primary = new PrimaryClaim(1, default) }),
        "replica" or "lagging" or "behind" => new(HealthState.Standby, new(ProbeCode.L7ROLE, "", default)),
        _ => new(HealthState.Down, new(ProbeCode.L7STS, "", default)),
    };

    private IActorRef Run(bool prefers, params string[] steps)
    {
        var role = new RoleSettings(DatabaseRole.Replica, default) { FallsBackToPrimary = prefers };
        var servers = Enumerable.Range(1, 3).Select(number => new ServerSettings($"s{number}", $"10.0.0.{number}", 5432, 100, false));
        _backend = _backend with
        {
            Check = Samples.Check with { Probe = new PostgresqlProbeSettings("", null) { Role = role } },
            Servers = [.. servers.Select(server => server with { Health = server.Health with { ShutdownSessions = true } })],
        };
        var backend = Start(BackendActor.Props(_backend, Samples.Settings("h1", []).Node, Services.Traffic));
        Advance(BackendRoles.MaxPeerWait + Tick);
        Array.ForEach(steps, step => Probe(backend, step));
        return backend;
    }

    private void Probe(IActorRef backend, string step)
    {
        foreach (var (index, found) in step.Split(' ').Index())
        {
            var (state, last) = AsReplica(found);
            last = last with { AsPrimary = _backend.Check!.Probe.Role!.FallsBackToPrimary ? AsPrimary(found) : null };
            backend.Tell(new HealthMessages.ServerChecked("app", $"s{index + 1}", state, last, Clock.GetUtcNow()));
            Advance(Tick);
        }
    }
}
