using System.Globalization;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Health;
using HaActors.Net.Model;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>Proxies real HTTP/2 programs: curl and h2load to nginx and nghttpd, and gRPC calls to gRPC's own server.</summary>
[Collection(LabCollection.Name)]
public sealed class Http2ProgramTests
{
    private const string Grpc = "/usr/lib/python3/dist-packages/grpc/__init__.py";
    private const string Nghttpd = "/usr/sbin/nghttpd";

    private const string Server = """
        import grpc, sys
        from concurrent import futures

        def unary(request, context):
            if request == b"lost":
                context.abort(grpc.StatusCode.NOT_FOUND, "no such thing")
            context.set_trailing_metadata((("x-note", "bye"),))
            return b"re:" + request

        def both(requests, context):
            for request in requests:
                yield b"re:" + request

        server = grpc.server(futures.ThreadPoolExecutor(8))
        server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("test.Service", {
            "Unary": grpc.unary_unary_rpc_method_handler(unary),
            "Down": grpc.unary_stream_rpc_method_handler(lambda request, context: (b"x" * 1000 for _ in range(int(request)))),
            "Up": grpc.stream_unary_rpc_method_handler(lambda requests, context: b"%d" % sum(map(len, requests))),
            "Both": grpc.stream_stream_rpc_method_handler(both)})])
        server.add_insecure_port("127.0.0.1:" + sys.argv[1])
        server.start()
        server.wait_for_termination()
        """;

    private const string Client = """
        import grpc, queue, sys
        channel = grpc.insecure_channel(sys.argv[1])
        unary = channel.unary_unary("/test.Service/Unary")
        answer, call = unary.with_call(b"hi")
        print(answer, call.trailing_metadata()[0].value)
        try:
            unary(b"lost")
        except grpc.RpcError as error:
            print(error.code().name, error.details())
        print(len(list(channel.unary_stream("/test.Service/Down")(b"3000"))))
        print(channel.stream_unary("/test.Service/Up")(iter([b"a" * 100000] * 50)))
        both = channel.stream_stream("/test.Service/Both")
        said = queue.Queue()
        calls = both(iter(said.get, None))
        for i in range(3):
            said.put(b"%d" % i)
            print(next(calls))
        said.put(None)
        print(list(calls), calls.code().name)
        calls = both(iter(queue.Queue().get, None))
        calls.cancel()
        print(calls.code().name)
        print(len({future.result() for future in [unary.future(b"%d" % i) for i in range(300)]}))
        """;

    private readonly int _port = RealService.FreePort();

    [Fact]
    public void Grpc_calls_are_proxied_with_bidirectional_streams_and_status()
    {
        using var service = RealService.Prepare(Grpc, "python3-grpcio");
        service.Start([_port], "/usr/bin/python3", "-c", Server, _port.ToString(CultureInfo.InvariantCulture));
        using var plane = new LoopbackDataPlane(_port, new HttpSettings(), pool: new HttpPoolSettings { UsesHttp2 = true });

        Assert.Equal(
            "b're:hi' bye|NOT_FOUND no such thing|3000|b'5000000'|b're:0'|b're:1'|b're:2'|[] OK|CANCELLED|300",
            Run("/usr/bin/python3", "-c", Client, $"{plane.Endpoint}").Trim().Replace('\n', '|'));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Curl_downloads_from_http1_and_http2_servers(bool useHttp2)
    {
        using var service = RealService.Prepare(Nghttpd, "nghttp2-server");
        Assert.SkipUnless(File.Exists("/usr/bin/curl"), "needs curl: Debian package curl");
        var bytes = new byte[20_000_000];
        new Random(1).NextBytes(bytes);
        var (file, got) = (Path.Combine(service.Folder, "big"), Path.Combine(service.Folder, "got"));
        File.WriteAllBytes(file, bytes);
        Start(service, useHttp2);
        using var plane = new LoopbackDataPlane(_port, new HttpSettings(), pool: new HttpPoolSettings { UsesHttp2 = useHttp2 });
        foreach (var version in new[] { "--http1.1", "--http2-prior-knowledge" })
        {
            Run("curl", "-sS", "-m", "50", version, "-o", got, $"http://{plane.Endpoint}/big");
            Assert.Equal(bytes, File.ReadAllBytes(got));
            Assert.Equal(
                "404",
                Run("curl", "-sS", "-m", "50", version, "-o", "/dev/null", "-w", "%{http_code}", $"http://{plane.Endpoint}/missing"));
        }
    }

    // h2load counts errors, so even one stream lost in a reload would show.
    [Fact]
    public void Reload_loses_no_stream()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/h2load"), "needs h2load: Debian package nghttp2-client");
        using var service = RealService.Prepare("/usr/sbin/nginx", "nginx-light");
        service.Write("big", "small file\n");
        Start(service, useHttp2: false);
        using var plane = new LoopbackDataPlane(_port, new HttpSettings());
        using var stop = new CancellationTokenSource();
        var reloads = 0;
        var reloading = Task.Factory.StartNew(
            () =>
            {
                while (!stop.Token.WaitHandle.WaitOne(20))
                {
                    reloads++;
                    plane.Plane.ReplacePool(plane.Pool with { Servers = [.. plane.Pool.Servers.Skip(reloads % 2)] });
                    plane.Plane.OpenFrontend(plane.Frontend with { MaxConnections = 1000 + reloads });
                }
            },
            TaskCreationOptions.LongRunning);

        var report = Run("h2load", "-n", "20000", "-c", "4", "-m", "100", $"http://{plane.Endpoint}/big");
        stop.Cancel();
        reloading.Wait();

        Assert.Contains("20000 succeeded, 0 failed", report);
        Assert.Contains("status codes: 20000 2xx", report);
        Assert.InRange(reloads, 2, int.MaxValue);
    }

    private void Start(RealService service, bool useHttp2)
    {
        if (useHttp2)
        {
            service.Start(
                [_port], Nghttpd, "--no-tls", "-a", "127.0.0.1", "-d", service.Folder, _port.ToString(CultureInfo.InvariantCulture));
        }
        else
        {
            service.StartNginx(
                [_port], $"keepalive_requests 1000000; server {{ listen 127.0.0.1:{_port} backlog=1000; root {service.Folder}; }}");
        }
    }

    private static string Run(string program, params string[] arguments)
    {
        var (status, output, error) = Shell.Try(program, arguments);
        Assert.True(status == 0, $"{program}: {status} {error}");
        return output;
    }
}
