using System.Net.Sockets;
using System.Text;

namespace HaActors.Host.Tests.Proxy.Scripts;

public sealed class ScriptCostTests : ScriptTest
{
    private const int Requests = 200;

    [Fact]
    public async Task Request_with_a_script_allocates_nothing_on_the_event_loops()
    {
        Start(OnRequest("""
            local tenant = ha.host():match("^[^.]+")
            ha.set_header("X-Tenant", ha.map("m", tenant) or tenant)
            ha.set_var("user", ha.cookie("user"))
            if ha.equal(ha.param("signature"), ha.hmac("k", "sha256", ha.sent_path())) or ha.path() == "/admin" then ha.deny() end
            if ha.count("c", ha.client()) < 0 or not ha.listed("l") or ha.now() < ha.get("src_port") + 0 then ha.deny() end
            ha.respond(204)
            """));
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        var request = Encoding.ASCII.GetBytes("GET /a?signature=0 HTTP/1.1\r\nHost: a.test\r\nCookie: user=b\r\n\r\n");
        using var reader = new StreamReader(client.GetStream());

        // A garbage collection counts the rest of a thread's allocation buffer, so the best attempt decides.
        var least = long.MaxValue;
        for (var attempt = 0; attempt < 10 && least >= Requests; attempt++)
        {
            var before = ReadAllocatedBytes();
            for (var i = 0; i < Requests; i++)
            {
                await client.GetStream().WriteAsync(request);
                Assert.StartsWith("HTTP/1.1 204", await reader.ReadLineAsync());
                while (await reader.ReadLineAsync() is { Length: > 0 })
                    continue;
            }

            least = Math.Min(least, ReadAllocatedBytes() - before);
        }

        Assert.InRange(least, 0, Requests - 1);
    }

    private long ReadAllocatedBytes()
    {
        long sum = 0;
        Plane.RunOnEveryLoop((_, _) => Interlocked.Add(ref sum, GC.GetAllocatedBytesForCurrentThread()));
        return sum;
    }
}
