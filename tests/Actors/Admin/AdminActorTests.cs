using Akka.Actor;
using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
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

        Assert.True(Received<StatusMessages.ProblemTable>() is [{ Rows: [{ Kind: "starting" }] }, { Rows: [] }]);
    }
}
