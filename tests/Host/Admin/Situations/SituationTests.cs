using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using static HaActors.Actors.Findings.StatusLevel;
using static HaActors.Host.Tests.Admin.Situations.VirtualApplication;
using static HaActors.Host.Tests.Admin.Situations.VirtualNode;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>What an operator sees and receives in each situation. The expected results are model-labelled.</summary>
public sealed class SituationTests
{
    private const string Silent = "", Paged = "CRITICAL RESOLVED", Warned = "WARNING RESOLVED";
    private const string Panels = "/api/1 /api/2 /api/3 /api/4 /api/5 /api/6";

    private static readonly Dictionary<string, Situation> Table = new()
    {
        ["frozen server, clients wait 15 s"] = new(Paged, node => Freeze(node, clientTimeout: 15)),
        ["frozen server, clients wait 3 s"] = new(Paged, node => Freeze(node, clientTimeout: 3)),
        ["frozen server, clients wait 60 s"] = new(Paged, node => Freeze(node, clientTimeout: 60)),
        ["pages hang, assets work"] = new(Paged, node => node
            .Respond(path => path == "/a.css" ? 200 : Hangs).Run(90, "/ /a.css").Was(Bad, 60).Respond(200).Run(1, "/")),
        ["every request gets 500"] = new(Paged, node => node
            .Respond(500).Run(39, "/").Was(Bad, 34).Sent("status 500")
            .Do(_ => Assert.Equal(EntryState.Down, node.Status.Entries[0].State)).Respond(200).Run(4, "/").Was(Good)),
        ["pages give 500, assets 200"] = new(Paged, node => node
            .Respond(path => path.Contains('.') ? 200 : 500).Run(120, "/ /a.css /b.js /c.png /d.png", 4).Was(Bad, 110).Respond(200)),
        ["redirect, then 500"] = new(Paged, node => node
            .Respond(path => path == "/" ? 302 : 500).Run(60, "/ /login").Was(Bad, 50).Respond(200)),
        ["quiet site gives 500, and is repaired without a visitor"] = new(Paged, node => node
            .Respond(500).Run(1, "/").Run(900).Was(Bad, 890).Respond(200).Run(7).Was(Good)),
        ["failing site is reloaded, and repaired without a visitor"] = new(Paged, node => node
            .Respond(500).Run(60, "/").Reload().Run(120).Was(Warning, 110).Sent("CRITICAL").Respond(200)),
        ["API fails beside the home page"] = new(Paged, node => node
            .Respond(Failing("/api")).Run(36, Panels).Sent("CRITICAL").Run(300).Was(Bad, 330)
            .Run(300).Was(Warning).Sent("CRITICAL").Respond(200).Run(1, Panels)),
        ["quiet API fails beside the home page"] = new(Paged, node => node
            .Respond(Failing("/api")).Run(300, "/api/1 /api/2", 60).Was(Bad, 170).Respond(200).Run(1, Panels)),
        ["the only API URL gives 500"] = new(Warned, node => node
            .Respond(Failing("/api")).Run(300, "/ /api/1").Was(Warning, 260).Respond(200).Run(20, "/ /api/1")),
        ["only the home page gives 500"] = new(Warned, node => node
            .Respond(path => path == "/" ? 500 : 200).Run(300, "/ /api/1").Do(NeverBad).Respond(200).Run(20, "/ /api/1")),
        ["server dies"] = new(Paged, node => node.Stop().Run(36, "/").Sent("CRITICAL: 10.0.0.21:80 down").Start()),
        ["server dies without visitors"] = new(Paged, node => node.Stop().Run(36).Sent("CRITICAL").Start()),
        ["dead server is drained"] = new(Paged, node => node
            .Stop().Run(60, "/").Do(_ => node.Admin = AdminState.Drain).Run(120, "/").Sent("CRITICAL")
            .Start().Do(_ => node.Admin = AdminState.Ready)),
        ["crash loop with returns of 10 s"] = new(Paged, node => node.Do(Restart(20, 10), 4).Sent("CRITICAL").Do(Restart(20, 10), 20)),
        ["crash loop with returns of 5 s"] = new(Paged, node => node.Do(Restart(20, 5), 4).Sent("CRITICAL").Do(Restart(20, 5), 20)),
        ["three deployments, and one that does not return"] = new(Paged, node => node
            .Do(Restart(7, 12), 3).Stop().Run(36, "/").Sent("CRITICAL: 10.0.0.21:80 down").Start()),
        ["one of two hosts loses power"] = new(Warned, node => node.Stop().Run(120, "/").Was(Warning, 110).Start(), Servers: 2),
        ["one of two servers is in a crash loop"] = new(Warned, node => node.Do(Restart(20, 10), 20), Servers: 2),
        ["one of two servers gives 500, visitors pause"] = new(Warned, LetSuspicionLapse, Servers: 2),
        ["healthy site"] = new(Silent, node => node.Run(120, "/ /a.css").Do(_ => Assert.Equal(0, node.App.ProbeCount))),
        ["502 for 3 s on a quiet site"] = new(Silent, node => node.Respond(502).Run(1, Panels).Run(2).Respond(200).Run(6).Was(Good)),
        ["502 for a moment that no probe sees"] = new(Silent, node => node.Respond(Failing("/api")).Run(1, Panels).Run(6).Was(Good)),
        ["one 502"] = new(Silent, node => node.Respond(502).Run(1, "/").Respond(200).Run(60).Do(NeverBad)),
        ["scanner gets 404"] = new(Silent, node => node.Respond(Missing("/x")).Run(300, "/x1 /x2 /x3 /x4").Was(Good, 300)),
        ["scanner gets 500"] = new(Warned, node => node.Respond(Failing("/x")).Run(300, "/ /x1 /x2 /x3 /x4").Do(NeverBad).Run(9, "/")),
        ["six bot POSTs get 500"] = new(Silent, node => node.Respond(Failing("/x")).Run(60, "/xmlrpc", 10).Run(400).Was(Good, 460)),
        ["one broken URL is polled"] = new(Warned, node => node
            .Respond(Failing("/feed")).Do(_ => node.Run(120, "/feed", 5).Run(1, "/"), 4).Do(NeverBad)),
        ["every page gives 404"] = new(Paged, node => node
            .Respond(404).Run(60, "/api/1").Was(Bad, 45).Sent("status 404").Reload().Run(60).Was(Warning).Respond(200)),
        ["404 on an API whose home page has never worked"] = new(Silent, node => node
            .Respond(404).Run(300, "/ /x").Was(Good, 300), Known: Panels),
        ["API without a home page gives only 404"] = new(Warned, node => node
            .Respond(404).Run(120, Panels).Was(Warning, 80).Sent("100% got status 404").Respond(200).Run(1, Panels), Known: Panels),
        ["one deleted URL is polled"] = new(Silent, node => node.Respond(404).Run(300, "/api/1").Was(Good, 300), Known: Panels),
        ["pages hang while a program polls a URL that works"] = new(Warned, node => node
            .Respond(path => path == "/up" ? 200 : Hangs).Run(120, "/api/1 /api/2 /up", 2).Was(Warning, 90).Respond(200).Run(60, Panels)),
        ["long poll that once responded at once is abandoned beside pages"] = new(Silent, node => node
            .Run(1, "/poll?a /poll?b").Respond(path => path.Contains('?') ? Hangs : 200).Run(300, "/ /poll?a /poll?b").Was(Good, 300)
            .Respond(200)),
        ["home page is removed while other pages work"] = new(Silent, node => node
            .Respond(path => path.StartsWith("/api", StringComparison.Ordinal) ? 200 : 404).Run(300, "/ /x /api/1").Was(Good, 300)),
        ["API is broken from the start"] = new("WARNING CRITICAL RESOLVED RESOLVED", node => node
            .Respond(path => path == "/" ? 404 : 500).Run(100, "/api/1 /api/2").Was(Bad, 30).Respond(200).Run(1, Panels), Known: ""),
        ["all requests fail for 20 s"] = new(Silent, node => node.Respond(Failing("/api")).Run(20, Panels).Respond(200).Run(5, Panels)),
        ["long polls are abandoned"] = new(Silent, node => node
            .Respond(path => path == "/poll" ? Hangs : 200).Run(300, "/poll").Was(Good, 300)),
        ["rate limit and allow list"] = new(Silent, node => node.Respond(429).Run(120, Panels).Was(Good, 120)),
        ["nightly restart"] = new(Silent, Restart(20, 1)),
        ["ten restarts whose requests are held"] = new(Silent, node => node.Do(Restart(8, 12), 10)),
        ["restart cuts event streams"] = new(Silent, node => node.Respond(502).Run(1, Panels).Respond(200).Do(Restart(6, 1))),
        ["three rolling deployments"] = new(Silent, node => node.Do(DeployInTurn, 3).Do(NeverBad), Servers: 2),
        ["scanner on a quiet API whose home page has never worked"] = new(Silent, node => node
            .Respond(path => path.StartsWith("/api", StringComparison.Ordinal) ? 200 : 500).Run(60).Run(1, "/ /x1 /x2 /x3").Run(400)
            .Was(Good, 400), Known: Panels),
        ["scanner on a site of images without a home page"] = new(Warned, node => node
            .Respond(path => path == "/a.png" ? 200 : 500).Run(120, "/x1 /x2 /a.png", 5).Do(NeverBad).Run(1, "/a.png"), Known: "/a.png"),
    };

    public static TheoryData<string> Names => [.. Table.Keys];

    // Outside the test's synchronization context, a probe ends in the second in which the clock passes its timeout.
    [Theory]
    [MemberData(nameof(Names))]
    public Task Situation_gets_the_right_status_and_messages(string name) => Task.Run(() =>
    {
        var situation = Table[name];
        var node = new VirtualNode(situation.Servers).Run(6, situation.Known);

        node.Do(situation.Play).Run(90).Was(Good);

        Assert.Equal(situation.Messages, string.Join(' ', node.Messages.Select(message => message.Label)));
        Assert.InRange(node.App.ProbeCount, 0, node.App.Now / 5);
    });

    [Theory]
    [InlineData("every request gets 500", "outage", 39)]
    [InlineData("frozen server, clients wait 15 s", "outage", 177)]
    [InlineData("failing site is reloaded, and repaired without a visitor", "outage", 180)]
    [InlineData("dead server is drained", "outage", 180)]
    [InlineData("nightly restart", "outage", 20)]
    [InlineData("crash loop with returns of 10 s", "outage outage outage", 690)]
    [InlineData("one of two hosts loses power", "warning", 120)]
    [InlineData("ten restarts whose requests are held", "", 0)]
    [InlineData("three rolling deployments", "", 0)]
    public Task Situation_is_on_record_with_its_duration(string name, string kinds, int seconds) => Task.Run(() =>
    {
        var situation = Table[name];

        var incidents = new VirtualNode(situation.Servers).Run(6, situation.Known).Do(situation.Play).Run(90).Incidents;

        Assert.Equal(kinds, string.Join(' ', incidents.Select(row => row.Kind)));
        Assert.InRange(incidents.Sum(row => row.Seconds), seconds - 7, seconds + 7);
        Assert.All(incidents, row => Assert.Equal((Site, true), (row.Affected, row.End.Length > 0)));
    });

    private static Func<string, int> Failing(string prefix) => path => path.StartsWith(prefix, StringComparison.Ordinal) ? 500 : 200;

    private static Func<string, int> Missing(string prefix) => path => path.StartsWith(prefix, StringComparison.Ordinal) ? 404 : 200;

    private static Action<VirtualNode> Restart(int down, int up) => node => node.Stop().Run(down, "/").Start().Run(up, "/");

    private static void NeverBad(VirtualNode node) => Assert.DoesNotContain(Bad, node.Levels);

    private static void DeployInTurn(VirtualNode node) => node.Do(Restart(20, 5)).Stop(Second).Run(20, "/").Start(Second).Run(30, "/");

    private static void Freeze(VirtualNode node, int clientTimeout)
    {
        node.App.ClientTimeout = clientTimeout;
        node.Respond(Hangs).Run(57, "/").Sent("no answer").Run(120, "/").Was(Bad, 150).Respond(200);
    }

    private static void LetSuspicionLapse(VirtualNode node)
    {
        node.App.BrokenServer = First;
        node.Suspicion = ServerFault.Errors;
        node.Run(60, "/");
        node.Suspicion = null;
        node.Run(300).Was(Warning, 350).Sent("WARNING");
        node.App.BrokenServer = null;
    }

    /// <param name="Messages">The labels of all messages.</param>
    /// <param name="Known">The paths that have worked before.</param>
    private sealed record Situation(string Messages, Action<VirtualNode> Play, int Servers = 1, string Known = $"/ {Panels}");
}
