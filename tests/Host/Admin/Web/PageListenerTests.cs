using System.Net;
using System.Net.Sockets;
using HaActors.Config;
using HaActors.Host.Admin.Web;

namespace HaActors.Host.Tests.Admin.Web;

public sealed class PageListenerTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private static readonly IPEndPoint AnyPort = new(IPAddress.Loopback, 0);

    [Fact]
    public async Task WaitForClientAsync_completes_on_an_incoming_connection_without_accepting_it()
    {
        using var port = new PageListener(AnyPort);
        var wait = port.WaitForClientAsync(TimeSpan.FromDays(1), CancellationToken.None);
        Assert.False(wait.IsCompleted);

        using var client = new TcpClient(AddressFamily.InterNetwork);
        await client.ConnectAsync(port.Endpoint);
        await wait.WaitAsync(TestTimeout);

        using var accepted = await port.Socket.AcceptAsync().WaitAsync(TestTimeout);
        Assert.Equal(client.Client.LocalEndPoint, accepted.RemoteEndPoint);
    }

    [Fact]
    public async Task WaitForClientAsync_returns_after_the_timeout_if_no_client_connects()
    {
        using var port = new PageListener(AnyPort);
        var wait = port.WaitForClientAsync(TimeSpan.FromMilliseconds(1), CancellationToken.None);
        Assert.Same(wait, await Task.WhenAny(wait, Task.Delay(TestTimeout)));
    }

    [Fact]
    public void Status_pages_fail_immediately_if_their_port_is_in_use()
    {
        using var taken = new PageListener(AnyPort);
        var failure = Assert.Throws<SocketException>(() => new StatusPages(new StatusPageSettings(taken.Endpoint, [], null), "h1"));
        Assert.Equal(SocketError.AddressAlreadyInUse, failure.SocketErrorCode);
    }
}
