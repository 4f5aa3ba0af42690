using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Host.Worker;
using HaActors.Net.Model;
using HaActors.Proxy.Log;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>The files are in a folder that only the node's account can enter.</summary>
[Trait("Tier", "Full")]
public sealed class WorkerResourceTests : WorkerTest
{
    [Fact]
    public async Task Worker_reaches_a_unix_socket_and_a_static_folder()
    {
        var socket = Path.Combine(Files.Folder, "app.sock");
        await using var server = new TestServer(
            context => context.Response.WriteAsync("unix"), unixSocket: new UnixDomainSocketEndPoint(socket));
        var root = Path.GetDirectoryName(Files.Write("site/index.html", "page"));
        Configure($$"""
            ha.frontends.www.rules = ["use-backend local if { path /local }"]
            ha.backends.local.servers { a.address = "unix:{{socket}}.missing", b.address = "unix:{{socket}}" }
            ha.backends.site.root = "{{root}}"
            """, backend: "site");

        var bodies = await Task.WhenAll(Enumerable.Range(0, 100).Select(i => GetAsync(i % 2 == 0 ? "/local" : "/")));

        Assert.Equal([("unix", 50), ("page", 50)], bodies.CountBy(body => body).Select(each => (each.Key, each.Value)));
        Assert.Contains("404", await GetAsync("/missing"));
    }

    [Fact]
    public async Task Log_follows_a_rotation_and_keeps_its_file_if_the_new_one_cannot_be_opened()
    {
        var file = Files.Write("logs/access.log", "");
        var moved = Path.Combine(Files.Folder, "moved");
        Proxy.ConfigureLog(new AccessLog(file, null, 1));
        Configure("ha.frontends.www.log-format = \"%HU\"");
        File.Move(file, $"{file}.1");
        await GetAsync("/before");
        await Poll.UntilAsync(() => File.ReadAllText($"{file}.1") == "/before\n");

        Proxy.ReopenLog();
        Directory.Move(Path.GetDirectoryName(file)!, moved);
        Assert.Equal($"{file}: No such file or directory", Assert.Throws<IOException>(Proxy.ReopenLog).Message);
        await KillWorkerAsync();
        await RestartWorkerAsync();
        await GetAsync("/after");
        Proxy.Dispose();

        Assert.Equal("/after\n", File.ReadAllText(Path.Combine(moved, "access.log")));
    }

    [Fact]
    public async Task Log_reaches_a_syslog_socket()
    {
        var endpoint = new UnixDomainSocketEndPoint(Path.Combine(Files.Folder, "log"));
        using var daemon = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        daemon.Bind(endpoint);
        Proxy.ConfigureLog(new AccessLog("", new SyslogTarget(endpoint, 16, "h1", "edge"), 1));
        Configure("ha.frontends.www.log-format = \"%HU\"");

        await GetAsync("/logged");

        var line = new byte[1024];
        var length = await daemon.ReceiveAsync(line).WaitAsync(Patience);
        Assert.EndsWith($" edge[{Environment.ProcessId}]: /logged", Encoding.UTF8.GetString(line, 0, length));
    }

    [Fact]
    public async Task Client_over_a_limit_is_reported_with_the_settings_of_the_node()
    {
        Configure("""ha.frontends.www.limits.fast { over = "src http-req-rate 1/1h", then = "ban 1h" }""");

        await GetAsync();
        await Record.ExceptionAsync(() => GetAsync());

        await Poll.UntilAsync(async () => (await Proxy.Limits.ReadLimitsAsync()).Single().Refused == 1);
        var hit = Assert.Single(await Proxy.Limits.TakeHitsAsync(10));
        Assert.Equal((IPNetwork.Parse("127.0.0.1/32"), new LimitAction.Ban(TimeSpan.FromHours(1))), (hit.Network, hit.Limit.Then));
        Assert.Equal("fast", Assert.Single(await Proxy.Limits.ReadCountsAsync().ToListAsync()).Limit);
    }
}
