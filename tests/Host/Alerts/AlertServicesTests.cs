using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Host.Tests.Manual;
using HaActors.Host.Tests.Proxy;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Alerts;

/// <summary>Sends alerts to Google Chat, PagerDuty and Apprise.</summary>
public sealed partial class AlertServicesTests : AlertScenario, IAsyncLifetime
{
    private static readonly AlertEntry Entry = new("k", AlertState.Open, "h1", IsBad: true, "<users/all> ``` is down", "a.test");

    private readonly PagerDutyStandIn _pager = new();
    private readonly GoogleChatStandIn _chat = new();

    private string PagerKeys => $"pagerduty = {PagerDutyStandIn.Key}, pagerduty-url = \"{_pager.Url}\"";

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _pager.DisposeAsync();
        await _chat.DisposeAsync();
    }

    [Fact]
    public async Task Stand_ins_refuse_the_plain_webhook()
    {
        var body = new Alert(AlertEvent.Alert, "h1", default, [Entry]).ToJson();

        var chat = await Assert.ThrowsAnyAsync<IOException>(() => AlertWebClient.Default.SendAsync(new(_chat.Url), body, default));
        var pager = await Assert.ThrowsAnyAsync<IOException>(() => AlertWebClient.Default.SendAsync(new(_pager.Url), body, default));

        Assert.Contains("400: Invalid JSON payload", chat.Message);
        Assert.Contains("400: Invalid routing key", pager.Message);
    }

    [Fact]
    public async Task Google_chat_gets_the_largest_message_as_text_without_mentions()
    {
        var entries = Enumerable.Repeat(Entry with { Text = Entry.Text + new string('ü', 900) }, 500).ToList();
        var target = AlertChannels.ListTargets(Read($"webhook = \"{_chat.Url}\"").Alerts).Single();

        Assert.Null(await target.TrySendAsync(new Alert(AlertEvent.Alert, "h1", default, entries) { StillOpen = entries }));

        Assert.StartsWith("HaActors CRITICAL\n```\nCause: ‹users/all> ''' is down", Assert.Single(_chat.Texts));
    }

    [Fact]
    public async Task Test_command_reaches_each_named_target_and_leaves_no_incident()
    {
        var settings = Read($$"""targets { chat.webhook = "{{_chat.Url}}", pager { {{PagerKeys}}, min-level = bad } }""");

        var result = await AlertCommands.TestAsync(settings);

        Assert.Equal("webhook (chat): sent\npagerduty (pager): sent", result.Text);
        Assert.Single(_chat.Texts);
        Assert.Equal(["opened test", "resolved test"], _pager.Log);
    }

    [Fact]
    public async Task Rejected_integration_key_is_not_repeated()
    {
        var key = new string('7', 32);

        var result = await AlertCommands.TestAsync(Read($"pagerduty = \"{key}\", pagerduty-url = \"{_pager.Url}\""));

        Assert.EndsWith("status 400: Invalid routing key (hidden)", result.Text);
    }

    [Fact]
    public void Each_cause_opens_and_resolves_one_incident()
    {
        var wordy = Node with { Key = new string('k', 300), Cause = new string('x', 2000) };
        Cluster.Settings = Cluster.Settings with { Reminder = TimeSpan.FromMinutes(1) };
        UsePager("");

        Run(300, Outage, wordy);
        Assert.Equal(["critical", "warning"], _pager.Open.Values);
        Run(60, wordy);
        Assert.Equal(["warning"], _pager.Open.Values);
        Run(60);

        Assert.Empty(_pager.Open);
        Assert.Equal(4, _pager.Log.Count);
    }

    [Fact]
    public void Notice_resolves_although_the_first_attempt_ends_after_the_trigger()
    {
        UsePager("");
        _pager.Allowance = 1;
        AddNotice("h1", "failover");
        Run(60);
        Assert.Single(_pager.Open);

        _pager.Allowance = 120;
        Run(120);

        Assert.Equal(["opened notice h1", "resolved notice h1"], _pager.Log);
    }

    [Fact]
    public void Outage_that_returns_after_a_warning_pages_again()
    {
        UsePager("min-level = bad");

        Run(60, Server);
        Assert.Empty(_pager.Log);
        Run(60, Outage);
        Run(60, Server);
        Assert.Empty(_pager.Open);
        Run(60, Outage);

        Assert.Equal(["opened server a:80", "resolved server a:80", "opened server a:80"], _pager.Log);
    }

    [Fact]
    public void Warning_that_replaces_an_undelivered_recovery_resolves_the_incident()
    {
        UsePager($"min-level = bad\ntargets.chat {{ webhook = \"{_chat.Url}\", min-level = warning }}");
        Run(60, Outage);
        _pager.Allowance = 0;
        Run(60);
        Run(90, Server);
        Assert.Equal(AlertState.Open, Table.Read()[Server.Key].State);

        _pager.Allowance = 120;
        Run(120, Server);
        Assert.Empty(_pager.Open);
        Run(60, Outage);

        Assert.Equal(["opened server a:80", "resolved server a:80", "opened server a:80"], _pager.Log);
    }

    [Fact]
    public void More_causes_than_the_rate_limit_allows_all_arrive()
    {
        var causes = Enumerable.Range(0, 12).Select(i => Outage with { Key = $"server a:{i}" }).ToArray();
        UsePager("");

        for (var minute = 0; minute < 6; minute++)
        {
            _pager.Allowance = 5;
            Run(60, causes);
        }

        Assert.Equal(causes.Length, _pager.Open.Count);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Apprise_recipe_of_the_manual_delivers_and_reports_a_failure()
    {
        Needs.Program("apprise", "apprise");
        var status = 200;
        await using var service = new TestServer(context =>
        {
            context.Response.StatusCode = status;
            return Task.CompletedTask;
        });
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            folder.UnixFileMode |= UnixFileMode.OtherExecute;
            var file = Path.Combine(folder.FullName, "apprise.conf");
            await File.WriteAllTextAsync(file, $"json://{service.Endpoint}/\n");
            var manual = await File.ReadAllTextAsync(Path.Combine(ManualPages.Root, "docs", "operations", "alert-services.md"));
            var recipe = AppriseRecipe().Match(manual).Groups[1].Value.Replace("/etc/haactors/apprise.conf", file);
            var target = AlertChannels.ListTargets(TestConfig.ReadValid(TestConfig.Node + recipe).Services.Alerts).Single();
            var alert = new Alert(AlertEvent.Alert, "h1", default, [Entry with { Text = "$(id) \"a\" <b> is down" }]);

            Assert.Null(await target.TrySendAsync(alert));
            var json = JsonNode.Parse(Assert.Single(service.Requests).Body)!;
            Assert.Equal((alert.Title, alert.Message), ($"{json["title"]}", $"{json["message"]}".ReplaceLineEndings("\n")));
            status = 500;
            Assert.NotNull(await target.TrySendAsync(alert));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static NodeConfiguration Read(string keys) => TestConfig.ReadValid(TestConfig.Node + $"ha.alerts {{ {keys} }}").Services;

    // The nodes run in virtual time, so each request completes before their next step.
    private void UsePager(string keys)
    {
        var target = AlertChannels.ListTargets(Read($"{PagerKeys}\n{keys}").Alerts).Single(each => each.IsPerCause);
        Cluster.Targets[0] = target.Name;
        Cluster.Configured[target.Name] = target;
        Cluster.Accepts = (_, alert) => Task.Run(() => target.TrySendAsync(alert)).Result is null;
    }

    [GeneratedRegex(@"```hocon\n([^`]*/usr/bin/apprise[^`]*)```")]
    private static partial Regex AppriseRecipe();
}
