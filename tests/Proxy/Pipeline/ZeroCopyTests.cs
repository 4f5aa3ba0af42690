using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Content;
using HaActors.Proxy.Core;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Pipeline;

public sealed class ZeroCopyTests : IDisposable, IMemoryRoom
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly ResourceBudget _budget = new(descriptors: 1024, loops: 1, memory: 16 << 20);
    private readonly HttpProxyFixture _proxy;

    public ZeroCopyTests() =>
        _proxy = new(pool: new() { Folder = new StaticFolder(Directory.CreateDirectory($"{_folder}/www").FullName, "", "") });

    ResourceBudget IMemoryRoom.Budget => _budget;

    public void Dispose()
    {
        _proxy.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Popular_file_and_its_ranges_arrive_intact_from_the_copy()
    {
        var text = WriteFile(numbers: 40_000);
        // Only a file that has not changed for a second is kept in memory.
        Thread.Sleep(1100);

        for (var start = 0; start < 2 * SendableCopy.MinUses; start++)
        {
            using var client = Request($"{start * 4001}-{text.Length - 8}");
            Assert.EndsWith($"\r\n\r\n{text[(start * 4001)..^7]}", client.ReceiveToEnd(), StringComparison.Ordinal);
        }

        Assert.InRange(_proxy.Plane.ReadResources().MemoryUsed, 2 * text.Length, long.MaxValue);
    }

    [Fact]
    public void Copy_outlives_its_body_until_the_last_response_ends_and_then_makes_room_for_another()
    {
        var first = CreatePopularBody();
        Assert.True(first.Copy.TryRetain(first));
        first.Release();
        var second = CreatePopularBody();
        Assert.False(second.Copy.TryRetain(second));
        second.Release();
        Assert.Equal(first.Length, _budget.ChargedMemory);

        first.Copy.Release(first);
        Assert.Equal(0, _budget.ChargedMemory);
        Assert.False(first.Copy.TryRetain(first));
        var third = CreatePopularBody();
        Assert.True(third.Copy.TryRetain(third));
        third.Copy.Release(third);
        third.Release();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Large_file_passes_through_a_pipe_that_is_returned(bool readsToEnd)
    {
        var text = WriteFile(numbers: 2_000_000);

        using (var client = Request($"12345-{text.Length - 8}"))
        {
            ProxyFixture.WaitUntil(() => _proxy.Plane.GetHeldResources().Pipes == 1, "the response holds a pipe");
            if (readsToEnd)
                Assert.EndsWith($"\r\n\r\n{text[12345..^7]}", client.ReceiveToEnd(), StringComparison.Ordinal);
        }

        ProxyFixture.WaitUntil(() => _proxy.Plane.GetHeldResources().Pipes == 0, "the pipe is returned");
    }

    bool IMemoryRoom.TryMakeRoom(int bytes) => true;

    private StoredBody CreatePopularBody()
    {
        var body = new StoredBody(this, 100_000);
        body.TryAppend(new byte[100_000]);
        for (var uses = 1; uses < SendableCopy.MinUses; uses++)
            Assert.False(body.Copy.TryRetain(body));
        return body;
    }

    private string WriteFile(int numbers)
    {
        var text = string.Join(' ', Enumerable.Range(0, numbers));
        File.WriteAllText($"{_folder}/www/file", text);
        return text;
    }

    private Socket Request(string range)
    {
        var client = _proxy.Connect();
        client.SendText($"GET /file HTTP/1.1\r\nHost: a\r\nConnection: close\r\nRange: bytes={range}\r\n\r\n");
        return client;
    }
}
