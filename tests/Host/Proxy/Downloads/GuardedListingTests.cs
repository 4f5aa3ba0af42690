namespace HaActors.Host.Tests.Proxy.Downloads;

/// <summary>A listing follows the rules for its own client.</summary>
public sealed class GuardedListingTests : DownloadTest
{
    private const string Listed = "root = \"@DIR/www\", listing = on\n", Partner = "X-Token: partner";

    [Fact]
    public async Task Clients_of_a_large_folder_get_their_own_private_pages_at_the_same_time()
    {
        Create([.. Enumerable.Range(1, 450).Select(number => $"{number}.{(number % 3 == 0 ? "iso" : "txt")}")]);
        Start(Listed + "rules = [\"deny if { path-end .iso } !{ hdr(X-Token) partner }\"]");

        var pages = await Task.WhenAll(Enumerable.Range(0, 6).Select(number => GetAsync("a.test/", number % 2 == 0 ? Partner : "")));

        Assert.Equal([450, 300, 450, 300, 450, 300], pages.Select(page => page.Body.Split("<a href").Length - 1));
        Assert.DoesNotContain(".iso", pages[1].Body);
        Assert.All(pages, page => Assert.Equal("private", page["Cache-Control"]));
    }

    [Theory]
    [InlineData("")]
    [InlineData("rules = [\"deny if { hdr-sub(User-Agent) bot }\"]")]
    [InlineData("paths.\"/b.iso\".password-file = \"@USERS\"")]
    [InlineData("paths.\"/other/x\".allow = [192.0.2.1]")]
    public async Task Page_that_is_equal_for_all_clients_is_not_private(string keys)
    {
        Create("a.txt", "b.iso");
        Start(Listed + keys);

        var page = await GetAsync("a.test/");

        Assert.Contains("a.txt", page.Body);
        Assert.Equal("", page["Cache-Control"]);
    }

    [Fact]
    public async Task Map_omits_an_entry()
    {
        Create("a.txt", "b.iso");
        var map = Files.Write("closed.map", "/b.iso closed\n");
        Start(Listed + $"rules = [\"set-var state %[path,map({map})]\", \"deny if {{ var(state) closed }}\"]");

        var page = await GetAsync("a.test/");

        Assert.Contains("a.txt", page.Body);
        Assert.DoesNotContain("b.iso", page.Body);
    }

    [Theory]
    [InlineData("rules = ['track-src all 1h', 'deny if { path-end .iso } { src-rate(all,1h) gt 2 }']")]
    [InlineData("rules = ['track all 1h %[src]', 'deny if { path-end .iso } { tracked-rate(all) gt 2 }']")]
    [InlineData("paths.'*.iso' { rate-limit = '1/1h', deny = [192.0.2.1] }")]
    public async Task Entries_neither_count_nor_disappear_beyond_a_limit(string keys)
    {
        Create("a.iso", "b.iso", "c.iso");
        Start(Listed + keys.Replace('\'', '"'));

        var before = await GetAsync("a.test/");
        int[] statuses = [await StatusAsync("a.test/a.iso"), await StatusAsync("a.test/b.iso")];
        var after = await GetAsync("a.test/");

        Assert.Equal([true, false], statuses.Select(status => status == 200));
        Assert.Contains("c.iso", before.Body);
        Assert.Equal(before.Body, after.Body);
    }

    [Fact]
    public async Task Htaccess_omits_what_it_refuses_to_the_client()
    {
        Create("d/a.txt", "d/b.ini", "d/own/a", "d/other/a");
        Write("<Files *.ini>\nRequire all denied\n</Files>", ".htaccess");
        Write("Require ip 127.0.0.1", "d/own/.htaccess");
        Write("Require ip 192.0.2.1", "d/other/.htaccess");
        Configure(Site($"paths.\"/d\" {{ root = \"{Root}/d\", listing = on }}"));

        var page = await GetAsync("a.test/d/");

        Assert.Equal(["../", "own/", "a.txt"], page.Body.Split("href=\"")[1..].Select(rest => rest.Split('"')[0]));
    }
}
