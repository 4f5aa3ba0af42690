using System.Net;
using System.Net.Sockets;
using HaActors.Host.Config;
using HaActors.Host.Http;

namespace HaActors.Host.Tests.Http;

public sealed class PagePortTests
{
    private static readonly TimeSpan Generous = TimeSpan.FromSeconds(20);

    private static readonly IPEndPoint AnyPort = new(IPAddress.Loopback, 0);

    [Fact]
    public async Task Visitor_ends_the_wait_and_stays_in_the_queue()
    {
        using var port = new PagePort(AnyPort);
        var wait = port.AwaitVisitorAsync(TimeSpan.FromDays(1), CancellationToken.None);
        Assert.False(wait.IsCompleted);

        using var visitor = new TcpClient(AddressFamily.InterNetwork);
        await visitor.ConnectAsync(port.Endpoint);
        await wait.WaitAsync(Generous);

        using var accepted = await port.Socket.AcceptAsync().WaitAsync(Generous);
        Assert.Equal(visitor.Client.LocalEndPoint, accepted.RemoteEndPoint);
    }

    [Fact]
    public async Task Wait_without_a_visitor_ends_with_its_limit()
    {
        using var port = new PagePort(AnyPort);
        var wait = port.AwaitVisitorAsync(TimeSpan.FromMilliseconds(1), CancellationToken.None);
        Assert.Same(wait, await Task.WhenAny(wait, Task.Delay(Generous)));
    }

    [Fact]
    public void Pages_whose_port_is_taken_fail_at_once()
    {
        using var taken = new PagePort(AnyPort);
        var failure = Assert.Throws<SocketException>(() => new StatusPages(new StatusPageSettings(taken.Endpoint, [], null), "h1"));
        Assert.Equal(SocketError.AddressAlreadyInUse, failure.SocketErrorCode);
    }
}
