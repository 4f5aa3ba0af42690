using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Admin.Web.Live;
using HaActors.Host.Tests.Commands;
using HaActors.Net.Health;

namespace HaActors.Host.Tests.Admin.Web.Live;

public sealed class LiveCauseTests
{
    private static readonly ServerView Working = Views.Server("s", "a:80");

    [Fact]
    public void Monitored_site_has_its_own_result_and_start_beside_a_neighbour_that_failed_earlier()
    {
        var causes = Evaluate(
            [Monitored("staging", "status 500", hour: 1), Monitored("shop", "status 502", hour: 5), Site("blog", Working)]);

        Assert.Equal(
            ["staging: status 500 for the monitor, 01:00", "shop: status 502 for the monitor, 05:00"], causes.Select(Summarize));
    }

    [Fact]
    public void Site_whose_requests_fail_has_its_own_start()
    {
        var causes = Evaluate(
            [Site("staging", Working), Site("shop", Working)],
            new RequestFailure("h1", "staging", RequestVerdict.Failing, At(1)),
            new RequestFailure("h1", "shop", RequestVerdict.Failing, At(5)));

        Assert.Equal(["staging: requests to a:80 fail, 01:00", "shop: requests to a:80 fail, 05:00"], causes.Select(Summarize));
    }

    [Fact]
    public void Site_is_degraded_since_its_first_dead_server_and_down_since_its_last()
    {
        var causes = Evaluate([Site("shop", Dead("b:80", 1), Dead("c:80", 5)), Site("blog", Working, Dead("b:80", 1), Dead("c:80", 5))]);

        Assert.Equal(["shop: b:80 down, c:80 down, 05:00", "blog: b:80 down, c:80 down, 01:00"], causes.Select(Summarize));
    }

    private static string Summarize(LiveCause cause) => $"{cause.Name}: {cause.Reason}, {cause.Since[11..16]}";

    private static DateTimeOffset At(int hour) => DateTimeOffset.UnixEpoch.AddYears(56).AddHours(hour);

    private static ServerView Dead(string address, int hour) =>
        Views.Server(address, address, HealthState.Down) with { FailedChecks = [new("h1", "refused", At(hour))] };

    private static EntryView Site(string name, params ServerView[] servers)
    {
        var isServed = servers.Contains(Working);
        var backend = new BackendView(name, name, [.. servers]) { Site = name, Entries = [name], ServesClients = isServed };
        return new EntryView(name, isServed ? EntryState.Up : EntryState.Down, [backend], []);
    }

    private static EntryView Monitored(string name, string result, int hour)
    {
        var failure = new MonitorFailure(name, "h1", result, At(hour).ToUnixTimeMilliseconds()) { HasClients = true };
        var monitor = new MonitorView($"http://{name}/", name, result, 10, [failure]) { Name = name };
        return Site(name, Working) with { State = EntryState.Down, Monitor = monitor, Monitors = [monitor] };
    }

    private static IEnumerable<LiveCause> Evaluate(EntryView[] entries, params RequestFailure[] requests)
    {
        var service = new StatusMessages.ServiceReport([], [])
        {
            Node = "h1",
            Entries = [.. entries],
            Backends = [.. entries.SelectMany(entry => entry.Backends)],
            Requests = [.. requests],
        };
        return LiveCause.From(StatusReport.Evaluate(new(service)));
    }
}
