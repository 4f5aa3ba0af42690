using Grpc.Core;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>Sends calls from .NET's gRPC client through the proxy to a service on Kestrel.</summary>
public sealed class GrpcCallTests : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly TestCa _authority = new();

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Every_kind_of_grpc_call_is_proxied_with_and_without_tls(bool isClientSecure, bool isServerSecure)
    {
        using var server = new TextServer(isServerSecure ? _authority.Issue("server") : null);
        using var plane = Plane(server, isClientSecure, isServerSecure);
        using var client = Client(plane);
        Assert.Equal(TextClient.ExpectedTranscript, await client.CallAllAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Failed_grpc_call_returns_its_status_and_trailers(bool isSecure)
    {
        using var server = new TextServer();
        using var plane = Plane(server, isSecure);
        using var client = Client(plane);
        var error = await Assert.ThrowsAsync<RpcException>(() => client.CallUnary(TextService.Fail).ResponseAsync);
        Assert.Equal((StatusCode.ResourceExhausted, TextService.FailureDetail), (error.StatusCode, error.Status.Detail));
        Assert.Equal("0", error.Trailers.GetValue("x-left"));
        Assert.Equal([0, 255, 10], error.Trailers.GetValueBytes("x-raw-bin"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Grpc_call_that_exceeds_its_deadline_is_terminated_on_both_client_and_server(bool isSecure)
    {
        using var server = new TextServer();
        using var plane = Plane(server, isSecure);
        using var client = Client(plane);
        // Warm up, because the first call is slow and could expire before it reaches the service.
        await client.CallUnary("hi").ResponseAsync;
        using var call = client.CallUnary(TextService.Wait, new CallOptions(deadline: DateTime.UtcNow.AddSeconds(3)));
        var error = await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
        Assert.Equal(StatusCode.DeadlineExceeded, error.StatusCode);
        Assert.Equal("/test.Texts/Unary", await server.Service.CancelledCalls.ReadAsync().AsTask().WaitAsync(WaitTimeout));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cancellation_reaches_the_service_and_other_calls_continue(bool isSecure)
    {
        using var server = new TextServer();
        using var plane = Plane(server, isSecure);
        using var client = Client(plane);
        using var other = client.CallDuplex();
        await AssertRoundTripAsync(other);
        using var call = client.CallDuplex();
        await AssertRoundTripAsync(call);

        call.Dispose();
        Assert.Equal("/test.Texts/Both", await server.Service.CancelledCalls.ReadAsync().AsTask().WaitAsync(WaitTimeout));

        await AssertRoundTripAsync(other);
        await other.RequestStream.CompleteAsync();
        Assert.False(await other.ResponseStream.MoveNext(default));
        Assert.Equal(StatusCode.OK, other.GetStatus().StatusCode);
        Assert.False(server.Service.CancelledCalls.TryRead(out _));
    }

    private static async Task AssertRoundTripAsync(AsyncDuplexStreamingCall<string, string> call)
    {
        await call.RequestStream.WriteAsync("hi");
        Assert.True(await call.ResponseStream.MoveNext(default));
        Assert.Equal("re:hi", call.ResponseStream.Current);
    }

    private TextClient Client(LoopbackDataPlane plane) => new($"{plane.Endpoint}", plane.Frontend.Tls is null ? null : _authority);

    private LoopbackDataPlane Plane(TextServer server, bool isClientSecure, bool isServerSecure = false)
    {
        var issued = _authority.Issue("proxy");
        var certificate = new TlsCertificate(issued.Certificate, issued.Key, ["proxy"], "1");
        return new LoopbackDataPlane(
            server.Port,
            new HttpSettings(),
            pool: new HttpPoolSettings { UsesHttp2 = true },
            tls: isClientSecure ? new TlsBindSettings([certificate], ["h2", "http/1.1"], TlsVersion.Tls12, null, false) : null,
            serverTls: isServerSecure ? new TlsServerSettings("server", true, _authority.CaFile) { Protocols = ["h2"] } : null);
    }
}
