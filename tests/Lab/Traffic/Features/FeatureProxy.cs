using System.Collections.Immutable;
using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic.Features;

/// <summary>A data plane on loopback, configured by HOCON, with the frontend www and the backend app of servers s1 and s2.</summary>
internal sealed class FeatureProxy(FeatureServers servers, bool isServerHttp2, Http3Bridge? bridge = null) : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public DataPlane Plane { get; } = new(loops: 2);

    public IPEndPoint Endpoint { get; } = TestPorts.NextEndpoint();

    /// <summary>Applies a configuration, as a start or a reload does. Servers of weight 0 take only bound clients.</summary>
    /// <param name="frontend">Keys of the frontend.</param>
    /// <param name="backend">Keys of the backend.</param>
    public FeatureProxy Load(string frontend = "", string backend = "")
    {
        File.WriteAllText(_file, $$"""
            ha.node { name = h1, interface = eth0, address = 10.77.0.11 }
            ha.frontends.www { bind = "{{Endpoint}}", mode = http, backend = app, timeout-http-keep-alive = 1h, timeout-client = 1h }
            ha.backends.app {
              proto = {{(isServerHttp2 ? "h2" : "h1")}}
              servers.s1.address = "127.0.0.1:{{servers.PortOf("s1", isServerHttp2)}}"
              servers.s2.address = "127.0.0.1:{{servers.PortOf("s2", isServerHttp2)}}"
            }
            ha.frontends.www { {{bridge?.FrontendKeys}} }
            ha.frontends.www { {{frontend}} }
            ha.backends.app { {{backend}} }
            """);
        var machine = new Interfaces(
            ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty.Add("eth0", [new IpPrefix(IPAddress.Parse("10.77.0.11"), 24)]));
        var result = new HaConfigReader(machine, "h1").ReadFile(_file, revision: 1);
        Assert.True(result.Errors.IsEmpty, string.Join('\n', result.Errors));
        var app = result.Settings!.Services.Backends.Single();
        var pool = app.Servers.ToLookup(server => server.Weight > 0, server => new PoolServer(server, IPAddress.Loopback));
        Plane.ReplacePool(new ServerPool(app, [.. pool[true]]) { BoundOnly = [.. pool[false]] });
        Plane.OpenFrontend(result.Settings.Services.Frontends.Single());
        // Every loop has the new settings before the next request.
        Plane.ListSessions(new SessionFilter(), 1);
        return this;
    }

    public FeatureClient Client(Protocol protocol)
    {
        var client = new FeatureClient(protocol, Endpoint, servers);
        bridge?.Attach((SocketsHttpHandler)client.InnerHandler!);
        return client;
    }

    public Task UntilAsync(Func<DataPlaneCounters, bool> condition) => Poll.UntilAsync(() => condition(Plane.ReadCounters()));

    public void Dispose()
    {
        Plane.Dispose();
        File.Delete(_file);
    }
}
