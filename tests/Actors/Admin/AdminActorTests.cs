using Akka.Actor;
using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Admin;

public sealed class AdminActorTests : VirtualTimeTest
{
    [Fact]
    public void Status_reports_starting_until_the_first_cluster_snapshot_arrives()
    {
        var admin = Start(AdminActor.Props(Samples.Settings("h1", []), Services.LocalStatus, Clock));

        admin.Tell(StatusMessages.GetProblems.Instance, TestActor);
        admin.Tell(Snapshots.Of(1));
        admin.Tell(StatusMessages.GetProblems.Instance, TestActor);

        Assert.True(Received<StatusMessages.ProblemTable>() is [{ Rows: [{ Kind: ProblemKind.Starting }] }, { Rows: [] }]);
    }

    [Theory]
    [InlineData(false, 40)]
    [InlineData(true, 0)]
    public void Backend_without_a_usable_server_has_no_latency(bool hasFailed, long latency)
    {
        var admin = Start(AdminActor.Props(Samples.Settings("h1", []) with { Backends = [Samples.Backend] }, Services.LocalStatus, Clock));
        var report = new ClusterMessages.TrafficReport("h1", 1, 1, Samples.Backend.Name, [new("", 0, 9) { Latency = 40 }]);

        admin.Tell(TrafficMessages.ClusterTraffic.None with { Reports = [report] });
        admin.Tell(new HealthMessages.BackendChanged(Samples.Backend.Name, hasFailed, []));
        admin.Tell(AdminMessages.GetTraffic.WithoutServers, TestActor);

        Assert.Equal(latency, Assert.Single(Expect<AdminMessages.TrafficTable>().Rows).LatencyMs);
    }
}
