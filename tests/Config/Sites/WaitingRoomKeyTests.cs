using System.Text;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class WaitingRoomKeyTests : IDisposable
{
    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("", "", 0)]
    [InlineData("maxconn = 4", "", 4)]
    [InlineData("", "ha.site-defaults.maxconn = 5", 5)]
    [InlineData("", "ha.server-defaults.maxconn = 6", 6)]
    [InlineData("maxconn = 0", "ha.server-defaults.maxconn = 6", 0)]
    [InlineData("maxconn = 4, backend.server-defaults.weight = 7", "", 4)]
    public void Maxconn_applies_to_the_servers(string keys, string more, int expected) =>
        Assert.Equal(expected, Assert.Single(Assert.Single(Read(keys, more)).Servers).MaxConnections);

    [Fact]
    public void Path_with_a_room_shares_the_slots_and_the_pass_of_its_site()
    {
        var backends = Read("maxconn = 4, paths { \"/wiki\".waiting-room = on, \"/chat\".maxconn = 0 }").ToDictionary(each => each.Title!);
        var site = backends["a.test"];

        Assert.Null(site.Http.Route!.WaitingRoom);
        Assert.NotNull(backends["a.test/wiki"].Http.Route!.WaitingRoom);
        Assert.Equal(site.Name, backends["a.test/wiki"].Http.Route!.SlotsOf);
        Assert.Null(backends["a.test/chat"].Http.Route!.SlotsOf);
        Assert.All(backends.Values, backend => Assert.Equal("a.test", backend.Http.Route!.PassScope));
    }

    [Fact]
    public void Paths_without_servers_ignore_the_inherited_keys()
    {
        var backends = Read("maxconn = 4, waiting-room = on, paths.\"/old\".respond = 410");
        Assert.Equal("a.test", Assert.Single(backends, backend => backend.Http.Route!.WaitingRoom is not null).Title);
    }

    [Fact]
    public void Own_page_is_converted_to_UTF8()
    {
        var file = _files.Write("waiting.html", "");
        File.WriteAllText(file, "<p>Bientôt", Encoding.Unicode);
        var backend = Assert.Single(Read($"maxconn = 4, waiting-room = on, waiting-room-page = \"{file}\""));
        Assert.Equal("<p>Bientôt", Encoding.UTF8.GetString(backend.Http.Route!.WaitingRoom!.Page.AsSpan()));
    }

    [Theory]
    [InlineData("\"cookie(sessionid)\"", 1)]
    [InlineData("[\"hdr-sub(cookie) wordpress_logged_in_\", \"src 10.0.0.0/8\"]", 2)]
    public void Paths_inherit_the_conditions_that_admit(string value, int count)
    {
        var backends = Read($"maxconn = 4, waiting-room-admit = {value}, paths.\"/wiki\".waiting-room = on");
        var room = Assert.Single(backends.Select(backend => backend.Http.Route!.WaitingRoom).OfType<WaitingRoomSettings>());
        Assert.Equal(count, room.Admitted!.Leaves.Count());
    }

    [Theory]
    [InlineData("maxconn = 4, waiting-room-admit = \"cookie(a)\"", "waiting-room-admit", "needs waiting-room = on")]
    [InlineData("maxconn = 4, waiting-room = on, waiting-room-admit = \"coookie(a)\"", "waiting-room-admit", "did you mean cookie")]
    [InlineData("maxconn = 4, waiting-room = on, waiting-room-admit = \"{ cookie(a) }\"", "waiting-room-admit", "without braces")]
    [InlineData("maxconn = 4, waiting-room = on, waiting-room-admit = stopping", "waiting-room-admit", "must test the request")]
    [InlineData("waiting-room = on", "waiting-room", "needs maxconn for all servers of a.test")]
    [InlineData("maxconn = 4, waiting-room = on, paths.\"/chat\".maxconn = 0", "waiting-room", "all servers of a.test/chat")]
    [InlineData("maxconn = -1", "maxconn", "0-1000000")]
    [InlineData("paths.\"/x\" { respond = 410, waiting-room = on }", "waiting-room", "needs the key")]
    [InlineData("maxconn = 4, waiting-room-page = \"@\"", "waiting-room-page", "needs waiting-room = on")]
    [InlineData("maxconn = 4, waiting-room = on, waiting-room-page = \"@\"", "waiting-room-page", "must be an HTML page")]
    [InlineData("maxconn = 4, waiting-room = on, waiting-room-page = \"@.missing\"", "waiting-room-page", "must be a readable file")]
    public void Key_that_cannot_apply_is_refused(string keys, string key, string rule)
    {
        var file = _files.Write("response", "HTTP/1.1 503 Busy\r\n\r\n");
        var error = $"{TestConfig.ReadSingleError(Format(keys.Replace("@", file), ""))}";
        Assert.Contains($".{key}", error);
        Assert.Contains(rule, error);
    }

    private static string Format(string keys, string more) => $"ha.sites.\"a.test\" {{ to = \"10.0.0.21:80\"\n{keys} }}\n{more}";

    private static List<BackendSettings> Read(string keys, string more = "") =>
        [.. TestConfig.ReadValid(Format(keys, more)).Services.Backends.Where(backend => backend.Site is not null)];
}
