using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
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

        Assert.Equal(isRecorded, RecordsOutage(status));
    }

    [Theory]
    [InlineData("h1", true)]
    [InlineData("h2", false)]
    public void Node_without_the_private_network_leaves_the_outage_to_the_owner(string owner, bool isRecorded)
    {
        var seen = new VirtualNode(1).Stop().Run(10).Status.Observations;
        var status = StatusReport.Evaluate(seen with
        {
            Vips = [new("main", "10.1.0.100/24", owner, "", 0, "", "", "")],
            Problems = [new(ProblemKind.ClusterPort, ProblemSeverity.Warning, "h2 is running", "") { Nodes = ["h2"] }],
        });

        Assert.Equal(isRecorded, RecordsOutage(status));
    }

    [Fact]
    public void Node_whose_clock_is_behind_keeps_the_downtime_of_an_open_incident()
    {
        var status = new VirtualNode(1).Run(10).Status;
        var table = new IncidentTable(new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) });
        var start = table.Now + 3_600_000;
        var ended = new IncidentSpan("shop", start, start + 20_000);
        table.Write(new Incident(IncidentKind.Outage, "server a", "h2", start, "") { IsOpen = true, Spans = [ended] });

        new IncidentRecorder("h1", table).Update(status, AlertView.From(status), TimeSpan.FromSeconds(30));

        var kept = Assert.Single(table.Read(), entry => entry is { Kind: IncidentKind.Outage, IsOpen: false });
        Assert.Equal(ended, Assert.Single(kept.Spans));
    }

    private static bool RecordsOutage(StatusReport status)
    {
        var clock = new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
        var table = new IncidentTable(clock);
        var recorder = new IncidentRecorder("h1", table);

        for (var second = 0; second < 60; second++)
        {
            clock.AdvanceSeconds(1);
            recorder.Update(status, AlertView.From(status), TimeSpan.FromSeconds(30));
        }

        return table.Read().Any(entry => entry.Kind == IncidentKind.Outage);
    }
}
