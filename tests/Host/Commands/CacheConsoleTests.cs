using System.Collections.Concurrent;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Net.Traffic;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Commands;

public sealed class CacheConsoleTests : IDisposable
{
    private const string Sites = """
        ha.site-defaults { https = off, cache { } }
        ha.sites { "a.example" { aliases = [b.example], to = "10.0.0.1:80" }, "*.users.example" { to = "10.0.0.1:80" } }
        """;

    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private readonly ActorSystem _system = ActorSystem.Create("cache-test");
    private readonly BlockingCollection<object> _received = [];

    public void Dispose()
    {
        _system.Terminate().Wait(TestTimeout);
        _received.Dispose();
    }

    [Theory]
    [InlineData("-url https://Shop.example:8443/a/../b?c=%41#top", "", "shop.example", "/a/../b?c=%41", false)]
    [InlineData("-url shop.example/", "", "shop.example", "/", false)]
    [InlineData("-url shop.example", "", "shop.example", "", false)]
    [InlineData("-url http://bücher.example?a", "", "xn--bcher-kva.example", "/?a", false)]
    [InlineData("-url /logo.png", "", "", "/logo.png", false)]
    [InlineData("-prefix shop.example/news/", "", "shop.example", "/news/", true)]
    [InlineData("-site https://shop.example/", "", "shop.example", "", false)]
    [InlineData("-site *.example", "", "*.example", "", false)]
    [InlineData("-backend app", "app", "", "", false)]
    [InlineData("-all yes", "", "", "", false)]
    public async Task Switch_selects_the_responses(string switches, string backend, string host, string target, bool isPrefix)
    {
        Assert.True((await PurgeAsync(switches)).Ok);

        Assert.Equal(
            new CachePurge { Backend = backend, Host = host, Target = target, IsPrefix = isPrefix },
            Assert.Single(Assert.IsType<CacheMessages.Purge>(Take()).Selections));
    }

    [Theory]
    [InlineData("-site a.example", "a.example b.example")]
    [InlineData("-url b.example/news", "a.example b.example")]
    [InlineData("-site x.users.example", "x.users.example")]
    public async Task Purge_of_a_site_includes_its_other_names(string switches, string hosts)
    {
        Assert.True((await PurgeAsync(switches, Sites)).Ok);

        Assert.Equal(hosts.Split(' '), Assert.IsType<CacheMessages.Purge>(Take()).Selections.Select(purge => purge.Host));
    }

    [Fact]
    public async Task Misspelled_host_is_rejected_if_only_sites_have_caches() =>
        Assert.Contains("no site has this name", (await PurgeAsync("-site a.exmaple", Sites)).Text);

    [Theory]
    [InlineData("", "exactly one")]
    [InlineData("-url /a -site a.example", "exactly one")]
    [InlineData("-all true", "must be yes or no")]
    [InlineData("-url ftp://a.example/", "must be a URL")]
    [InlineData("-url a..example/", "is not a host name")]
    [InlineData("-url a.example/news/*", "use -prefix a.example/news/")]
    [InlineData("-site a.example/news", "use -prefix")]
    [InlineData("-site /", "must be a host name")]
    [InlineData("-backend ap", "no such backend")]
    public async Task Invalid_selection_purges_nothing(string switches, string message)
    {
        var result = await PurgeAsync(switches);

        Assert.False(result.Ok);
        Assert.Contains(message, result.Text);
        Assert.Empty(_received);
    }

    [Fact]
    public async Task Purge_fails_if_no_backend_has_a_cache() =>
        Assert.Contains("no backend has a cache", (await PurgeAsync("-all yes", config: "")).Text);

    [Fact]
    public async Task Reply_names_unreached_nodes_and_the_event_omits_the_path()
    {
        var result = await PurgeAsync("-url a.example/reset?code=1");

        Assert.Equal<string>(["h3"], result.Unreached);
        Assert.IsType<CacheMessages.Purge>(Take());
        const string Text = "purged a URL of a.example";
        Assert.Equal(new EventMessages.CommandExecuted("cache", $"{Text}, by pbm", $"{Text}, by an operator"), Take());
    }

    private object? Take() => _received.TryTake(out var message, TestTimeout) ? message : null;

    private Task<CommandResult> PurgeAsync(string switches, string config = "ha.backends.app.cache { }")
    {
        var read = TestConfig.Text(TestConfig.Node + TestConfig.App + config);
        var reloader = new Reloader(ConfigSource.FromFile("node.conf"), read, () => TestConfig.Machine);
        var console = new NodeConsole(_system.ActorOf(Props.Create(() => new Guardian(_received))), TestTimeout, reloader);
        var pairs = switches.Split(' ', StringSplitOptions.RemoveEmptyEntries).Chunk(2).Select(pair => (pair[0], pair[1]));
        return Palettes.All.Single(command => $"{command}" == "cache purge")
            .RunAsync(new ManagedNode(console, _system), pairs, _ => { }, CancellationToken.None);
    }

    private sealed class Guardian : ReceiveActor
    {
        public Guardian(BlockingCollection<object> received) => ReceiveAny(message =>
        {
            received.Add(message);
            if (message is CacheMessages.Purge)
                Sender.Tell(new AdminMessages.ChangeResult(true, "done") { Unreached = ["h3"] });
        });
    }
}
