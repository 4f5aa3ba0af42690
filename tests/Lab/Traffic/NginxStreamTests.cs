using Grpc.Core;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Health;
using HaActors.Net.Model;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>
/// Runs nginx on either side of the proxy over cleartext HTTP/2: as the server, and as a client that forwards gRPC calls.
/// </summary>
public sealed class NginxStreamTests
{
    private const int Big = 20_000_000;

    private readonly int _port = RealService.FreePort();

    [Theory]
    [InlineData("--http1.1")]
    [InlineData("--http2-prior-knowledge")]
    public void Large_bodies_and_trailers_pass_to_and_from_an_http2_server(string version)
    {
        using var nginx = RealService.Prepare("/usr/sbin/nginx", "nginx-light");
        Assert.SkipUnless(File.Exists("/usr/bin/curl"), "needs curl: Debian package curl");
        var put = Path.Combine(nginx.Folder, "put");
        Directory.CreateDirectory(put);
        Shell.Run("chmod", "777", put);
        var bytes = new byte[Big];
        new Random(1).NextBytes(bytes);
        var (file, got, head) = (Path.Combine(nginx.Folder, "big"), Path.Combine(nginx.Folder, "got"), Path.Combine(nginx.Folder, "head"));
        File.WriteAllBytes(file, bytes);
        Start(nginx, $$"""
            root {{nginx.Folder}};
            location /put/ { dav_methods PUT; }
            # Looks for instructions in the file, and so does not tell its length: curl hears no trailers behind one that was told.
            location /note { ssi on; ssi_types *; add_trailer X-Note "of $server_protocol"; try_files /big =404; }
            """);
        using var plane = new LoopbackDataPlane(_port, new HttpSettings(), pool: new HttpPoolSettings { UsesHttp2 = true });
        var url = $"http://{plane.Endpoint}";

        Assert.Equal("201", Curl(version, "-T", file, $"{url}/put/length"));
        Assert.Equal("201", Curl(version, "-T", file, "-H", "Transfer-Encoding: chunked", $"{url}/put/chunked"));
        Assert.Equal(bytes, File.ReadAllBytes(Path.Combine(put, "length")));
        Assert.Equal(bytes, File.ReadAllBytes(Path.Combine(put, "chunked")));
        Assert.Equal("200", Curl(version, "-o", got, "-D", head, $"{url}/note"));
        Assert.Equal(bytes, File.ReadAllBytes(got));
        Assert.Contains("x-note: of HTTP/2.0", File.ReadAllText(head), StringComparison.OrdinalIgnoreCase);
        Assert.Equal("404", Curl(version, $"{url}/missing"));
        Assert.Equal("206", Curl(version, "-r", $"{Big / 2}-", "-o", got, $"{url}/big"));
        Assert.Equal(bytes[(Big / 2)..], File.ReadAllBytes(got));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Grpc_calls_pass_with_nginx_in_front_of_or_behind_the_proxy(bool isNginxInFront)
    {
        using var nginx = RealService.Prepare("/usr/sbin/nginx", "nginx-light");
        using var server = new TextServer();
        using var plane = new LoopbackDataPlane(
            isNginxInFront ? server.Port : _port, new HttpSettings(), pool: new HttpPoolSettings { UsesHttp2 = true });
        var next = isNginxInFront ? $"{plane.Endpoint}" : $"127.0.0.1:{server.Port}";
        Start(nginx, "location / { grpc_pass grpc://next; }", $"upstream next {{ server {next}; keepalive 4; }}");
        using var client = new TextClient(isNginxInFront ? $"127.0.0.1:{_port}" : $"{plane.Endpoint}");

        Assert.Equal(TextClient.ExpectedTranscript, await client.CallAllAsync());
        var error = await Assert.ThrowsAsync<RpcException>(() => client.CallUnary(TextService.Fail).ResponseAsync);
        Assert.Equal((StatusCode.ResourceExhausted, TextService.FailureDetail), (error.StatusCode, error.Status.Detail));
    }

    private void Start(RealService nginx, string server, string more = "") => nginx.StartNginx([_port], $$"""
        client_max_body_size 0;
        {{more}}
        server {
            listen 127.0.0.1:{{_port}} http2;
            {{server}}
        }
        """);

    /// <summary>Runs curl and asserts that it succeeds.</summary>
    /// <returns>The response status.</returns>
    private static string Curl(params string[] arguments)
    {
        var (status, output, error) = Shell.Try("curl", ["-sS", "-m", "50", "-w", "%{stderr}%{http_code}", .. arguments]);
        Assert.True(status == 0, $"curl {string.Join(' ', arguments)}: {status} {error}");
        return error;
    }
}
