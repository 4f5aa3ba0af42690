using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using HaActors.Host.Worker;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Protocol;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Runs the proxy in a real worker process, with a frontend "www" and a backend "app" whose server responds with "app".</summary>
public abstract class WorkerTest : IAsyncLifetime
{
    private protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private protected static readonly WorkerOptions Options = new(
        [Path.Combine(AppContext.BaseDirectory, "haactors"), "worker"], new ProxyLimits(NodeSettings.MinBufferSize, 16, 0, 0))
    {
        Loops = 2,
    };

    private readonly Channel<WorkerFailure?> _changes = Channel.CreateUnbounded<WorkerFailure?>();

    protected WorkerTest() => Proxy = CreateProxy();

    private protected WorkerProxy Proxy { get; set; }

    private protected TestServer App { get; } = new(context => context.Response.WriteAsync($"app{context.Request.Headers["x-note"]}"));

    private protected TempFiles Files { get; } = new();

    private protected IPEndPoint Endpoint { get; } = TestPorts.NextEndpoint();

    public async ValueTask InitializeAsync() => await Proxy.Started;

    public async ValueTask DisposeAsync()
    {
        Proxy.Dispose();
        Files.Dispose();
        await App.DisposeAsync();
    }

    /// <summary>Completes the request of <see cref="BeginRequestAsync"/>, and returns the body of the response.</summary>
    private protected static async Task<string> EndRequestAsync(TcpClient client)
    {
        using (client)
        {
            await client.GetStream().WriteAsync("\r\n"u8.ToArray());
            return (await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Patience)).Split("\r\n\r\n")[^1];
        }
    }

    private protected WorkerProxy CreateProxy(ProxyHandoff? inherited = null)
    {
        var proxy = new WorkerProxy(Options, new TestLogger(_ => { }), inherited);
        proxy.Worker.Observer = change => _changes.Writer.TryWrite(change);
        return proxy;
    }

    /// <summary>Starts the proxy, or reloads it.</summary>
    private protected void Configure(string more = "", string backend = "app", IPEndPoint? endpoint = null)
    {
        var services = TestConfig.ReadValid(TestConfig.Node + $$"""
            ha.backends.app.servers.s1.address = "{{App.Endpoint}}"
            ha.frontends.www { bind = "{{endpoint ?? Endpoint}}", mode = http, backend = {{backend}}, timeout-http-request = 5m }
            {{more}}
            """).Services;
        var pools = services.Backends.Select(
            each => new ServerPool(each, [.. each.Servers.Select(server => new PoolServer(server, IPAddress.Loopback))]));
        Proxy.Apply(
            new(services.Frontends, pools.ToImmutableDictionary(pool => pool.Name), services.Clients) { Downloads = services.Downloads });
    }

    /// <summary>Sends a request without the empty line that ends it.</summary>
    private protected async Task<TcpClient> BeginRequestAsync(string target = "/", IPEndPoint? endpoint = null)
    {
        var client = new TcpClient();
        await client.ConnectAsync(endpoint ?? Endpoint);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"GET {target} HTTP/1.0\r\nHost: a.example\r\n"));
        return client;
    }

    private protected async Task<string> GetAsync(string target = "/", IPEndPoint? endpoint = null) =>
        await EndRequestAsync(await BeginRequestAsync(target, endpoint));

    // A process that another test is starting can hold the socket for a moment, so the client may also be reset.
    private protected async Task AssertClosedAsync(IPEndPoint endpoint) =>
        Assert.True(await Record.ExceptionAsync(() => GetAsync(endpoint: endpoint)) is SocketException or IOException);

    private protected async Task KillWorkerAsync()
    {
        using (var worker = Process.GetProcessById(Proxy.WorkerId!.Value))
            worker.Kill();
        Assert.True((await NextChangeAsync())?.HasRun);
    }

    private protected async Task RestartWorkerAsync()
    {
        Proxy.Worker.Restart();
        Assert.Null(await NextChangeAsync());
    }

    private Task<WorkerFailure?> NextChangeAsync() => _changes.Reader.ReadAsync().AsTask().WaitAsync(Patience);
}
