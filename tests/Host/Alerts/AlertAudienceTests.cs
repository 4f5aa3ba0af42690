using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Tests.Alerts;

/// <summary>Beside the webhook, which gets everything, a pager gets the outages, and a customer the alerts of its shop.</summary>
public sealed class AlertAudienceTests : AlertScenario
{
    private static readonly Finding Degraded = Server with { Effects = [new Effect("", Impact.Degraded, ["shop"])] };

    public AlertAudienceTests()
    {
        Cluster.AddTarget("pager", new(AlertLevel.Bad, []));
        Cluster.AddTarget("customer", new(AlertLevel.Warning, ["shop"]));
    }

    [Fact]
    public void Warning_and_its_recovery_reach_only_the_targets_that_want_them()
    {
        Run(60, Node);
        Run(60, Degraded);
        AddNotice("h1", "crash");
        Run(120);

        Assert.Empty(LabelsOf("pager"));
        Assert.Equal(["WARNING", "RESOLVED"], LabelsOf("customer"));
        Assert.Empty(AlertCommands.ListRows([], Table, Cluster.ListTargets(), Audience.Operator));
    }

    [Fact]
    public void Pager_follows_an_outage_from_its_start_to_the_end_of_the_cause()
    {
        Run(60, Degraded);
        Run(60, Outage);
        Run(60, Server);
        Run(60);
        Run(60, Degraded);
        Run(60);

        Assert.Equal(["CRITICAL", "WARNING", "RESOLVED"], LabelsOf("pager"));
    }

    [Fact]
    public void Customer_sees_nothing_of_the_outages_of_other_sites()
    {
        var other = Failing("blog") with { Key = "server b:80", Cause = "b is down" };
        Run(60, other);
        Run(60, other, Failing("a", "b", "c", "d", "e", "f", "shop"));
        Run(60);

        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("customer"));
        Assert.All(MessagesOf("customer"), alert => Assert.Contains("\nSites: shop\n", alert.Message));
        Assert.All(MessagesOf("customer"), alert => Assert.DoesNotContain("b is down", alert.Message));
    }

    [Theory]
    [InlineData("shop", 2)]
    [InlineData("blog", 0)]
    public void Site_that_an_entry_has_no_room_for_is_still_matched(string last, int messages)
    {
        Run(60, Failing([.. Enumerable.Range(0, AlertEntry.MaxSites).Select(i => $"site{i}"), last]));
        Run(60);

        Assert.Equal(messages, MessagesOf("customer").Count());
    }

    [Fact]
    public void Recovery_that_does_not_list_the_site_still_reaches_its_target()
    {
        Run(60, Outage);
        Adjust = (_, view) => view with { Unserved = ["shop"] };
        Evidence = Outcome.Withdrawn;
        Run(60);

        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("customer"));
    }

    [Fact]
    public void Released_target_gets_no_end_that_lists_no_site()
    {
        Run(60, Failing("shop", "blog"));
        Table.Release([Table.Read()[Outage.Key]], "customer");
        Adjust = (_, view) => view with { Unserved = ["shop", "blog"] };
        Evidence = Outcome.Withdrawn;
        Run(60);

        Assert.Equal(["CRITICAL"], LabelsOf("customer"));
        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("pager"));
    }

    [Fact]
    public void Target_whose_filter_changes_gets_the_end_of_its_alert_and_the_open_ones_that_it_now_wants()
    {
        Run(60, Outage, Node);
        Cluster.AddTarget("customer", new(AlertLevel.Bad, ["blog"]));
        Cluster.AddTarget("pager", AlertFilter.All);
        Run(60, Outage, Node);
        Run(60);

        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("customer"));
        Assert.Equal(["CRITICAL", "WARNING", "RESOLVED"], LabelsOf("pager"));
    }

    [Fact]
    public void Outage_without_sites_reaches_every_target()
    {
        Run(60, Failing());

        Assert.Equal(["customer", "pager", "webhook"], Cluster.Delivered.Select(each => each.Target).Order());
    }

    [Fact]
    public void Node_that_is_cut_off_tries_every_target()
    {
        Cluster.Separate("h2");
        Adjust = (node, view) => node == "h2" ? view with { CutOffFrom = ["h1"] } : view;
        Run(60);

        Assert.Equal(["customer", "pager", "webhook"], Cluster.Delivered.Select(each => each.Target).Order());
    }

    [Fact]
    public void Silence_holds_for_every_target()
    {
        Table.Write([Silences.CreateEntry("shop", "h1", Table.Now, Table.Now + 300_000)]);
        Run(290, Outage);
        Assert.Empty(Sent);
        Run(60, Outage);

        Assert.Equal(3, Sent.Count());
    }

    [Fact]
    public void Alert_from_one_side_of_a_partition_is_ended_by_the_other()
    {
        Cluster.Separate("h2");
        Adjust = (node, view) => node == "h2" ? view with { Causes = [Outage] } : view;
        Run(60, Server);
        Cluster.Stop("h2");
        Run(60);
        Cluster.Separate(null);
        Adjust = (_, view) => view;
        Cluster.Start("h2");
        Run(120);

        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("pager"));
    }

    [Fact]
    public void Node_that_returns_with_an_old_outage_adds_no_target_to_a_later_warning()
    {
        Run(60, Outage);
        Cluster.Stop("h2");
        Run(60);
        Run(60, Server);
        Cluster.Start("h2");
        Run(60, Server);
        Run(60);

        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("pager"));
    }

    [Fact]
    public void Undelivered_recovery_outlasts_a_warning_that_replaces_it()
    {
        Run(60, Outage);
        Cluster.Accepts = (target, _) => target != "pager";
        Run(60);
        Run(60, Server);
        Cluster.Accepts = (_, _) => true;
        Run(180);

        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("pager"));
    }

    [Fact]
    public void Undelivered_recovery_arrives_during_the_next_outage_of_other_sites()
    {
        Run(60, Outage);
        Cluster.Accepts = (target, _) => target != "customer";
        Run(60);
        Run(60, Failing("blog"));
        Run(360, Failing("blog", "wiki"));
        Cluster.Accepts = (_, _) => true;
        Run(120, Failing("blog", "wiki"));
        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("customer"));
        Run(120);

        Assert.Equal([Outage.Key, Outage.Key], MessagesOf("customer").Select(alert => alert.Entries[0].Key));
        Assert.DoesNotContain("blog", MessagesOf("customer").Last().Message);
    }

    [Fact]
    public void Target_that_has_caught_up_gets_the_alert_when_its_site_joins_the_outage()
    {
        Run(60, Outage);
        Cluster.Accepts = (target, _) => target != "customer";
        Run(60);
        Run(60, Failing("blog"));
        Cluster.Accepts = (_, _) => true;
        Run(120, Failing("blog"));
        Run(60, Failing("blog", "shop"));
        Run(60);

        Assert.Equal(["CRITICAL", "RESOLVED", "CRITICAL", "RESOLVED"], LabelsOf("customer"));
    }

    [Theory]
    [InlineData("shop", 1, 2)]
    [InlineData("wiki", 0, 1)]
    public void Site_that_joins_an_outage_is_sent_after_the_delay_only_if_it_has_its_own_target(string site, int own, int all)
    {
        Run(60, Failing("blog"));
        Run(45, Failing("blog", site));

        Assert.Equal((own, all), (LabelsOf("customer").Count(), LabelsOf("webhook").Count()));
    }

    [Fact]
    public void Recovery_from_a_node_that_knows_only_the_webhook_reaches_all_targets_once()
    {
        Run(60, Outage);
        var open = Table.Read()[Outage.Key];
        var recovery = open with
        {
            State = AlertState.Closed,
            Reason = AlertReason.Recovered,
            Node = "old",
            Stamp = Table.Now,
            Sequence = open.Sequence + 1,
            Targets = ["webhook"],
            Accepted = [],
        };

        for (var copy = 0; copy < 3; copy++)
        {
            Table.Merge([recovery]);
            Run(60);
        }

        Assert.All(Cluster.Targets, target => Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf(target)));
    }

    private IEnumerable<Alert> MessagesOf(string target) =>
        Cluster.Delivered.Where(each => each.Target == target).Select(each => each.Alert);

    private IEnumerable<string> LabelsOf(string target) => MessagesOf(target).Select(alert => alert.Label);
}
