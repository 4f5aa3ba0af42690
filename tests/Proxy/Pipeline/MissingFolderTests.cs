using HaActors.Net.Model;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Pipeline;

/// <summary>The loop's clock stands still, so no stored result expires. A new file that is not served shows that one was used.</summary>
public sealed class MissingFolderTests : IDisposable
{
    private readonly TempFiles _files = new();

    public MissingFolderTests() => _files.Write("www/docs/index.html", "docs");

    private string Root => $"{_files.Folder}/www";

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("/users/1", "/users/2", "users/2")]
    [InlineData("/users/1/a/b", "/users/2/", "users/2/index.html")]
    [InlineData("/docs/old/1", "/docs/old/a/2", "docs/old/a/2")]
    [InlineData("/a%20b/1", "/a%20b/%32", "a b/2")]
    public void Missing_folder_has_one_result_for_all_names_below_it(string first, string second, string created)
    {
        using var proxy = Start(out var clock);
        Assert.StartsWith("HTTP/1.1 404 ", Get(proxy, first));

        _files.Write($"www/{created}", "new");

        Assert.StartsWith("HTTP/1.1 404 ", Get(proxy, second));
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.EndsWith("\nnew", Get(proxy, second), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/docs/1", "/docs/2", "docs/2")]
    [InlineData("/docs/old/1", "/docs/2", "docs/2")]
    [InlineData("/users/1", "/users2/1", "users2/1")]
    [InlineData("/users/1", "/users", "users")]
    [InlineData("/users", "/users/1", "users/1")]
    [InlineData("/./users/1", "/./docs/2", "docs/2")]
    [InlineData("/%2E/users/1", "/%2E/docs/2", "docs/2")]
    [InlineData("/docs//old/1", "/docs//2", "docs/2")]
    [InlineData("/docs/.git/1", "/docs/2", "docs/2")]
    public void Name_outside_the_missing_folder_is_looked_up(string first, string second, string created)
    {
        using var proxy = Start(out _);
        Assert.StartsWith("HTTP/1.1 404 ", Get(proxy, first));

        _files.Write($"www/{created}", "new");

        Assert.EndsWith("\nnew", Get(proxy, second), StringComparison.Ordinal);
    }

    [Fact]
    public void Link_that_loops_is_not_a_missing_folder()
    {
        File.CreateSymbolicLink($"{Root}/users", "users");
        using var proxy = Start(out _);
        Assert.StartsWith("HTTP/1.1 404 ", Get(proxy, "/users/1"));

        File.Delete($"{Root}/users");
        _files.Write("www/users/2", "new");

        Assert.EndsWith("\nnew", Get(proxy, "/users/2"), StringComparison.Ordinal);
    }

    private static string Get(HttpProxyFixture proxy, string path)
    {
        var client = proxy.Connect();
        client.SendText($"GET {path} HTTP/1.0\r\n\r\n");
        return client.ReceiveToEnd();
    }

    private HttpProxyFixture Start(out LoopClock clock)
    {
        var proxy = new HttpProxyFixture(pool: new() { Folder = new StaticFolder(Root, "index.html", "") });
        clock = new LoopClock(proxy.Plane);
        return proxy;
    }
}
