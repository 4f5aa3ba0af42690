using System.Text.Json;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Commands;
using HaActors.Net.Model;
using HaActors.PbmProtocol.Terminal;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin;

public sealed class DetailConsoleTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("detail-test");
    private readonly NodeConsole _console;

    public DetailConsoleTests()
    {
        var read = TestConfig.Text(TestConfig.Node + """
            ha.sites { "shop.test" { aliases = [www.shop.test], to = ["a:80", "b:80"] }, "blog.test" { to = ["a:80", "a:81"] } }
            """);
        var reloader = new Reloader(ConfigSource.FromFile("node.conf"), read, () => TestConfig.Machine);
        var guardian = _system.ActorOf(Props.Create(() => new Guardian(reloader.Current.Services)));
        _console = new NodeConsole(guardian, TimeSpan.FromSeconds(20), reloader);
    }

    public void Dispose() => _system.Dispose();

    [Theory]
    [InlineData("", "blog.test shop.test")]
    [InlineData("WWW.shop.test", "shop.test")]
    public async Task Name_or_alias_selects_a_site(string name, string expected) =>
        Assert.Equal(expected, ReadColumn(await _console.ShowAsync("site", "json", name), "site"));

    [Theory]
    [InlineData("", "a:80 a:81 b:80")]
    [InlineData("a", "a:80 a:81")]
    [InlineData("a:81", "a:81")]
    [InlineData("www.shop.test", "a:80 b:80")]
    public async Task Address_or_host_selects_servers(string address, string expected) =>
        Assert.Equal(expected, ReadColumn(await _console.ShowAsync("server", "json", address), "address"));

    [Fact]
    public async Task Text_lists_only_the_related_servers()
    {
        Assert.Matches(@"\n\nbackend .*\nshop.test +a:80 .*\n.*b:80 .*$", (await _console.ShowAsync("site", "table", "shop.test")).Text);
        Assert.Matches(@"\n\nbackend .*\nblog.test +a:81 .*$", (await _console.ShowAsync("server", "table", "a:81")).Text);
    }

    [Fact]
    public async Task Details_fit_a_narrow_terminal()
    {
        var text = TableLayout.Fit((await _console.ShowAsync("site", "table", "shop.test")).Table!, new Screen(40, 24, false), default);

        Assert.Matches(@"(?s)^site +shop.test\n.*\nserver +shop.test a:80:.*\nserver +shop.test b:80:", text);
        Assert.All(text.Split('\n'), line => Assert.InRange(line.Length, 1, 40));
    }

    [Fact]
    public async Task Site_filters_the_table_of_servers()
    {
        Assert.Equal("a:80 a:81", ReadColumn(await _console.ShowAsync("lb", "json", "blog.test"), "address"));
        Assert.Equal("a:80 a:80 a:81 b:80", ReadColumn(await _console.ShowAsync("lb", "json", ""), "address"));
        Assert.Equal(new(false, "x: no such site, service, frontend or backend"), await _console.ShowAsync("health", "table", "x"));
    }

    [Fact]
    public async Task Unknown_name_fails_with_advice()
    {
        Assert.Equal(new(false, "shp.test: no such site; did you mean shop.test?"), await _console.ShowAsync("site", "json", "shp.test"));
        Assert.Equal(new(false, "db: no such server; haactors server show lists them"), await _console.ShowAsync("server", "table", "db"));
    }

    private static string ReadColumn(CommandResult result, string key) =>
        string.Join(' ', JsonElement.Parse(result.Text).EnumerateArray().Select(row => $"{row.GetProperty(key)}").Order());

    private sealed class Guardian : ReceiveActor
    {
        public Guardian(NodeConfiguration settings)
        {
            var backends = from backend in settings.Backends
                           let servers = backend.Servers.Select(server => Views.Server(server.Name, server.Address))
                           select new BackendView(backend.Name, backend.Title, [.. servers]);
            var sites = settings.Sites.Select(site => new EntryView(site.Name, EntryState.Up, [], []));
            var rows = from backend in backends
                       from server in backend.Servers
                       select new AdminMessages.ServerRow(backend.Name, server.Name, server.Address, "up", "ready", "", 1, 0, 0);
            Receive<StatusMessages.GetService>(_ => Sender.Tell(Views.Of([.. backends]) with { Entries = [.. sites] }));
            Receive<AdminMessages.GetServers>(_ => Sender.Tell(new AdminMessages.ServerTable([.. rows])));
            Receive<AdminMessages.GetTraffic>(_ => Sender.Tell(new AdminMessages.TrafficTable([])));
            Receive<IncidentMessages.GetHistory>(_ => Sender.Tell(new IncidentMessages.History([], 0)));
            Receive<AdminMessages.GetCertificates>(_ => Sender.Tell(new AdminMessages.CertificateTable([])));
        }
    }
}
