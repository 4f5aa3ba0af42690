using System.Net.Sockets;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Php;

/// <summary>Callers that start a job and do not wait for it.</summary>
[Trait("Tier", "Full")]
public sealed class PhpCallerTests : PhpTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_complete_request_runs_after_its_caller_has_reset_the_connection(bool isHttp2)
    {
        var log = Files.Write("ran", "");
        // Each script needs its own lookup, during which the reset arrives.
        Write($"<?php file_put_contents('{log}', 'x', FILE_APPEND);", [.. Enumerable.Range(0, 20).Select(job => $"{job}.php")]);
        Write("<?php echo $_SERVER['SERVER_SOFTWARE'];", "index.php");
        await StartAsync();
        Plane.RunOnEveryLoop((loop, _) =>
        {
            var now = loop.Clock();
            loop.Clock = () => now;
        });

        for (var job = 0; job < 20; job++)
        {
            var request = isHttp2 ? WriteHttp2($"/{job}.php") : $"POST /{job}.php HTTP/1.1\r\nHost: a.test\r\nContent-Length: 2\r\n\r\nab";
            using var caller = new Socket(SocketType.Stream, ProtocolType.Tcp) { LingerState = new(true, 0) };
            caller.Connect(Endpoint);
            caller.Send(Encoding.Latin1.GetBytes(job < 10 ? request[..^1] : request));
        }

        Poll.Until(() => File.ReadAllText(log).Length >= 10, Timeout);
        await ExpectAsync("/ = haactors");
        Assert.Equal(10, File.ReadAllText(log).Length);
    }

    // The preface, SETTINGS, the HEADERS of a POST, and DATA with END_STREAM.
    private static string WriteHttp2(string path)
    {
        var headers = $"\u0083\u0086\u0004{(char)path.Length}{path}\u0001\u0006a.test";
        return $"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n{Frame(4, 0, 0, "")}{Frame(1, 4, 1, headers)}{Frame(0, 1, 1, "ab")}";

        static string Frame(int type, int flags, int stream, string payload) =>
            $"\0\0{(char)payload.Length}{(char)type}{(char)flags}\0\0\0{(char)stream}{payload}";
    }
}
