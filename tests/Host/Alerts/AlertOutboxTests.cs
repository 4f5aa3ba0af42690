using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Host.State;

namespace HaActors.Host.Tests.Alerts;

public sealed class AlertOutboxTests : AlertScenario
{
    [Fact]
    public void Peer_delivers_what_the_sender_cannot()
    {
        Cluster.Accepts = (_, alert) => alert.Node != "h1";
        Run(66, Outage);

        Assert.Equal(["h2 CRITICAL: a is down"], Sent);
        Assert.Contains("Reported by h2 for h1", Last.Message);
    }

    [Fact]
    public void Undelivered_alert_is_a_problem_and_outlasts_a_restart_of_all_nodes()
    {
        Cluster.Accepts = (_, _) => false;
        Run(60, Outage);
        Assert.StartsWith("cannot send alerts by webhook: refused", Assert.Single(Cluster.Running["h1"].Problems.Current).Text);
        var rows = AlertCommands.ListRows([Outage], Table, Cluster.ListTargets(), Audience.Operator);
        Assert.Equal("webhook", Assert.Single(rows).Undelivered);
        Cluster.Stop("h1");
        Cluster.Stop("h2");

        Cluster.Accepts = (_, _) => true;
        Cluster.Start("h1");
        Cluster.Start("h2");
        Run(600, Outage);

        Assert.Equal(["h1 CRITICAL: a is down"], Sent);
    }

    [Fact]
    public void Target_that_returns_gets_only_the_present_state_and_the_others_nothing_twice()
    {
        Cluster.Targets.Add("ntfy");
        Cluster.Accepts = (target, _) => target == "ntfy";
        Run(60, Outage);
        Run(60);
        Cluster.Accepts = (_, _) => true;
        Run(600);

        Assert.Equal(
            ["ntfy CRITICAL", "ntfy RESOLVED", "webhook RESOLVED"], Cluster.Delivered.Select(each => $"{each.Target} {each.Alert.Label}"));
        Assert.All(Cluster.Running.Values, node => Assert.Empty(node.Problems.Current));
    }

    [Fact]
    public void New_target_gets_the_open_alerts_and_no_old_recovery()
    {
        Run(60, Outage, Node);
        Run(60, Outage);
        Cluster.Delivered.Clear();
        Cluster.Targets.Add("ntfy");
        Run(600, Outage);

        Assert.Equal(["h1 CRITICAL: a is down"], Sent);
    }

    [Fact]
    public void Message_that_is_rejected_for_its_content_holds_back_no_other()
    {
        Cluster.Accepts = (_, alert) => alert.Entries.All(entry => entry.Key != Node.Key);
        Run(900, Node);
        Run(180, Node, Outage);

        Assert.EndsWith("CRITICAL: a is down", Assert.Single(Sent));
    }

    [Fact]
    public void Node_that_was_cut_off_sends_nothing_of_what_it_saw_meanwhile()
    {
        var lost = Node with { Key = "node h2", Cause = "h2 is down" };
        Cluster.Separate("h2");
        Cluster.Accepts = (_, alert) => alert.Node == "h1";
        Adjust = (node, view) => node == "h2" ? view with { Causes = [Outage], CutOffFrom = ["h1"] } : view;
        Run(600, lost);

        // Its network returns before it rejoins.
        Cluster.Accepts = (_, _) => true;
        Adjust = (node, view) => node == "h2" ? view with { Causes = [Outage] } : view;
        Run(90, lost);
        Cluster.Separate(null);
        Adjust = (_, view) => view;
        Run(600);

        Assert.Equal(["WARNING", "RESOLVED"], Cluster.Delivered.Select(each => each.Alert.Label));
    }

    [Fact]
    public void Last_node_that_loses_its_network_reports_the_outage()
    {
        var lost = Node with { Key = "node h2" };
        Cluster.Stop("h2");
        Run(60, lost);
        Adjust = (_, view) => view with { CutOffFrom = ["h2"] };
        Run(60, lost, Outage);

        Assert.Equal("CRITICAL: a is down", Last.Title);
    }

    [Fact]
    public void Recovery_that_overtakes_the_next_alert_is_corrected()
    {
        Run(60, Outage);
        Cluster.Separate("h2");
        Cluster.Accepts = (_, alert) => alert.Node == "h1";
        Run(60);
        Adjust = (node, view) => node == "h2" ? view with { Causes = [] } : view;
        Run(60, Outage);
        Cluster.Accepts = (_, _) => true;
        Run(120, Outage);
        Assert.Equal("h2 RESOLVED: a is down", Sent.Last());

        Cluster.Separate(null);
        Run(60, Outage);

        Assert.Equal("CRITICAL: a is down", Last.Title);
    }

    [Fact]
    public void Alerts_of_release_05_are_not_repeated_and_end()
    {
        var file = Path.Combine(AppContext.BaseDirectory, "State", "Releases", "0.5", "alerts.json");
        var entries = new AlertFormat().Decode(File.ReadAllBytes(file));
        Table.Merge(entries);

        Run(600, [.. entries.Where(entry => entry.State == AlertState.Open).Select(entry => Server with { Key = entry.Key })
            .Select(cause => entries.Any(entry => entry.Key == cause.Key && entry.IsBad) ? Outage with { Key = cause.Key } : cause)]);
        Assert.Empty(Sent);
        Run(60);

        Assert.Equal(5, Cluster.Delivered.Where(each => each.Alert.Event == AlertEvent.Recovery).Sum(each => each.Alert.Entries.Count));
    }

    [Fact]
    public void Alert_of_release_05_with_another_key_lasts_as_long_as_its_cause()
    {
        Table.Merge([new("disk /var/lib", AlertState.Open, "h1", IsBad: false, "full", "") { Stamp = Table.Now }]);

        Run(600, Node with { Key = "disk h1", Kind = "disk" });
        Run(60);

        Assert.Equal(["WARNING 1", "RESOLVED 2"], Cluster.Delivered.Select(each => $"{each.Alert.Label} {each.Alert.Entries.Count}"));
    }

    [Fact]
    public void Copy_that_has_passed_through_release_05_does_not_count_as_delivered()
    {
        Cluster.Accepts = (_, _) => false;
        Run(60, Outage);
        var entry = Table.Read()[Outage.Key];

        Table.Merge([new(entry.Key, entry.State, entry.Node, entry.IsBad, entry.Text, entry.Sites) { Stamp = entry.Stamp }]);
        Cluster.Accepts = (_, _) => true;
        Run(120, Outage);

        Assert.Single(Sent);
    }
}
