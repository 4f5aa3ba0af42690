using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Http;

public sealed class TlsDetectingProbeTests
{
    private static readonly HttpProbeSettings Settings = new("GET", "/readyz", null, [new(200, 399)]) { DetectsTls = true };

    [Theory]
    [InlineData("HTTP/1.0 400 Bad Request\r\n\r\n", 200, ProbeCode.L7OK)]
    [InlineData("", 200, ProbeCode.L7OK)]
    [InlineData("", 500, ProbeCode.L7STS)]
    public async Task Server_that_rejects_plain_text_is_checked_over_tls(string rejection, int status, ProbeCode code)
    {
        using var certificate = new TestCertificate(TimeSpan.FromDays(1));
        var connections = 0;
        using var server = new ScriptedServer(async plain =>
        {
            var isFirst = Interlocked.Increment(ref connections) == 1;
            await using var stream = isFirst ? plain : await certificate.ServeAsync(plain);
            _ = await stream.ReadAsync(new byte[4096]);
            await stream.WriteAsync(Encoding.ASCII.GetBytes(isFirst ? rejection : $"HTTP/1.0 {status} X\r\n\r\n"));
        });

        var result = await server.ProbeAsync(Settings);

        Assert.Equal((code, $"HTTP/1.0 {status} X"), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Plain_server_that_fails_gets_no_handshake()
    {
        var connections = 0;
        using var server = new ScriptedServer(async stream =>
        {
            Interlocked.Increment(ref connections);
            await stream.WriteAsync("HTTP/1.0 503 X\r\n\r\n"u8.ToArray());
            await ScriptedServer.UntilClosedAsync(stream);
        });

        Assert.Equal((ProbeCode.L7STS, 1), ((await server.ProbeAsync(Settings)).Code, connections));
    }
}
