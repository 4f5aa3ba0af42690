using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Admin.Api;

namespace HaActors.Host.Tests.Admin.Api;

/// <summary>The token belongs to own.test, which shares the server 10.0.0.22 with other.test, and to the service db.</summary>
public sealed class LimitedTokenTests : IAsyncLifetime
{
    private const string Settings = """
        ha.sites {
          "own.test" { https = off, to = ["10.0.0.21:80", "10.0.0.22:80"], cache { } }
          "other.test" { https = off, to = ["10.0.0.22:80", "10.0.0.23:80", "127.0.0.1:8080"], cache { } }
          "*.own.test" { https = off, to = "10.0.0.25:80", cache { } }
          "guest.team.own.test" { https = off, to = "app.localhost:8090", cache { } }
        }
        ha.vips.web { id = 51, addresses = ["10.77.0.100/24"] }
        ha.frontends.db { bind = "*:5432", backend = db }
        ha.backends.db.servers.s1.address = "10.0.0.31:5432"
        ha.admin.http.tokens.admin { level = deploy, sites = ["own.test"], services = [db] }
        """;

    private readonly AdminNode _node = new();

    public async ValueTask InitializeAsync()
    {
        var result = await _node.ReloadAsync(Settings);
        Assert.True(result.Ok, result.Text);
        _node.Reloader.Active.Effective = _node.Reloader.Current.Services;
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Token_reads_the_state_and_has_only_the_commands_for_servers_names_the_cache_and_errors()
    {
        List<string> permitted = [];
        foreach (var operation in HaActors.Host.Admin.Management.Palettes.All.Select(command => new ApiOperation(command)))
        {
            var status = await _node.StatusAsync($"{operation.Method} {operation.Path}?unknown=1");
            if (operation.Command.Level == PbmLevel.User)
                Assert.Equal(400, status);
            else if (status != 403)
                permitted.Add($"{operation.Command}");
        }

        Assert.Equal(
            "cache purge, lb add-server, lb errors, lb remove-server, lb set-address, lb set-server, name add, name remove, name show, "
            + "server canary, server drain, server undrain",
            string.Join(", ", permitted.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task Token_changes_its_own_sites_and_services()
    {
        string[] requests =
        [
            """server/drain {"host":"10.0.0.21"}""",
            """server/undrain {"host":"10.0.0.22:80","own-sites":true}""",
            """lb/set-server {"backend":"own.test","server":"10.0.0.22","weight":0}""",
            """lb/set-server {"backend":"db","state":"drain"}""",
            """lb/add-server {"backend":"own.test","server":"new","address":"127.0.0.1:8081"}""",
            """cache/purge {"url":"http://OWN.test/news"}""",
        ];
        foreach (var request in requests)
            Assert.Equal((request, 200), (request, await _node.StatusAsync($"POST /v1/{request}")));

        Assert.All(_node.Commands.OfType<ServerMessages.DrainAddress>(), drain => Assert.Equal(2, drain.OnlyBackends!.Count));
        Assert.Equal("db", Assert.Single((await _node.JsonAsync("GET /v1/lb/errors")).EnumerateArray()).GetProperty("backend").GetString());
    }

    [Fact]
    public async Task Token_changes_nothing_else()
    {
        string[] requests =
        [
            """server/drain {"host":"10.0.0.23"}""",
            """server/drain {"host":"10.0.0.24","new":true,"own-sites":true}""",
            """server/undrain {"host":"10.0.0.22"}""",
            """server/canary {"host":["10.0.0.21","10.0.0.23"],"own-sites":true}""",
            """lb/set-server {"backend":"other.test","state":"maint"}""",
            """lb/set-server {"backend":"10.0.0.22","weight":0}""",
            """lb/remove-server {"backend":"other.test","server":"x"}""",
            """lb/add-server {"backend":"other.test","server":"new","address":"10.0.0.24:80"}""",
            """lb/add-server {"backend":"own.test","server":"new","address":"10.0.0.23:80"}""",
            """lb/add-server {"backend":"own.test","server":"new","address":"127.0.0.2:8080"}""",
            """lb/add-server {"backend":"own.test","server":"new","address":"other.test:80"}""",
            $$"""lb/set-address {"backend":"own.test","server":"10.0.0.21","address":"127.0.0.1:{{_node.HttpPort}}"}""",
            """cache/purge {"all":true}""",
            """cache/purge {"url":"/news"}""",
            """cache/purge {"site":"*.test"}""",
            """cache/purge {"prefix":"other.test/own.test"}""",
        ];
        foreach (var request in requests)
            Assert.Equal((request, 403), (request, await _node.StatusAsync($"POST /v1/{request}")));

        Assert.Equal(403, await _node.StatusAsync("GET /v1/lb/errors?site=other.test"));
        Assert.Empty(_node.Commands);
    }

    [Theory]
    [InlineData("10.0.0.24:80", 200)]
    [InlineData("10.0.0.24:8090", 200)]
    [InlineData("10.77.0.11:8081", 200)]
    [InlineData("127.0.0.1:80", 403)]
    [InlineData("10.77.0.11:5432", 403)]
    [InlineData("10.77.0.100:80", 403)]
    [InlineData("10.77.0.100:8080", 403)]
    [InlineData("127.0.0.1:8090", 403)]
    public async Task New_server_is_neither_a_frontend_nor_another_sites_server_under_another_address(string address, int status) =>
        Assert.Equal(
            status, await _node.StatusAsync($$"""POST /v1/lb/add-server {"backend":"db","server":"new","address":"{{address}}"}"""));

    [Theory]
    [InlineData("a.own.test", 200)]
    [InlineData("*.blog.own.test", 200)]
    [InlineData("*.own.test", 403)]
    [InlineData("*.team.own.test", 403)]
    public async Task Purge_below_a_wildcard_covers_no_other_site(string site, int status)
    {
        Assert.True((await _node.ReloadAsync($"{Settings}\nha.admin.http.tokens.admin.sites = [\"*.own.test\"]")).Ok);

        Assert.Equal(status, await _node.StatusAsync($$"""POST /v1/cache/purge {"site":"{{site}}"}"""));
    }

    [Fact]
    public async Task Drain_of_a_shared_server_names_the_other_site_and_the_flag()
    {
        using var response = await _node.SendAsync("""POST /v1/server/drain {"host":"10.0.0.22"}""");

        Assert.Matches("also serves other.test.*own-sites", await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("level = admin", "needs level = deploy")]
    [InlineData("sites = []", "at least one name")]
    public async Task Limit_that_would_not_apply_is_refused(string setting, string error) =>
        Assert.Contains(error, (await _node.ReloadAsync($"{Settings}\nha.admin.http.tokens.admin.{setting}")).Text);
}
