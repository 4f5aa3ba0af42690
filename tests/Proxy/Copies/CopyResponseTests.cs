using System.IO.Compression;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Cache;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Copies;

/// <summary>A stored copy is recognized by its Content-Length, which a response that is compressed as it passes does not have.</summary>
public sealed class CopyResponseTests
{
    private const string Accepts = "Accept-Encoding: gzip, br";

    private static readonly CompressionSettings On = new([ContentCoding.Gzip, ContentCoding.Brotli], []);
    private static readonly string Text = string.Join(' ', Enumerable.Range(0, 1000));

    [Theory]
    [InlineData(ContentCoding.Brotli, "gzip, br", "br")]
    [InlineData(ContentCoding.Brotli, "gzip, br;q=0.9", "gzip")]
    [InlineData(ContentCoding.Brotli, "gzip", "gzip")]
    [InlineData(null, "gzip, br", "gzip")]
    [InlineData(null, "br", "br")]
    public void Copy_has_the_coding_that_client_and_operator_prefer(ContentCoding? preferred, string accepted, string coding)
    {
        using var site = new CacheFixture(http: new() { Compression = On with { PreferredForCopies = preferred } });
        site.Forward(CacheFixture.Request(), CacheFixture.Response($"{CacheFixture.Fresh}|ETag: \"1\"", Text));

        var copy = AwaitCopy(() => site.Get("/", $"Accept-Encoding: {accepted}"));

        Assert.Equal((coding, "W/\"1\"", "Accept-Encoding"), (copy["Content-Encoding"], copy["ETag"], copy["Vary"]));
        Assert.Equal(Text, Decode(copy));
    }

    [Fact]
    public void Response_that_is_revalidated_each_time_gets_a_copy_only_after_eight_hits()
    {
        using var site = new CacheFixture(http: new() { Compression = On });
        site.Forward(CacheFixture.Request(), CacheFixture.Response(CacheFixture.Expired, Text));

        for (var hit = 0; hit < 8; hit++)
            Assert.Null(Revalidate()["Content-Length"]);

        Assert.Equal(Text, Decode(AwaitCopy(Revalidate)));

        Message Revalidate() => site.Forward(CacheFixture.Request("/", Accepts), CacheFixture.Response(CacheFixture.Expired, "", 304));
    }

    [Fact]
    public void Copy_does_not_affect_validators_ranges_rules_or_invalidation()
    {
        var isMarked = new HttpCondition.Text(HttpSubject.Header, "x-deny", HttpMatch.Present, [], false);
        using var site = new CacheFixture(http: new() { Compression = On, Rules = [new(isMarked, new DenyAction(403))] });
        site.Forward(CacheFixture.Request(), CacheFixture.Response($"{CacheFixture.Fresh}|ETag: \"1\"", Text));
        AwaitCopy(() => site.Get("/", Accepts));

        Assert.Equal(Text, site.Get().Body);
        Assert.Equal(Text, site.Get("/", $"{Accepts}|Range: bytes=0-").Body);
        Assert.Equal(304, site.Get("/", $"{Accepts}|If-None-Match: W/\"1\"").Status);
        Assert.Equal(403, site.Get("/", $"{Accepts}|X-Deny: 1").Status);

        site.Forward(CacheFixture.Request(method: "DELETE"), CacheFixture.Response("X: 1"));
        site.Forward(CacheFixture.Request(), CacheFixture.Response($"{CacheFixture.Fresh}|ETag: \"1\"", Text.Replace(' ', '-')));
        Assert.Equal(Text.Replace(' ', '-'), Decode(AwaitCopy(() => site.Get("/", Accepts))));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Copy_of_a_large_file_ends_with_the_version_of_the_file()
    {
        using var files = new TempFiles();
        var text = string.Join(' ', Enumerable.Range(0, 100_000));
        var file = files.Write("www/a.js", text);
        using var proxy = new HttpProxyFixture(pool: new() { Folder = new StaticFolder($"{files.Folder}/www", "", ""), Compression = On });
        Assert.Equal(text, Decode(AwaitCopy(Get)));

        var modified = File.GetLastWriteTimeUtc(file);
        File.WriteAllText(file, text.Replace(' ', '-'));
        File.SetLastWriteTimeUtc(file, modified);
        Assert.Equal(text.Replace(' ', '-'), Decode(AwaitCopy(Get)));

        File.Delete(file);
        Assert.Equal(404, Get().Status);

        Message Get()
        {
            using var client = proxy.Connect();
            client.SendText(CacheFixture.Request("/a.js", Accepts));
            return Message.Read(client);
        }
    }

    private static Message AwaitCopy(Func<Message> get)
    {
        Message? response = null;
        Poll.Until(() => (response = get())["Content-Length"] is not null);
        Assert.Equal(200, response!.Status);
        return response;
    }

    private static string Decode(Message response)
    {
        var bytes = new MemoryStream(Encoding.Latin1.GetBytes(response.Body));
        using var reader = new StreamReader(response["Content-Encoding"] == "br"
            ? new BrotliStream(bytes, CompressionMode.Decompress)
            : new GZipStream(bytes, CompressionMode.Decompress));
        return reader.ReadToEnd();
    }
}
