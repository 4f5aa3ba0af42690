using System.Globalization;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using static HaActors.Lab.Tests.Health.RealService;

namespace HaActors.Lab.Tests.Health;

/// <summary>grpc checks against gRPC's own server.</summary>
public sealed class GrpcTests
{
    private const string Package = "/usr/lib/python3/dist-packages/grpc/__init__.py";

    /// <summary>
    /// Runs a health service on a plaintext port and on a TLS port, and a second server with no services. Messages are raw bytes: field 1
    /// is the service name or its health status.
    /// </summary>
    private const string Server = """
        import grpc, sys
        from concurrent import futures

        def check(request, context):
            name = request[2:]
            if name == b"shop.Lost":
                context.abort(grpc.StatusCode.NOT_FOUND, "unknown service")
            return bytes([8, 2 if name == b"shop.Cart" else 1])

        clear, tls, empty, certificate, key = sys.argv[1:]
        service = grpc.server(futures.ThreadPoolExecutor(4))
        service.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": grpc.unary_unary_rpc_method_handler(check)})])
        service.add_insecure_port("127.0.0.1:" + clear)
        service.add_secure_port("127.0.0.1:" + tls, grpc.ssl_server_credentials([(open(key, "rb").read(), open(certificate, "rb").read())]))
        service.start()
        other = grpc.server(futures.ThreadPoolExecutor(1))
        other.add_insecure_port("127.0.0.1:" + empty)
        other.start()
        service.wait_for_termination()
        """;

    private readonly int _clear = FreePort();
    private readonly int _tls = FreePort();
    private readonly int _empty = FreePort();

    [Fact]
    public async Task Grpc_check_follows_the_server_state()
    {
        using var service = Prepare(Package, "python3-grpcio");
        string[] ports = [.. new[] { _clear, _tls, _empty }.Select(port => port.ToString(CultureInfo.InvariantCulture))];
        service.Start([_clear, _tls, _empty], "/usr/bin/python3", ["-c", Server, .. ports, service.CertificateFile, service.KeyFile]);

        await ExpectDetailAsync("SERVING", _clear, new GrpcProbeSettings("", null));
        await ExpectDetailAsync("NOT_SERVING", _clear, new GrpcProbeSettings("shop.Cart", null));
        await ExpectDetailAsync("NOT_FOUND: unknown service", _clear, new GrpcProbeSettings("shop.Lost", null));
        await ExpectDetailAsync("UNIMPLEMENTED: Method not found!", _empty, new GrpcProbeSettings("", null));
        await ExpectDetailAsync("NOT_SERVING", _tls, new GrpcProbeSettings("shop.Cart", service.Tls));
        await ExpectAsync(ProbeCode.L6RSP, _tls, new GrpcProbeSettings("", service.Tls with { CaFile = null }));
        await service.AssertStateTransitionsAsync(
            (_clear, new GrpcProbeSettings("", null), ProbeCode.L7OK, ProbeCode.L7TOUT),
            (_tls, new GrpcProbeSettings("", service.Tls), ProbeCode.L7OK, ProbeCode.L6TOUT));
    }

    private static async Task ExpectDetailAsync(string detail, int port, GrpcProbeSettings settings) =>
        Assert.Equal(detail, (await ProbeAsync(port, settings)).Detail);
}
