using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Host.Alerts;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Alerts;

public sealed class IncidentTrackerTests : AlertScenario
{
    [Theory]
    [InlineData(null, "h1")]
    [InlineData("h1", "h2")]
    public void Incident_is_one_alert_and_one_recovery_from_the_first_node_that_sees_it(string? blind, string sender)
    {
        Adjust = (node, view) => node == blind ? view with { Causes = [] } : view;
        Run(3600, Server);
        Run(3600);

        Assert.Equal([$"{sender} WARNING: a is down", $"{sender} RESOLVED: a is down"], Sent);
    }

    [Fact]
    public void Survivor_ends_the_incident_of_a_lost_sender()
    {
        Run(60, Server);
        Cluster.Stop("h1");
        Run(60, Server);
        Run(60);

        Assert.Equal(["h1 WARNING: a is down", "h2 RESOLVED: a is down"], Sent);
    }

    [Fact]
    public void Restart_repeats_nothing()
    {
        Run(60, Outage);
        Cluster.Stop("h1");
        Cluster.Stop("h2");
        Cluster.Start("h1");
        Run(9);
        Run(600, Outage);

        Assert.Single(Sent);
    }

    [Fact]
    public void Failover_and_its_lost_node_are_one_message()
    {
        AddNotice("h2", "h2 took over");
        Run(6);
        Run(600, Node);
        Run(60);

        Assert.Equal(["h1 WARNING: h3 is down (and 1 more)", "h1 RESOLVED: h3 is down"], Sent);
    }

    [Theory]
    [InlineData(1, 1, "took over")]
    [InlineData(10, 4, "(10 times in short succession)")]
    public void Failovers_that_leave_no_problem_are_reported_and_summarized(int failovers, int messages, string last)
    {
        for (var i = 0; i < failovers; i++)
        {
            AddNotice("h2", "h2 took over");
            Run(60);
        }

        Run(600);

        Assert.Equal(messages, Sent.Count());
        Assert.EndsWith(last, Sent.Last());
    }

    [Fact]
    public void Node_that_never_runs_for_a_whole_delay_reports_its_crashes()
    {
        Cluster.Stop("h2");
        for (var i = 0; i < 6; i++)
        {
            Cluster.Stop("h1");
            Cluster.Start("h1");
            AddNotice("h1", "crash");
            Run(6);
        }

        Assert.Equal(["h1 WARNING: crash (5 times in short succession)"], Sent);
    }

    [Theory]
    [InlineData(9, 2)]
    [InlineData(60, 6)]
    public void Warning_that_keeps_returning_is_summarized(int seconds, int messages)
    {
        for (var i = 0; i < 100; i++)
        {
            Run(seconds, Server);
            Run(seconds);
        }

        Run(700);

        Assert.Equal(messages, Sent.Count());
        Assert.Contains("WARNING: ", Sent.ElementAt(^2));
        Assert.Equal(AlertEvent.Recovery, Last.Event);
    }

    [Fact]
    public void Short_restarts_are_silent_and_hide_neither_the_next_outage_nor_its_end()
    {
        for (var i = 0; i < 3; i++)
        {
            Run(6, Outage with { About = SubjectKind.Server });
            Run(12);
        }

        Run(60, Outage);
        Run(60);

        Assert.Equal(["h1 CRITICAL: a is down", "h1 RESOLVED: a is down"], Sent);
    }

    [Theory]
    [InlineData(60, 1)]
    [InlineData(600, 0)]
    public void Time_in_which_clients_fail_is_added_up_over_ten_minutes(int pause, int alerts)
    {
        var errors = 0;
        Adjust = (_, view) => view with { Errors = new() { ["shop"] = errors += view.Causes.Count } };
        for (var i = 0; i < 6; i++)
        {
            Run(pause);
            Run(6, Outage);
        }

        Assert.Equal(alerts, Sent.Count(title => title == "h1 CRITICAL: repeatedly: a is down"));
    }

    [Theory]
    [InlineData(9, 0)]
    [InlineData(15, 1)]
    public void Warning_that_turns_into_an_outage_is_critical_once_no_request_can_be_held(int seconds, int alerts)
    {
        Run(27, Server);
        Run(seconds, Outage with { About = SubjectKind.Server });

        Assert.Equal(Enumerable.Repeat("CRITICAL", alerts), Cluster.Delivered.Select(each => each.Alert.Label));
    }

    [Fact]
    public void Duration_includes_the_time_without_evidence()
    {
        Evidence = Outcome.Unconfirmed;
        Run(63, Outage);
        Run(120);
        Evidence = Outcome.Recovered;
        Run(60);

        Assert.Contains("Recovered after 3m 0s", Last.Message);
    }

    [Fact]
    public void Passing_states_of_planned_work_send_nothing()
    {
        for (var i = 0; i < 10; i++)
        {
            Run(60, Node with { Timing = AlertTiming.Slow });
            Run(21, Node);
            Run(120, Node with { Key = "config-differs", Timing = AlertTiming.Slow });
        }

        Assert.Empty(Sent);
    }

    [Fact]
    public void Open_warning_hides_neither_another_cause_nor_its_own_escalation()
    {
        Run(60, Node);
        Run(60, Node, Server);
        Run(60, Node, Outage);

        Assert.Equal(["h1 WARNING: h3 is down", "h1 WARNING: a is down", "h1 CRITICAL: a is down"], Sent);
        Assert.Contains("Still open: h3 is down", Last.Message);
    }

    [Fact]
    public void Outage_that_has_become_a_warning_does_not_hide_the_next_one()
    {
        Run(60, Outage);
        Run(60, Server);
        Run(60, Outage);

        Assert.Equal(["h1 CRITICAL: a is down", "h1 WARNING: no longer critical: a is down", "h1 CRITICAL: a is down"], Sent);
    }

    [Theory]
    [InlineData(Outcome.Recovered, "RESOLVED: a is down", "Resolved: a is down. Recovered after 1m 57s.")]
    [InlineData(Outcome.Removed, "RESOLVED: removed: a is down", "Removed from the configuration after")]
    [InlineData(Outcome.Withdrawn, "RESOLVED: taken out of service: a is down", "Taken out of service after")]
    [InlineData(Outcome.Unconfirmed, "CRITICAL: a is down. ", "Replace it.")]
    [InlineData(Outcome.Superseded, "CRITICAL: a is down. ", "Replace it.")]
    public void Outage_ends_only_on_evidence_and_says_which(Outcome outcome, string title, string text)
    {
        Evidence = outcome;
        Run(120, Outage with { Cause = "a is down. Replace it." });
        Run(3600);

        Assert.StartsWith(Last.Title, title);
        Assert.Contains(text, Last.Message);
        Assert.Equal(Last.Event == AlertEvent.Alert, Last.Message.Contains("Replace", StringComparison.Ordinal));
    }

    [Fact]
    public void Outage_without_further_visitors_does_not_hide_the_next_one()
    {
        Evidence = Outcome.Unconfirmed;
        Run(60, Outage);
        Run(600);
        Run(600, Outage);

        Assert.Equal(["h1 CRITICAL: a is down", "h1 CRITICAL: a is down"], Sent);
    }

    [Fact]
    public void Sites_that_notice_late_join_the_alert_and_its_recovery()
    {
        var sites = Enumerable.Range(0, 150).Select(i => $"s{i}").ToArray();
        Run(60, Failing(sites[..8]));
        Run(120, Failing(sites));
        Run(60);

        Assert.Equal(["h1 CRITICAL: a is down", "h1 RESOLVED: a is down"], Sent);
        Assert.Contains("Sites: s0, s1, s2, s3, s4, s5 and 144 more", Last.Message);
    }

    [Fact]
    public void Outage_that_spreads_later_is_sent_once_more()
    {
        Run(3600, Outage);
        Run(3600, Failing("shop", "blog"));

        Assert.Equal(2, Sent.Count());
        Assert.Contains("Sites: shop, blog", Last.Message);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(0, 0)]
    public void Open_outage_is_repeated_but_no_warning(int hours, int reminders)
    {
        Cluster.Settings = new() { Reminder = TimeSpan.FromHours(hours) };
        Run(9000, Outage, Node);

        Assert.Equal(Enumerable.Repeat("h1 CRITICAL: still open: a is down", reminders), Sent.Skip(1));
    }

    [Fact]
    public void Minimum_level_bad_sends_only_outages_and_their_ends()
    {
        Cluster.Settings = new() { MinLevel = AlertLevel.Bad };
        AddNotice("h2", "h2 took over");
        Run(60, Node, Server);
        Run(60, Node, Outage);
        Run(60);

        Assert.Equal(["h1 CRITICAL: a is down", "h1 RESOLVED: a is down"], Sent);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("shop", false)]
    [InlineData("shop blog", true)]
    [InlineData("a", true)]
    [InlineData("a:80", true)]
    [InlineData("a:8", false)]
    public void Silence_holds_an_outage_back_until_it_ends_if_it_covers_all_of_it(string names, bool isHeld)
    {
        Table.Write(names.Split(' ').Select(name => Silences.CreateEntry(name, "h2", Table.Now, Table.Now + 600_000)));

        Run(590, Failing("shop", "blog"));
        Assert.Equal(isHeld, !Sent.Any());
        Run(60, Failing("shop", "blog"));
        Assert.Single(Sent);
    }

    [Fact]
    public void Incident_within_a_silence_sends_nothing()
    {
        Table.Write([Silences.CreateEntry(Silences.All, "h2", Table.Now, Table.Now + 600_000)]);
        AddNotice("h2", "h2 took over");

        Run(300, Outage);
        var rows = AlertCommands.ListRows([Outage], Table, Cluster.ListTargets(), Audience.Operator)
            .Select(row => $"{row.State} {row.Text}").ToList();
        Run(900);

        Assert.Equal(["silenced a is down", "silence all alerts"], rows);
        Assert.Empty(Sent);
    }
}
