using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>Each step has the results of the backend's MySQL servers. A follower replicates from s1 through an ordinary channel.</summary>
public sealed class GroupOutsiderTests : VirtualTimeTest
{
    [Theory]
    [InlineData("", "outside down")]
    [InlineData("", "outside outside")]
    [InlineData("", "outside replica")]
    [InlineData("", "outside down", "falling down")]
    [InlineData("s2", "outside down", "outside online")]
    [InlineData("s1", "outside down", "online down")]
    [InlineData("s1", "outside")]
    [InlineData("s1", "outside follower")]
    [InlineData("s1", "outside follower", "outside down")]
    [InlineData("", "outside follower", "outside replica")]
    [InlineData("", "looped down")]
    public void Writable_server_outside_its_group_gets_writes_only_alone_or_with_a_follower(string pool, params string[] steps)
    {
        Run(DatabaseRole.Primary, steps);

        Assert.Equal(pool, string.Join(' ', DataPlane.Pools["app"].Servers.Select(server => server.Name)));
    }

    [Fact]
    public void Status_names_the_cause_and_the_way_out_also_for_all_writable_servers()
    {
        Run(DatabaseRole.Writable, "outside down");

        Assert.Empty(DataPlane.Pools["app"].Servers);
        Assert.Matches("s1, which is writable outside .* alone, bootstrap", Assert.Single(Services.Problems.Current).Text);
    }

    private void Run(DatabaseRole role, params string[] steps)
    {
        var settings = Samples.Backend with
        {
            Check = Samples.Check with { Probe = new MysqlProbeSettings("") { Role = new(role, default) } },
            Servers = Samples.Backend.Servers[..steps[0].Split(' ').Length],
        };
        var backend = Start(BackendActor.Props(settings, Samples.Settings("h1", []).Node, Services.Traffic));
        Advance(BackendRoles.MaxPeerWait + Tick);
        foreach (var (index, found) in steps.SelectMany(step => step.Split(' ').Index()))
        {
            var (state, code) = found switch
            {
                "outside" or "looped" or "online" => (HealthState.Up, ProbeCode.L7OK),
                "replica" or "follower" => (HealthState.Standby, ProbeCode.L7ROLE),
                _ => (found == "falling" ? HealthState.GoingDown : HealthState.Down, ProbeCode.L4TOUT),
            };
            var last = new ProbeResult(code, "", default)
            {
                Primary = code == ProbeCode.L7OK && role == DatabaseRole.Primary ? new PrimaryClaim(0, default) : null,
                ReplicationSource = code == ProbeCode.L7OK ? $"uuid{index + 1}" : null,
                IsOutsideGroup = found is "outside" or "looped",
                Upstreams = code == ProbeCode.L4TOUT ? null : found is "follower" or "looped" ? "uuid9 uuid1" : "",
            };
            backend.Tell(new HealthMessages.ServerChecked("app", $"s{index + 1}", state, last, Clock.GetUtcNow()));
            Advance(Tick);
        }
    }
}
