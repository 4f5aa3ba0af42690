using System.Net.Sockets;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Php;

[Trait("Tier", "Full")]
public sealed class AbandonedUploadTests : PhpTest
{
    private long SlotsInUse => Plane.ReadCounters().Servers.Sum(server => server.Sessions);

    [Fact]
    public async Task Script_keeps_its_slot_after_the_rest_of_its_upload_has_been_delivered()
    {
        const int length = 20_000_000;
        var log = Files.Write("ran", "");
        var firstLock = Files.Write("GET.lock", "");
        var secondLock = Files.Write("POST.lock", "");
        Write(
            $$"""
            <?php file_put_contents('{{log}}', strlen(file_get_contents('php://input')) . ';', FILE_APPEND);
            while (file_exists("{{Files.Folder}}/$_SERVER[REQUEST_METHOD].lock")) usleep(20000);
            """,
            "index.php");
        await StartAsync("maxconn = 2");
        var first = GetAsync("a.test/");
        Poll.Until(() => File.ReadAllText(log) == "0;", Timeout);
        using var caller = new Socket(SocketType.Stream, ProtocolType.Tcp) { LingerState = new(true, 0) };
        caller.Connect(Endpoint);
        caller.Send(Encoding.ASCII.GetBytes($"POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: {length}\r\n\r\n"));
        caller.Send(new byte[length]);
        Poll.Until(() => Plane.ReadCounters().Servers.Sum(server => server.Total) == 2, Timeout);
        // A client that closes at once only counts as half-closed.
        await Task.Delay(500);
        caller.Close();
        Poll.Until(() => Plane.ReadCounters().Servers.Sum(server => server.Exchanges.ClientAborts) == 1, Timeout);

        File.Delete(firstLock);
        await first;
        Poll.Until(() => File.ReadAllText(log) == $"0;{length};", Timeout);
        // The proxy polls for the delivery.
        await Task.Delay(500);

        Assert.Equal(1, SlotsInUse);
        File.Delete(secondLock);
        Poll.Until(() => SlotsInUse == 0, Timeout);
    }
}
