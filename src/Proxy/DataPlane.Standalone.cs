using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Listening;

namespace HaActors.Proxy;

/// <content>For a data plane without a node, as in tests and benchmarks. It binds its own sockets and reads its own files.</content>
public sealed partial class DataPlane
{
    private ProxyConfiguration Configuration => new(_frontends.Settings, _pools.Pools, Guard.Lists)
    {
        Closed = [.. _frontends.Settings.Select(frontend => frontend.Name).Except(_frontends.Binds.All.Select(bind => bind.Frontend))],
    };

    /// <exception cref="ListenException">A file cannot be used, or an endpoint cannot be bound. Nothing has changed.</exception>
    public void Apply(ProxyConfiguration configuration)
    {
        using var scope = _lock.EnterScope();
        List<Bind> binds = [];
        Apply(configuration, table =>
        {
            var plan = table.Plan(
                configuration.Listening(), (each, endpoint, isOwn) => ListenSockets.Open(each, endpoint, Loops.Length, isOwn));
            if (plan.Failures.Count == 0)
                return binds = plan.Binds;
            BindTable.Close(plan.Opened);
            throw plan.Failures.Values.First();
        });
        Listen(_ => binds);
        foreach (var frontend in configuration.Listening())
            _frontends.Quic.OpenOwn(frontend);
    }

    /// <summary>Applies the active configuration with this frontend added or replaced.</summary>
    public void OpenFrontend(FrontendSettings frontend)
    {
        using var scope = _lock.EnterScope();
        var active = Configuration.WithOpen(frontend.Name);
        Apply(active with { Frontends = active.Frontends.RemoveAll(each => each.Name == frontend.Name).Add(frontend) });
    }

    /// <summary>The ports are free when the call returns.</summary>
    public void CloseFrontend(string frontend) => Listen(table => [.. table.All.Where(bind => bind.Frontend != frontend)]);

    /// <summary>Replaces a backend's servers or, if its other settings differ too, applies the active configuration with it.</summary>
    public void ReplacePool(ServerPool pool)
    {
        using var scope = _lock.EnterScope();
        if (_pools.Find(pool.Name)?.HasPolicyOf(pool, new SettingsComparer()) == true)
            SetServers(pool);
        else
            Apply(Configuration with { Pools = _pools.Pools.SetItem(pool.Name, pool) });
    }
}
