using HaActors.Host.Alerts;
using HaActors.Host.Tests.Admin.Situations;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Tests.Alerts;

/// <summary>The shop fails twice, while staging is broken on the same server. Real monitors run in virtual time.</summary>
[Trait("Tier", "Full")]
public sealed class NeighbourTargetTests
{
    private const string Server = $"server {VirtualNode.First}", Shop = $"site shop.test on {Server}";

    [Fact]
    public async Task Outages_after_that_of_the_neighbour_each_page_and_resolve()
    {
        var (all, shop, messages) = await RunAsync(Failing("staging", 20, 1000), Failing("shop", 80, 50) with { Gap = 90 });

        Assert.Equal([$"opened {Shop}", $"resolved {Shop}", $"opened {Shop}", $"resolved {Shop}"], shop);
        Assert.Equal([$"opened {Server}", .. shop], all);
        Assert.DoesNotContain(messages, alert => alert.Message.Contains("staging"));
    }

    [Fact]
    public async Task Shared_incident_resolves_early_only_for_the_target_whose_site_has_left_it()
    {
        var (all, shop, _) = await RunAsync(Failing("staging", 20, 1000), Failing("shop", 20, 60) with { Gap = 90 });

        Assert.Equal([$"opened {Server}", $"resolved {Server}", $"opened {Shop}", $"resolved {Shop}"], shop);
        Assert.Equal([$"opened {Server}", $"opened {Shop}", $"resolved {Shop}"], all);
    }

    [Fact]
    public async Task Target_whose_site_has_left_gets_no_second_recovery()
    {
        var (all, _, messages) = await RunAsync(Failing("staging", 20, 200), Failing("shop", 20, 60));

        Assert.Equal([$"CRITICAL {Server}", $"RESOLVED {Server}"], messages.Select(alert => $"{alert.Label} {alert.Entries[0].Key}"));
        Assert.DoesNotContain("staging", messages[1].Message);
        Assert.Equal([$"opened {Server}", $"resolved {Server}"], all);
    }

    private static MonitoredSite Failing(string name, int start, int length) =>
        new($"{name}.test", 0, 500, FaultScope.Everywhere, start, length, 1000);

    /// <summary>Returns the logs of PagerDuty for all sites and for the shop, and the messages of a chat for the shop.</summary>
    private static async Task<(List<string> All, List<string> Shop, List<Alert> Messages)> RunAsync(params MonitoredSite[] sites)
    {
        await using PagerDutyStandIn all = new(), shop = new();
        List<Alert> messages = [];
        var onlyShop = new AlertFilter(AlertLevel.Bad, ["shop.test"]);
        var chat = new AlertTarget("chat", (alert, _) =>
        {
            messages.Add(alert);
            return Task.CompletedTask;
        });
        await Task.Run(() =>
        {
            var pair = new MonitoredPair(0, sites: [.. sites]);
            pair.Node.OtherTargets.AddRange(
                CreatePager("all", all), CreatePager("shop", shop) with { Filter = onlyShop }, chat with { Filter = onlyShop });
            pair.Run();
        });
        return (all.Log, shop.Log, messages);
    }

    // Each request completes before the next step of virtual time.
    private static AlertTarget CreatePager(string name, PagerDutyStandIn service)
    {
        var keys = new AlertTargetSettings(name) { PagerDutyKey = PagerDutyStandIn.Key, PagerDutyUrl = service.Url };
        var target = AlertChannels.ListTargets(new AlertSettings { Targets = [keys] }).Single();
        return target with { Send = (alert, _) => Task.FromResult(target.TrySendAsync(alert).Result) };
    }
}
