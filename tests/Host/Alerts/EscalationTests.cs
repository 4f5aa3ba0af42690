using HaActors.Actors.Findings;
using HaActors.Host.Alerts;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Tests.Alerts;

/// <summary>A responder acknowledges each incident of PagerDuty at once. <c>HA_ALERT_SEEDS</c> sets the number of generated runs.</summary>
public sealed class EscalationTests : AlertScenario, IAsyncLifetime
{
    private const string Opened = "opened server a:80", Resolved = "resolved server a:80";

    private readonly PagerDutyStandIn _pager = new();

    public EscalationTests() => UsePager(AlertLevel.Warning);

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.TryParse(Environment.GetEnvironmentVariable("HA_ALERT_SEEDS"), out var count) ? count : 6)];

    private int CriticalPages => _pager.Pages.Count(severity => severity == "critical");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _pager.DisposeAsync();

    [Fact]
    public void Outage_replaces_the_incident_of_its_warning_once()
    {
        Cluster.Settings = Cluster.Settings with { Reminder = TimeSpan.FromMinutes(1) };

        RunAcknowledging(60, Server);
        RunAcknowledging(300, Outage);
        RunAcknowledging(60);

        Assert.Equal(["warning", "critical"], _pager.Pages);
        Assert.Equal([Opened, Resolved, Opened, Resolved], _pager.Log);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("h1")]
    public void Trigger_that_its_resolution_has_overtaken_is_sent_once_more(string? stopped)
    {
        RunAcknowledging(60, Server);
        _pager.Requests.Clear();
        RunAcknowledging(45, Outage);
        _pager.Open.Clear();
        _pager.Acknowledged.Clear();
        if (stopped is not null)
            Cluster.Stop(stopped);

        RunAcknowledging(42, Outage);
        Assert.Empty(_pager.Open);
        RunAcknowledging(600, Outage);

        Assert.Equal(["resolve", "trigger", "trigger"], _pager.Requests);
        Assert.Equal("critical", Assert.Single(_pager.Open).Value);
    }

    [Fact]
    public void Trigger_is_not_repeated_once_the_outage_has_gone()
    {
        RunAcknowledging(60, Server);
        _pager.Requests.Clear();

        RunAcknowledging(75, Outage);
        RunAcknowledging(120);

        Assert.Equal(["resolve", "trigger", "resolve"], _pager.Requests);
    }

    [Theory]
    [InlineData(570, 1)]
    [InlineData(630, 2)]
    public void Outage_that_returns_pages_again_only_after_ten_minutes(int secondsAsWarning, int pages)
    {
        RunAcknowledging(60, Outage);
        RunAcknowledging(secondsAsWarning, Server);
        RunAcknowledging(60, Outage);

        Assert.Equal(pages, CriticalPages);
    }

    [Fact]
    public void Outage_pages_although_the_attempt_ends_after_the_resolution()
    {
        RunAcknowledging(60, Server);
        _pager.Allowance = 1;
        RunAcknowledging(60, Outage);
        Assert.Empty(_pager.Open);

        _pager.Allowance = 120;
        RunAcknowledging(90, Outage);

        Assert.Equal(["warning", "critical"], _pager.Pages);
    }

    [Fact]
    public void Failing_resolution_holds_back_no_trigger_and_is_repeated()
    {
        Cluster.Stop("h2");
        RunAcknowledging(60, Server);
        _pager.FailsResolutions = true;
        _pager.Requests.Clear();
        RunAcknowledging(60, Outage);
        Assert.Equal(["resolve", "trigger"], _pager.Requests.Take(2));

        _pager.FailsResolutions = false;
        RunAcknowledging(120, Outage);

        Assert.Equal(["warning", "critical"], _pager.Pages);
        Assert.Equal([Opened, Resolved, Opened], _pager.Log);
    }

    [Fact]
    public void Repeated_trigger_does_not_resolve_the_outage_that_has_arrived()
    {
        Cluster.Stop("h2");
        RunAcknowledging(60, Server);
        _pager.LosesTriggerResponses = true;

        RunAcknowledging(180, Outage);

        Assert.True(_pager.Requests.Count(action => action == "trigger") > 2);
        Assert.Equal([Opened, Resolved, Opened], _pager.Log);
    }

    [Fact]
    public void Pager_that_is_added_while_an_outage_has_eased_is_paged_by_its_return()
    {
        Cluster.Targets[0] = "webhook";
        Run(60, Outage);
        Run(60, Server);
        UsePager(AlertLevel.Warning);
        RunAcknowledging(60, Server);
        RunAcknowledging(60, Outage);

        Assert.Equal(["warning", "critical"], _pager.Pages);
    }

    [Fact]
    public void Pager_for_outages_gets_one_event_for_each_change()
    {
        UsePager(AlertLevel.Bad);
        Cluster.AddTarget("chat", AlertFilter.All);

        foreach (var cause in new[] { Server, Outage, Server, Outage })
            RunAcknowledging(660, cause);

        Assert.Equal(["trigger", "resolve", "trigger"], _pager.Requests);
    }

    [Fact]
    public void Rate_limit_is_retried_at_most_twice_a_minute()
    {
        Cluster.Stop("h2");
        _pager.Allowance = 0;

        Run(90, Outage);

        Assert.Equal(2, _pager.Requests.Count);
    }

    [Fact]
    public void Rejected_event_stays_a_problem_and_waits_for_new_settings_without_delaying_others()
    {
        Cluster.Stop("h2");
        _pager.RejectsKey = key => key == Node.Key;
        Run(60, Node);
        Run(60, Node, Outage);
        Assert.Equal([Opened], _pager.Log);
        Assert.Equal(2, _pager.Requests.Count);
        Assert.Contains("status 400", Assert.Single(Cluster.Running["h1"].Problems.Current).Text);

        _pager.RejectsKey = _ => false;
        Cluster.Settings = Cluster.Settings with { Ping = "changed" };
        Run(9, Node, Outage);

        Assert.Equal(2, _pager.Open.Count);
        Assert.Empty(Cluster.Running["h1"].Problems.Current);
    }

    /// <summary>A cause changes its level at random, while nodes restart and PagerDuty refuses events for whole phases.</summary>
    [Theory]
    [Trait("Tier", "Full")]
    [MemberData(nameof(Seeds))]
    public void Every_new_outage_pages_and_none_that_has_only_paused(int seed)
    {
        var random = new Random(seed);
        Cluster.Settings = Cluster.Settings with { Reminder = TimeSpan.FromMinutes(4) };
        Finding[][] levels = [[], [Server], [Outage]];
        var level = 0;

        // Whether the responder has been paged for the present trouble; null if refused events leave that open.
        bool? isPaged = false;
        for (var phase = 0; phase < 30; phase++)
        {
            level = (level + random.Next(1, 3)) % 3;
            var seconds = random.GetItems([180, 420, 780], 1)[0];
            var isReachable = random.Next(5) > 0;
            _pager.Allowance = isReachable ? int.MaxValue : 0;
            if (random.Next(4) == 0)
                Restart(random.Next(2) == 0 ? "h1" : "h2");
            var before = CriticalPages;

            RunAcknowledging(seconds, levels[level]);

            if (level == 2 && isReachable && isPaged is not null)
                Assert.True(CriticalPages - before == (isPaged.Value ? 0 : 1), $"phase {phase}: {CriticalPages - before} pages");

            // The recovery of a warning that keeps returning waits for ten minutes.
            if (level == 0 && isReachable && seconds > 600)
                Assert.Empty(_pager.Open);
            isPaged = (level, isReachable) switch
            {
                (2, true) => true,
                _ when _pager.Open.Count == 0 => false,
                (1, _) when seconds > 600 => false,
                _ when CriticalPages > before => true,
                (1, _) => isPaged,
                _ => isPaged == false ? false : null,
            };
        }
    }

    private void Restart(string node)
    {
        Cluster.Stop(node);
        Cluster.Start(node);
    }

    private void RunAcknowledging(int seconds, params Finding[] causes)
    {
        for (; seconds > 0; seconds -= AlertCluster.StepSeconds)
        {
            Run(AlertCluster.StepSeconds, causes);
            _pager.AcknowledgeAll();
        }
    }

    // The nodes run in virtual time, so each request completes before their next step. Its exception reaches the outbox.
    private void UsePager(AlertLevel level)
    {
        var keys = new AlertTargetSettings("") { PagerDutyKey = PagerDutyStandIn.Key, PagerDutyUrl = _pager.Url, MinLevel = level };
        var target = AlertChannels.ListTargets(new AlertSettings { Targets = [keys] }).Single();
        Cluster.Targets[0] = target.Name;
        Cluster.Configured[target.Name] = target;
        Cluster.Accepts = (name, alert) =>
        {
            if (name == target.Name)
                Task.Run(() => target.Send(alert, default)).GetAwaiter().GetResult();
            return true;
        };
    }
}
