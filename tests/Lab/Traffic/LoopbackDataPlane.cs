using System.Net;
using HaActors.Lab.Tests.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>An in-process data plane on loopback, in front of one real server that is listed twice in the pool.</summary>
internal sealed class LoopbackDataPlane : IDisposable
{
    private static readonly TrafficTimeouts Timeouts = new(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(60));

    private readonly DataPlane _plane = new(loops: 2);

    /// <param name="http">Null for mode tcp.</param>
    /// <param name="tls">TLS towards clients.</param>
    /// <param name="serverTls">TLS towards the server.</param>
    public LoopbackDataPlane(
        int server, HttpSettings? http, ProxyHeader header = ProxyHeader.None, bool acceptsProxy = false, HttpPoolSettings? pool = null,
        TlsBindSettings? tls = null, TlsServerSettings? serverTls = null)
    {
        Frontend = new FrontendSettings("www", [new IPEndPoint(IPAddress.Loopback, RealService.FreePort())], "app", 1000, Timeouts)
        {
            Http = http,
            AcceptProxy = acceptsProxy,
            Tls = tls,
        };
        Pool = new ServerPool("app", BalanceAlgorithm.RoundRobin,
            [
                .. new[] { "s1", "s2" }.Select(name =>
                    new PoolServer(name, new IPEndPoint(IPAddress.Loopback, server), 100) { SendProxy = header }),
            ])
        { Http = pool ?? new HttpPoolSettings(), Tls = serverTls };
        Plane.ReplacePool(Pool);
        Plane.OpenFrontend(Frontend);
    }

    public DataPlane Plane => _plane;

    public FrontendSettings Frontend { get; }

    public ServerPool Pool { get; }

    public IPEndPoint Endpoint => Frontend.Binds[0];

    /// <summary>Counters of the frontend.</summary>
    public FrontendCounters Read() => _plane.ReadCounters().Frontends.Single();

    public void Dispose() => _plane.Dispose();
}
