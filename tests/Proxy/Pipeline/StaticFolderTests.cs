using System.Net.Sockets;
using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Pipeline;

public sealed class StaticFolderTests : IDisposable
{
    private static readonly TimeSpan OneSecond = TimeSpan.FromSeconds(1);

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly HttpProxyFixture _proxy;

    public StaticFolderTests()
    {
        foreach (var name in new[] { "www/index.html", "www/sub/index.html", "www/a b.css", "www/.env", "www/.well-known/a", "www2/a" })
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{_folder}/{name}")!);
            File.WriteAllText($"{_folder}/{name}", name);
        }

        File.CreateSymbolicLink($"{_folder}/current", "www");
        File.CreateSymbolicLink($"{Root}/outside", "../www2");
        File.CreateSymbolicLink($"{Root}/hidden", ".env");
        File.CreateSymbolicLink($"{Root}/inside", "a b.css");
        _proxy = new HttpProxyFixture(pool: new() { Folder = new StaticFolder(Root, "index.html", "") });
    }

    private string Root => $"{_folder}/current";

    public void Dispose()
    {
        _proxy.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("GET /", "", "200 .*text/html.*\nwww/index.html$")]
    [InlineData("HEAD /", "", "200 .*Content-Length: 14\r.*\r\n\r\n$")]
    [InlineData("GET /a%20b.css?v=1", "", "200 .*text/css")]
    [InlineData("GET /./sub/%2e/index.html", "", "200 .*\nwww/sub/index.html$")]
    [InlineData("GET /inside", "", "200 ")]
    [InlineData("GET /.well-known/a", "", "200 ")]
    [InlineData("GET //sub?q", "", @"301 .*Location: \./sub/\?q\r")]
    [InlineData("GET /outside/a", "", "403 ")]
    [InlineData("DELETE /", "", "405 ")]
    [InlineData("GET /", "Range: bytes=4-8\r\n", "206 .*bytes 4-8/14.*\nindex$")]
    [InlineData("GET /", "Range: bytes=-4\r\n", "206 .*\nhtml$")]
    [InlineData("GET /", "Range: bytes=14-\r\n", "416 ")]
    [InlineData("GET /", "Range: bytes=4-\r\nIf-Range: \"old\"\r\n", "200 ")]
    [InlineData("GET /", "If-Match: \"old\"\r\n", "412 ")]
    public void Request_selects_the_file_and_its_range(string line, string fields, string pattern) =>
        Assert.Matches($"(?s)^HTTP/1.1 {pattern}", Send(line, fields).ReceiveToEnd());

    [Theory]
    [InlineData("/missing")]
    [InlineData("/.env")]
    [InlineData("/%2eenv")]
    [InlineData("/./.env")]
    [InlineData("/./../www2/a")]
    [InlineData("/index.html/.")]
    [InlineData("/hidden")]
    [InlineData("/../www2/a")]
    [InlineData("/sub%2findex.html")]
    [InlineData("/index.html/")]
    public void Only_public_files_below_the_root_are_served(string path) =>
        Assert.StartsWith("HTTP/1.1 404 ", Send($"GET {path}").ReceiveToEnd());

    [Theory]
    [InlineData("ETag", "If-None-Match")]
    [InlineData("Last-Modified", "If-Modified-Since")]
    public void Validator_holds_until_the_file_changes(string validator, string condition)
    {
        var field = condition + Regex.Match(Send("GET /").ReceiveToEnd(), $"{validator}(.*\n)").Groups[1].Value;
        Assert.StartsWith("HTTP/1.1 304 ", Send("GET /", field).ReceiveToEnd());
        File.SetLastWriteTimeUtc($"{Root}/index.html", DateTime.UnixEpoch);
        Thread.Sleep(OneSecond);
        Assert.StartsWith("HTTP/1.1 200 ", Send("GET /", field).ReceiveToEnd());
    }

    [Fact]
    public void File_in_memory_is_replaced_within_a_second_of_a_deployment()
    {
        File.WriteAllText($"{_folder}/www2/index.html", "second");
        File.WriteAllText($"{_folder}/www2/new", "new");
        var text = string.Join(' ', Enumerable.Range(0, 30_000));
        File.WriteAllText($"{Root}/medium", text);
        Thread.Sleep(OneSecond * 1.1);
        var before = _proxy.Plane.ReadResources().MemoryUsed;
        Assert.EndsWith($"\n{text}", Send("GET /medium").ReceiveToEnd(), StringComparison.Ordinal);
        Assert.EndsWith($"\n{text[100_000..]}", Send("GET /medium", "Range: bytes=100000-\r\n").ReceiveToEnd(), StringComparison.Ordinal);
        Assert.InRange(_proxy.Plane.ReadResources().MemoryUsed - before, text.Length, long.MaxValue);
        Assert.EndsWith("\nwww/index.html", Send("GET /").ReceiveToEnd());
        Assert.StartsWith("HTTP/1.1 404 ", Send("GET /new").ReceiveToEnd());

        File.Delete(Root);
        File.CreateSymbolicLink(Root, "www2");
        Thread.Sleep(OneSecond);

        Assert.EndsWith("\nsecond", Send("GET /").ReceiveToEnd());
        Assert.EndsWith("\nnew", Send("GET /new").ReceiveToEnd());
        Assert.StartsWith("HTTP/1.1 404 ", Send("GET /medium").ReceiveToEnd());
    }

    [Fact]
    public void Missing_file_keeps_the_connection_and_is_not_a_failure()
    {
        var client = _proxy.Connect();

        client.SendText("GET /missing HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");

        Assert.Matches("(?s)^HTTP/1.1 404 .*Not Found</h1>\nHTTP/1.1 200 ", client.ReceiveToEnd());
        Assert.Empty(_proxy.Plane.TakeFailures());
    }

    [Fact]
    public void Missing_folder_gives_503_with_its_own_reason()
    {
        File.Delete(Root);

        Assert.StartsWith("HTTP/1.1 503 ", Send("GET /").ReceiveToEnd());

        Assert.Equal("folder", Assert.Single(_proxy.Plane.TakeFailures()).Kind.Explain().Cause);
    }

    [Theory]
    [InlineData("", "(?!.*Content-Encoding).*Vary: Accept-Encoding.*\nwww/a b.css$")]
    [InlineData("Accept-Encoding: gzip, br\r\n", "text/css.*Content-Encoding: br\r\nVary: Accept-Encoding.*\nbrotli$")]
    [InlineData("Accept-Encoding: gzip, br;q=0\r\n", "-gzip\".*Content-Encoding: gzip.*\ngzip$")]
    [InlineData("Accept-Encoding: br\r\nRange: bytes=0-2\r\n", "\nwww$")]
    public void Precompressed_sibling_is_sent_to_a_client_that_accepts_it(string fields, string pattern)
    {
        File.WriteAllText($"{Root}/a b.css.br", "brotli");
        File.WriteAllText($"{Root}/a b.css.gz", "gzip");

        Assert.Matches($"(?s)^HTTP/1.1 20.*?{pattern}", Send("GET /a%20b.css", fields).ReceiveToEnd());
    }

    [Fact]
    public void Sibling_that_is_outdated_or_outside_the_folder_is_ignored()
    {
        File.WriteAllText($"{Root}/index.html.gz", "old");
        File.SetLastWriteTimeUtc($"{Root}/index.html.gz", DateTime.UtcNow.AddMinutes(-1));
        File.CreateSymbolicLink($"{Root}/index.html.br", "../www2/a");

        Assert.EndsWith("\nwww/index.html", Send("GET /", "Accept-Encoding: gzip, br\r\n").ReceiveToEnd());
    }

    [Theory]
    [InlineData("a.m3u8", "application/vnd.apple.mpegurl")]
    [InlineData("a.MOV", "video/quicktime")]
    [InlineData("a.wasm", "application/wasm")]
    [InlineData("a.webmanifest", "application/manifest+json")]
    [InlineData("a.js", "text/javascript; charset=utf-8")]
    [InlineData("a.css/b", "application/octet-stream")]
    public void File_has_the_media_type_of_its_extension(string name, string type) => Assert.Equal(type, MediaTypes.Of(name));

    [Fact]
    public void Link_may_lead_through_a_hidden_folder()
    {
        Directory.CreateDirectory($"{Root}/..2026");
        File.WriteAllText($"{Root}/..2026/page", "mapped");
        File.CreateSymbolicLink($"{Root}/..data", "..2026");
        File.CreateSymbolicLink($"{Root}/page", "..data/page");

        Assert.EndsWith("\nmapped", Send("GET /page").ReceiveToEnd());
        Assert.StartsWith("HTTP/1.1 404 ", Send("GET /..data/page").ReceiveToEnd());
    }

    [Theory]
    [InlineData("/users/7")]
    [InlineData("/search/.net")]
    [InlineData("/package/%40scope%2Fname")]
    [InlineData("/.env")]
    public void Fallback_replaces_a_missing_or_hidden_file(string path)
    {
        using var proxy = new HttpProxyFixture(pool: new() { Folder = new StaticFolder(Root, "", "index.html") });
        var client = proxy.Connect();
        client.SendText($"GET {path} HTTP/1.0\r\n\r\n");
        Assert.EndsWith("\nwww/index.html", client.ReceiveToEnd());
    }

    [Fact]
    public void File_of_many_buffers_arrives_intact()
    {
        var text = string.Join(' ', Enumerable.Range(0, 100_000));
        File.WriteAllText($"{Root}/large", text);
        Assert.EndsWith($"\r\n\r\n{text}", Send("GET /large").ReceiveToEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public void File_that_shrinks_during_a_download_aborts_it()
    {
        using var file = File.Create($"{Root}/large");
        file.SetLength(1 << 30);
        var client = Send("GET /large");
        var buffer = new byte[65536];
        client.Receive(buffer);
        file.SetLength(0);
        while (client.Receive(buffer, SocketFlags.None, out _) > 0)
            continue;
        _proxy.AssertOutcome(SessionOutcome.ServerReset);
    }

    private Socket Send(string line, string fields = "")
    {
        var client = _proxy.Connect();
        client.SendText($"{line} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n{fields}\r\n");
        return client;
    }
}
