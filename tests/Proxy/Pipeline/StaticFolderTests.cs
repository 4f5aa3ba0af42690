using System.Net.Sockets;
using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Pipeline;

public sealed class StaticFolderTests : IDisposable
{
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
    [InlineData("GET /inside", "", "200 ")]
    [InlineData("GET /.well-known/a", "", "200 ")]
    [InlineData("GET //sub?q", "", @"301 .*Location: \./sub/\?q\r")]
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
    [InlineData("/hidden")]
    [InlineData("/outside/a")]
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
        Assert.StartsWith("HTTP/1.1 200 ", Send("GET /", field).ReceiveToEnd());
    }

    [Fact]
    public void Fallback_replaces_a_missing_file()
    {
        using var proxy = new HttpProxyFixture(pool: new() { Folder = new StaticFolder(Root, "", "index.html") });
        var client = proxy.Connect();
        client.SendText("GET /users/7 HTTP/1.0\r\n\r\n");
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
