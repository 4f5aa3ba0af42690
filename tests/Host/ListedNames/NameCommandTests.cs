using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Tests.Admin.Api;
using HaActors.Net.Model;

namespace HaActors.Host.Tests.ListedNames;

/// <summary>The token is limited to app.com.</summary>
public sealed class NameCommandTests : NameTest, IAsyncLifetime
{
    private readonly AdminNode _api = new();

    public async ValueTask InitializeAsync()
    {
        var result = await _api.ReloadAsync("""
            ha.site-defaults { https = off }
            ha.sites {
              "app.com" { to = "10.0.0.21:80", cache { }, listed-names = [] }
              "other.com" { to = "10.0.0.22:80", cache { }, listed-names = [] }
              "*.team.org" { respond = 200 }
            }
            ha.admin.http.tokens.admin { level = deploy, sites = ["app.com"] }
            """);
        Assert.True(result.Ok, result.Text);
        _api.Reloader.Active.Effective = _api.Reloader.Current.Services;
        _api.Reloader.ListedNames = Node.Service;
        Add("mine.org");
        Node.Table.Write("other.com", ["theirs.org"], isRemoved: false, ListedName.Command);
    }

    public async ValueTask DisposeAsync()
    {
        await _api.DisposeAsync();
        Dispose();
    }

    [Fact]
    public async Task Token_adds_removes_shows_and_purges_the_names_of_its_site()
    {
        var added = await _api.JsonAsync("""POST /v1/name/add {"site":"app.com","name":["Shop.ORG.","bücher.org"]}""");
        var repeated = await _api.JsonAsync("""POST /v1/name/add {"site":"app.com","name":"mine.org"}""");
        await _api.JsonAsync("""POST /v1/name/remove {"site":"app.com","name":["mine.org","theirs.org"]}""");

        Assert.Equal((true, false), (added.GetProperty("changed").GetBoolean(), repeated.GetProperty("changed").GetBoolean()));
        Assert.Equal(
            ["False shop.org xn--bcher-kva.org", "False mine.org", "True mine.org"],
            _api.Commands.OfType<NameMessages.ChangeNames>().Select(each => $"{each.IsRemoval} {string.Join(' ', each.Names)}"));
        Assert.Equal("mine.org", Assert.Single((await _api.JsonAsync("GET /v1/name")).EnumerateArray()).GetProperty("name").GetString());
        Assert.Equal(200, await _api.StatusAsync("""POST /v1/cache/purge {"url":"http://mine.org/a"}"""));
    }

    [Theory]
    [InlineData("""POST /v1/name/add {"site":"other.com","name":"a.org"}""", 403)]
    [InlineData("""POST /v1/name/remove {"site":"other.com","name":"theirs.org"}""", 403)]
    [InlineData("""POST /v1/name/accept {"site":"app.com"}""", 403)]
    [InlineData("""POST /v1/cache/purge {"url":"http://theirs.org/a"}""", 403)]
    [InlineData("GET /v1/name?site=other.com", 403)]
    [InlineData("GET /v1/name?name=theirs.org", 422)]
    [InlineData("""POST /v1/name/add {"site":"app.com","name":["a.org","theirs.org"]}""", 422)]
    [InlineData("""POST /v1/name/add {"site":"app.com","name":"other.com"}""", 422)]
    [InlineData("""POST /v1/name/add {"site":"app.com","name":"a.b.team.org"}""", 422)]
    [InlineData("""POST /v1/name/add {"site":"app.com","name":"*.a.org"}""", 422)]
    [InlineData("""POST /v1/name/add {"site":"app.com","name":"10.77.0.100"}""", 422)]
    [InlineData("""POST /v1/name/add {"site":"app.com","name":"localhost"}""", 422)]
    public async Task Token_takes_no_name_of_others_and_no_invalid_one(string request, int status)
    {
        Assert.Equal(status, await _api.StatusAsync(request));
        Assert.Empty(_api.Commands);
    }

    [Fact]
    public async Task Full_site_refuses_another_name()
    {
        Add(Domains(NameListSettings.MaxNames - 1));

        Assert.Equal(422, await _api.StatusAsync("""POST /v1/name/add {"site":"app.com","name":"a.org"}"""));
        Assert.Equal(200, await _api.StatusAsync("""POST /v1/name/add {"site":"app.com","name":"mine.org"}"""));
    }
}
