using System.Text;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Content;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Pipeline;

[Trait("Tier", "Full")]
public sealed class OpenFileTests : IDisposable, IMemoryRoom
{
    private static readonly string Old = new('o', 300_000), New = new('n', 400_000);

    private readonly string _parent = Directory.CreateTempSubdirectory().FullName;
    private readonly StaticFolder _site;
    private readonly FileCache _cache;

    public OpenFileTests()
    {
        _site = new StaticFolder(Directory.CreateDirectory($"{_parent}/www").FullName, "", "");
        _cache = new FileCache(this);
        foreach (var name in "abc")
            File.WriteAllText($"{_site.Root}/{name}", Old);
        // Only a file that has not changed for a second stays open.
        Thread.Sleep(1100);
    }

    // Two files may stay open.
    ResourceBudget IMemoryRoom.Budget { get; } = new(descriptors: 160, loops: 1);

    public void Dispose()
    {
        _cache.TryShrink();
        Directory.Delete(_parent, recursive: true);
    }

    [Fact]
    public void Next_request_sees_that_a_file_was_overwritten_replaced_or_deleted()
    {
        using var proxy = new HttpProxyFixture(pool: new() { Folder = _site });
        foreach (var name in "aabbcc")
            Assert.EndsWith($"\n{Old}", Get(proxy, $"/{name}"), StringComparison.Ordinal);

        File.WriteAllText($"{_site.Root}/a", New);
        File.WriteAllText($"{_site.Root}/next", New);
        File.Move($"{_site.Root}/next", $"{_site.Root}/b", overwrite: true);
        File.Delete($"{_site.Root}/c");

        Assert.EndsWith($"\n{New}", Get(proxy, "/a"), StringComparison.Ordinal);
        Assert.EndsWith($"\n{New}", Get(proxy, "/b"), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 404 ", Get(proxy, "/c"));
    }

    [Fact]
    public void Expired_file_is_closed_when_its_last_response_ends()
    {
        var file = Load("a");
        var open = file.Open!;
        Assert.Same(file, _cache.Find("a"u8));

        _cache.Sweep(file.CheckedAt + FileLoader.MaxAge);

        Assert.Null(_cache.Find("a"u8));
        Assert.True(open.IsCurrent());
        open.Release();
        Assert.False(open.TryRetain());
        ProxyFixture.WaitUntil(() => open.Handle.IsClosed, "the file is closed");
    }

    [Fact]
    public void File_beyond_the_limit_stays_open_only_after_others_are_evicted()
    {
        foreach (var name in "abc")
            Load($"{name}").Open!.Release();
        Assert.NotNull(_cache.Find("b"u8));
        Assert.Null(_cache.Find("c"u8));

        _cache.TryShrink();
        Load("c").Open!.Release();

        Assert.NotNull(_cache.Find("c"u8));
    }

    bool IMemoryRoom.TryMakeRoom(int bytes) => true;

    private static string Get(HttpProxyFixture proxy, string path)
    {
        var client = proxy.Connect();
        client.SendText($"GET {path} HTTP/1.0\r\n\r\n");
        return client.ReceiveToEnd();
    }

    private StaticFile Load(string name)
    {
        var lookup = new FileLookup(_site, name, IsFolder: false);
        var file = new FileLoader(_cache, broker: null).Load(_cache.GetFolder(_site), Encoding.ASCII.GetBytes(name), lookup);
        Assert.SkipUnless(PathCalls.HasStatusInMemory(file.Open!.Handle), "needs a temporary folder on a common local file system");
        return file;
    }
}
