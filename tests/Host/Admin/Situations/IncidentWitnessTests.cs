using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Admin.Alerts;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

public sealed class IncidentWitnessTests
{
    [Theory]
    [InlineData("h1", false)]
    [InlineData("h2", true)]
    [InlineData("h1 h2", true)]
    public void Node_without_a_link_leaves_the_outage_to_a_member_that_has_one(string unplugged, bool isRecorded)
    {
        var seen = new VirtualNode(1).Stop().Run(10).Status.Observations;
        var fault = new StatusMessages.ProblemRow(ProblemKind.CannotOwn, ProblemSeverity.Warning, "cannot take main", "");
        var status = StatusReport.Evaluate(seen with
        {
            Nodes = [seen.Nodes[0], seen.Nodes[0] with { Name = "h2" }],
            Problems = [fault with { Nodes = [.. unplugged.Split(' ')] }],
        });
        var clock = new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
        var table = new IncidentTable(clock);
        var recorder = new IncidentRecorder("h1", table);

        for (var second = 0; second < 60; second++)
        {
            clock.AdvanceSeconds(1);
            recorder.Update(status, AlertView.From(status), TimeSpan.FromSeconds(30));
        }

        Assert.Equal(isRecorded, table.Read().Any(entry => entry.Kind == IncidentKind.Outage));
    }
}
