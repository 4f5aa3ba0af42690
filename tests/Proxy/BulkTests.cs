using System.Net.Sockets;
using System.Security.Cryptography;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests;

[Trait("Tier", "Full")]
public sealed class BulkTests
{
    private const int Size = 64 * 1024 * 1024;

    [Fact]
    public async Task Slow_reader_gets_64_MB_unchanged_and_slows_the_sender_down()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        var sent = SendAsync(server, seed: 1);
        // The client is not reading, so the sender must block once the socket buffers and one pipe are full.
        await Task.Delay(200);
        var held = plane.Www.BytesOut;
        Assert.True(held < Size / 2, $"{held} bytes were taken without anybody reading");
        var received = await ReceiveAsync(client, pauseEveryBytes: 4 * 1024 * 1024);

        Assert.Equal(await sent, received);
        Assert.Equal(Size, plane.Www.BytesOut);
    }

    [Fact]
    public async Task Bulk_data_flows_in_both_directions_concurrently()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        Task<string>[] sent = [SendAsync(client, seed: 2), SendAsync(server, seed: 3)];
        var received = await Task.WhenAll(ReceiveAsync(server), ReceiveAsync(client));

        Assert.Equal(await Task.WhenAll(sent), received);
        WaitUntil(() => plane.Www is { Sessions: 0, BytesIn: Size, BytesOut: Size }, "the end of the session");
    }

    [Fact]
    public async Task Small_messages_between_bulk_transfers_arrive_in_order()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        var bulk = RandomNumberGenerator.GetBytes(3_000_000);
        for (var round = 0; round < 5; round++)
        {
            client.SendText("small");
            server.Expect("small");
            Task sending = DedicatedThread.Run(() => client.Send(bulk));
            var got = new byte[bulk.Length];
            await ReadExactlyAsync(server, got);
            await sending;
            Assert.Equal(bulk, got);
        }
    }

    [Fact]
    public async Task Bytes_left_in_the_splice_pipe_of_a_killed_session_do_not_leak_into_the_next_session()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        for (var round = 0; round < 3; round++)
        {
            using var client = plane.Connect();
            using var server = Accept(listener);
            server.Blocking = false;
            var junk = new byte[1024 * 1024];
            WaitUntil(() => server.Send(junk, SocketFlags.None, out var error) <= 0 && error == SocketError.WouldBlock, "a full relay");
            plane.Plane.KillSessions(new SessionFilter(Backend: "app"));
        }

        using var next = plane.Connect();
        using var fresh = Accept(listener);
        var whole = RandomNumberGenerator.GetBytes(2_000_000);
        Task sending = DedicatedThread.Run(() => fresh.Send(whole));
        var got = new byte[whole.Length];
        await ReadExactlyAsync(next, got);
        await sending;
        Assert.Equal(whole, got);
    }

    private static Task<string> SendAsync(Socket socket, int seed) => DedicatedThread.Run(() =>
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var random = new Random(seed);
        var chunk = new byte[100_000];
        for (var left = Size; left > 0;)
        {
            random.NextBytes(chunk);
            ReadOnlySpan<byte> part = chunk.AsSpan(0, Math.Min(left, chunk.Length));
            hash.AppendData(part);
            for (var sent = 0; sent < part.Length;)
                sent += socket.Send(part[sent..]);
            left -= part.Length;
        }

        socket.Shutdown(SocketShutdown.Send);
        return Convert.ToHexString(hash.GetHashAndReset());
    });

    private static Task<string> ReceiveAsync(Socket socket, int pauseEveryBytes = int.MaxValue) => DedicatedThread.Run(() =>
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var chunk = new byte[150_000];
        for (int total = 0, pauseAt = pauseEveryBytes; ;)
        {
            var got = socket.Receive(chunk);
            if (got == 0)
                return Convert.ToHexString(hash.GetHashAndReset());
            hash.AppendData(chunk, 0, got);
            total += got;
            if (total < pauseAt)
                continue;
            pauseAt += pauseEveryBytes;
            Thread.Sleep(10);
        }
    });

    private static Task ReadExactlyAsync(Socket socket, byte[] into) => DedicatedThread.Run(() =>
    {
        var got = 0;
        while (got < into.Length)
            got += socket.Receive(into, got, into.Length - got, SocketFlags.None);
        return got;
    });
}
