using System.Net;
using System.Net.Sockets;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Tests.Native.Network;

public sealed class HangUpMonitorTests
{
    [Fact]
    public void Hang_up_callback_can_dispose_the_monitor()
    {
        using var ended = new ManualResetEventSlim();
        var watch = new HangUpMonitor();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        client.Connect((IPEndPoint)listener.LocalEndpoint);
        using var accepted = listener.AcceptSocket();
        watch.Add(accepted, () =>
        {
            watch.Dispose();
            ended.Set();
        });

        client.Close();

        Assert.True(ended.Wait(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task Only_the_connection_closed_by_the_peer_is_reported()
    {
        using var watch = new HangUpMonitor();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var accepted = new List<Socket>();
        var reported = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stays = await ConnectAsync("stays");
        var ends = await ConnectAsync("ends");

        await ends.SendAsync("unread"u8.ToArray());
        Assert.False(reported.Task.IsCompleted);
        ends.Dispose();

        Assert.Equal("ends", await reported.Task.WaitAsync(TimeSpan.FromMinutes(1)));
        accepted.ForEach(socket => socket.Dispose());

        async Task<Socket> ConnectAsync(string name)
        {
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(listener.LocalEndpoint);
            accepted.Add(await listener.AcceptSocketAsync());
            watch.Add(accepted[^1], () => reported.SetResult(name));
            return client;
        }
    }
}
