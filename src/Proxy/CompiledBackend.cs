using System.Collections.Immutable;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Stick;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy;

/// <summary>A backend of one configuration, for all loops. Used under the data plane's lock.</summary>
internal sealed class CompiledBackend(ServerPool pool, EventLoop[] loops)
{
    private ImmutableArray<HttpRules?> _http;
    private ImmutableArray<StickRule> _stickRules = [];
    private TlsConnector? _tls;

    /// <summary>The settings, with the servers that are usable now.</summary>
    public ServerPool Pool { get; private set; } = pool;

    public LoopBackend[] Loops { get; } = CreateLoops(pool.Name, loops);

    public PartInputs Inputs { get; private set; } = new([], []);

    public StickTable? Stick { get; set; }

    /// <summary>See <see cref="RouteSettings.SharedTables"/>.</summary>
    public ImmutableArray<StickTable> SharedTables { get; set; } = [];

    /// <summary>Compares everything except the servers.</summary>
    public bool HasPolicyOf(ServerPool other, SettingsComparer comparer) =>
        comparer.AreEqual(new ServerPool(Pool, []), new ServerPool(other, []));

    /// <exception cref="ListenException">A TLS file cannot be used.</exception>
    public void Compile(Compilation compilation, LiveCertificates certificates) => Inputs = compilation.Run(() =>
    {
        _http = [.. Loops.Select(backend => HttpRules.Create(Pool.Http, backend.Loop.Rules))];
        _stickRules = Pool.Balancing.Stick is { } stick ? [.. Loops.Select(backend => new StickRule(stick, backend.Loop.Rules))] : [];
        TryLoadTls(certificates);
    });

    /// <summary>Loads the TLS settings, unless the latest client certificate is loaded already.</summary>
    public bool TryLoadTls(LiveCertificates certificates)
    {
        var certificate = Pool.Tls?.Certificate is { } configured ? certificates.Resolve(configured) : null;
        if (Pool.Tls is null || (_tls is not null && _tls.Settings.Certificate?.Fingerprint == certificate?.Fingerprint))
            return false;
        _tls = new TlsConnector(Pool.Name, Pool.Tls with { Certificate = certificate });
        return true;
    }

    /// <summary>Returns a pool with the servers of another one. Its HTTP and TLS settings are those that were compiled.</summary>
    public ServerPool WithOwnSettings(ServerPool servers) => servers with { Http = Pool.Http, Tls = Pool.Tls };

    /// <summary>Takes other servers, and returns the plan for the loops.</summary>
    public PoolPlan SetServers(ServerPool servers, SharedBackend shared, bool isRetired)
    {
        Pool = WithOwnSettings(servers);
        var plan = shared.CreatePlan(Pool, Stick, isRetired);
        return plan with { Tls = _tls, Http = _http, StickRules = _stickRules, SharedTables = SharedTables };
    }

    private static LoopBackend[] CreateLoops(string name, EventLoop[] loops) => [.. loops.Select(loop => new LoopBackend(loop, name))];
}
