using System.Net.Sockets;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace HaActors.Host.Tests.Proxy;

public sealed class UnixSocketServerTests : ConfiguredProxyTest
{
    private string SocketPath => Path.Combine(Files.Folder, "app.sock");

    [Theory]
    [InlineData("http", "h1")]
    [InlineData("http", "h2")]
    [InlineData("tcp", "h1")]
    public async Task Large_bodies_are_proxied_to_a_second_unix_socket_when_the_first_is_missing(string mode, string proto)
    {
        var text = string.Join(' ', Enumerable.Range(0, 500_000));
        await using var server = new TestServer(
            context => context.Response.WriteAsync(text),
            proto == "h2" ? HttpProtocols.Http2 : HttpProtocols.Http1,
            new UnixDomainSocketEndPoint(SocketPath));
        Configure("", $$"""
            ha.backends.local.proto = {{proto}}
            ha.backends.local.servers { a.address = "unix:{{SocketPath}}.missing", b.address = "unix:{{SocketPath}}" }
            ha.frontends.www.backend = local
            ha.frontends.www.mode = {{mode}}
            ha.frontends.www.timeout-http-keep-alive = null
            """);

        Assert.Equal(text, await (await SendAsync("POST", "/", text)).Content.ReadAsStringAsync());
        Assert.Equal(text, Assert.Single(server.Requests).Body);
    }

    [Theory]
    [InlineData("check.type = tcp", ProbeCode.L4OK)]
    [InlineData("check.type = tcp, servers.a.send-proxy = v2", ProbeCode.L4OK)]
    [InlineData("check.type = http", ProbeCode.L7OK)]
    public async Task Health_check_fails_until_the_unix_socket_exists(string check, ProbeCode success)
    {
        var backend = TestConfig.ReadValid(Backend($"{check}, check {{ inter = 1m, timeout = 1m }}")).Services.Backends[0];
        var probe = new ProbeFactory().Create("app", backend.Check!, backend.Servers[0]);
        Assert.Equal(ProbeCode.L4CON, (await probe.RunAsync(default)).Code);

        await using var server = new TestServer(_ => Task.CompletedTask, unixSocket: new UnixDomainSocketEndPoint(SocketPath));
        Assert.Equal(success, (await probe.RunAsync(default)).Code);
    }

    [Theory]
    [InlineData("source-client = true")]
    [InlineData("check.probed-by = 1")]
    [InlineData("check.type = icmp")]
    [InlineData("servers.a.template = 1")]
    public void Setting_that_needs_a_network_address_is_rejected_for_a_unix_socket_server(string key) =>
        Assert.StartsWith("a Unix socket cannot have", TestConfig.ReadSingleError(Backend(key)).Rule);

    [Fact]
    public void Unix_socket_server_is_rejected_in_kernel_mode() => Assert.Contains(
        "must not be a Unix socket",
        TestConfig.ReadSingleError(Backend("balance = roundrobin")
            + "\nha.frontends.www { bind = \"10.77.0.11:80\", mode = kernel, backend = app }").Rule);

    private string Backend(string keys) => TestConfig.Node + $"ha.backends.app {{ servers.a.address = \"unix:{SocketPath}\", {keys} }}";
}
