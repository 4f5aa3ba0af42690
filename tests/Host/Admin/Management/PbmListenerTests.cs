using System.Net.Sockets;
using HaActors.Host.Admin.Management;
using HaActors.PbmProtocol.Client;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>How the listener handles malformed input, too many clients and disconnects.</summary>
public sealed class PbmListenerTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    public static TheoryData<byte[]> MalformedInput => new()
    {
        new byte[] { 0xff, 0xff, 0xff, 0xff },
        new byte[] { 0x00, 0x10, 0x00, 0x00 },
        new byte[] { 0, 0, 0, 4, (byte)'n', (byte)'u', (byte)'l', (byte)'l' },
        new byte[] { 0, 0, 0, 2, (byte)'{', (byte)'}' },
        "GET / HTTP/1.1\r\n\r\n"u8.ToArray(),
        Frame("""{"type":"run"}"""),
        Frame("""{"type":"run","palette":null,"command":"x","arguments":[]}"""),
        Frame("""{"type":"run","palette":"test","command":"count","arguments":[null]}"""),
        Frame("""{"type":"answer","text":"x","final":true,"kind":"Output"}"""),
        Frame("""{"type":"nope"}"""),
        Frame(new string('[', 5000)),
    };

    [Theory]
    [MemberData(nameof(MalformedInput))]
    public async Task Client_that_sends_malformed_input_is_disconnected_and_the_next_is_served(byte[] input)
    {
        await using var node = PbmNode.Start(TestPalette.Commands());
        using var client = await node.ConnectAsync();
        await client.SendAsync(input);
        await ReadToEndAsync(client);
        Assert.Equal(PbmStatus.Success, (await node.PbmAsync("test", "count")).Status);
    }

    [Fact]
    public async Task Error_response_names_a_trailing_switch_that_has_no_value()
    {
        await using var node = PbmNode.Start(TestPalette.Commands());
        using var client = await node.ConnectAsync();
        await client.SendAsync(Frame("""{"type":"run","palette":"test","command":"count","arguments":["-x"]}"""));
        client.Shutdown(SocketShutdown.Send);
        Assert.Contains("-x", await ReadToEndAsync(client));
    }

    [Fact]
    public async Task Command_handler_stops_when_the_client_disconnects()
    {
        var left = new TaskCompletionSource();
        await using var node = PbmNode.Start(TestPalette.Commands(left));
        using (var client = await node.ConnectAsync())
        {
            await client.SendAsync(Frame("""{"type":"run","palette":"test","command":"watch","arguments":[]}"""));
            Assert.NotEqual(0, await client.ReceiveAsync(new byte[1]));
            Assert.False(left.Task.IsCompleted);
        }

        await left.Task.WaitAsync(TestTimeout);
    }

    [Fact]
    public async Task Client_beyond_the_limit_is_rejected_until_another_disconnects()
    {
        await using var node = PbmNode.Start(TestPalette.Commands());
        var clients = new List<Socket>();
        // Each has a command running.
        for (var i = 0; i < 32; i++)
        {
            clients.Add(await node.ConnectAsync());
            await clients[i].SendAsync(Frame("""{"type":"run","palette":"test","command":"watch","arguments":[]}"""));
            Assert.NotEqual(0, await clients[i].ReceiveAsync(new byte[1]));
        }

        var refused = await node.PbmAsync("test", "count");
        Assert.Equal(PbmStatus.Failed, refused.Status);
        Assert.Contains("32 clients", refused.Error);

        foreach (var client in clients)
            client.Dispose();
        while ((await node.PbmAsync("test", "count")).Status != PbmStatus.Success)
            await Task.Yield();
    }

    [Fact]
    public async Task Idle_clients_are_evicted_to_make_room_for_new_clients()
    {
        await using var node = PbmNode.Start(TestPalette.Commands());
        var clients = new List<Socket>();
        for (var i = 0; i < 64; i++)
        {
            clients.Add(await node.ConnectAsync());
            if (i % 2 > 0)
                continue;
            await clients[i].SendAsync(Frame("""{"type":"get-palettes"}"""));
            Assert.NotEqual(0, await clients[i].ReceiveAsync(new byte[1]));
        }

        Assert.Equal(PbmStatus.Success, (await node.PbmAsync("test", "count")).Status);
        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task Address_in_use_fails_the_start_with_a_clear_message()
    {
        await using var node = PbmNode.Start(TestPalette.Commands());
        var failure = Assert.Throws<IOException>(() => new PbmServer(node.Settings, []));
        Assert.Contains($"{node.Address} (ha.admin.pbm.host, ha.admin.pbm.port)", failure.Message);
    }

    [Fact]
    public async Task Disposed_server_no_longer_listens()
    {
        var node = PbmNode.Start(TestPalette.Commands());
        await node.DisposeAsync();
        Assert.Equal(PbmStatus.Unreachable, (await node.PbmAsync("test", "count")).Status);
    }

    [Fact]
    public async Task Listener_still_serves_commands_after_the_actor_system_terminates()
    {
        await using var node = PbmNode.Start(TestPalette.Commands());
        await node.System.Terminate();
        Assert.Equal(PbmStatus.Success, (await node.PbmAsync("test", "count")).Status);
    }

    private static byte[] Frame(string json) =>
        [0, 0, (byte)(json.Length >> 8), (byte)json.Length, .. System.Text.Encoding.ASCII.GetBytes(json)];

    /// <summary>Reads until the peer closes or resets the connection.</summary>
    private static async Task<string> ReadToEndAsync(Socket socket)
    {
        using var limit = new CancellationTokenSource(TestTimeout);
        var received = new List<byte>();
        var buffer = new byte[4096];
        try
        {
            while (await socket.ReceiveAsync(buffer.AsMemory(), limit.Token) is > 0 and var count)
                received.AddRange(buffer[..count]);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
        {
            // A reset is a disconnection too.
        }

        return System.Text.Encoding.UTF8.GetString([.. received]);
    }
}
