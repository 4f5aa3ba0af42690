using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Import;
using HaActors.Lab.Tests.Health;

namespace HaActors.Lab.Tests.Import;

public sealed class ImportedCheckTests
{
    [Theory]
    [InlineData("option httpchk")]
    [InlineData("option httpchk /health")]
    [InlineData("option httpchk POST /health")]
    [InlineData("option httpchk GET / HTTP/1.1")]
    [InlineData("option httpchk GET http://site.test/health")]
    [InlineData(@"option httpchk OPTIONS * HTTP/1.1\r\nHost:\ www")]
    [InlineData(@"option httpchk HEAD / HTTP/1.0\r\nUser-Agent:\ lb")]
    [InlineData("option httpchk GET /a HTTP/1.1\\r\\nHost:\\ www\nhttp-check send uri /b hdr X-Check 1")]
    [InlineData("option httpchk GET /a HTTP/1.1\\r\\nHost:\\ www\nhttp-check send uri /b")]
    [InlineData("option httpchk\nhttp-check send meth GET uri /a hdr Host www")]
    [InlineData("option httpchk\nhttp-check send meth PUT ver HTTP/1.1 hdr Host www body ping")]
    [InlineData("option httpchk GET / HTTP/1.1\nhttp-check send hdr Host www hdr Connection Upgrade hdr Upgrade websocket")]
    [InlineData("option ssl-hello-chk")]
    public async Task Imported_check_sends_what_haproxy_sends(string lines)
    {
        using var haproxy = RealService.Prepare("/usr/sbin/haproxy", "haproxy");
        using TcpListener theirs = new(IPAddress.Loopback, 0), ours = new(IPAddress.Loopback, 0);
        theirs.Start();
        ours.Start();
        var file = haproxy.Write("haproxy.cfg", $"global\nmaxconn 9\nlisten web\nbind 127.0.0.1:{RealService.FreePort()}\n{lines}\n"
            + $"server a {theirs.LocalEndpoint} check\n");
        haproxy.Start([], "haproxy", "-db", "-f", file);
        var text = Translation.TryCreate(new(null, [file], null), Interfaces.None, TextWriter.Null)!.Text;
        var settings = new HaConfigReader(Interfaces.None, "import").ReadText(text + ImportSanitizer.PlaceholderNode).Settings!;

        var probe = RealService.ProbeAsync(((IPEndPoint)ours.LocalEndpoint).Port, settings.Services.Backends[0].Check!.Probe);

        Assert.Equal(await ReceiveAsync(theirs), await ReceiveAsync(ours));
        Assert.False((await probe).Ok);
    }

    /// <summary>Leaves out random values, and the case and order of the lines.</summary>
    private static async Task<string> ReceiveAsync(TcpListener server)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var client = await server.AcceptSocketAsync(timeout.Token);
        var buffer = new byte[4096];
        var bytes = buffer[..await client.ReceiveAsync(buffer, timeout.Token)];
        if (bytes is [22, ..])
            return Convert.ToHexString([.. bytes[..11], .. bytes[43..]]);
        var request = Regex.Replace(Encoding.ASCII.GetString(bytes).ToLowerInvariant(), @"(?<=-key: )\S{24}", "");
        return string.Join('|', request.Split("\r\n").Order(StringComparer.Ordinal));
    }
}
