using System.Collections.Immutable;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy;

/// <summary>The open and closed frontends of a data plane. Applies their settings and listeners to the loops. Not thread-safe.</summary>
internal sealed class FrontendRegistry(LoopGroup loops, ResourceBudget budget, LiveCertificates certificates, PoolRegistry pools)
{
    private readonly SortedDictionary<string, SharedFrontend> _frontends = new(StringComparer.Ordinal);
    private readonly Dictionary<string, CompiledFrontend> _staged = [];
    private readonly BindTable _binds = new();
    private readonly SessionLimit _sessionLimit = new();
    private Dictionary<string, long> _oldSessions = [];

    /// <summary>The guard of the latest revision, which may still be open.</summary>
    public ClientGuard Guard { get; private set; } = new();

    public LimitRegistry Limits { get; } = new();

    public TicketKeyRing TicketKeys { get; } = new();

    public QuicRegistry Quic => field ??= new QuicRegistry(loops, _binds, TicketKeys);

    public int MaxSessions => _sessionLimit.MaxSessions;

    public bool IsEmpty => _frontends.Count == 0;

    public SharedFrontend? Find(string name) => _frontends.GetValueOrDefault(name);

    /// <inheritdoc cref="IDataPlane.OpenFrontendAsync"/>
    public void Open(FrontendSettings frontend, BindOpener opener)
    {
        var shared = Find(frontend.Name) ?? new SharedFrontend(frontend.Name, loops.All.Length, _sessionLimit);
        shared.SetOldSessions(_oldSessions.GetValueOrDefault(frontend.Name));
        // Load TLS before opening anything, so an unusable certificate changes nothing.
        var tls = frontend.Tls is null
            ? null
            : new TlsTerminator(
                frontend.Name, frontend.Tls with { ServesQuic = frontend.Http3 }, TicketKeys, certificates, shared.Loops[0].Tls);
        // Built off the loop threads, because compiling hundreds of regular expressions would stall traffic.
        HttpFrontend?[] http =
            [.. loops.All.Select(loop => frontend.Http is null ? null : new HttpFrontend(frontend.Http, loop, frontend.Name))];
        ConnectionRules?[] rules = [.. loops.All.Select(loop => ConnectionRules.Create(frontend, loop.Rules))];
        var wasOpen = _binds.ByFrontend.Contains(frontend.Name);
        var opened = _binds.OpenMissing(frontend, opener);
        var taken = _binds.Assign(frontend, opened);
        var tables = Limits.UpdateLimits(frontend.Name, frontend.Limits);
        ClientLimits[] limits = [.. loops.All.Select(loop => new ClientLimits(Guard, tables, frontend.Http is not null, loop))];
        _frontends[frontend.Name] = shared;
        var compiled = new CompiledFrontend(shared, frontend, tls, http, rules, limits);
        // A frontend that has nothing in common with the previous revision need not wait. Checks of that revision may connect to it.
        if (_binds.IsHolding && (wasOpen || taken.Count > 0 || frontend.ServedBackends().Any(pools.MayBeOutdated)))
        {
            _staged[frontend.Name] = compiled;
            return;
        }

        _staged.Remove(frontend.Name);
        Activate([compiled], replacePools: null);
    }

    public void Close(string frontend) => Close(_binds.Remove(bind => bind.Frontend == frontend));

    public void CloseAll() => Close(_binds.Remove(_ => true));

    /// <summary>Closes the frontends that wait for their revision, whose sockets a loop that stops may not know.</summary>
    public void CloseStaged() => Close(_binds.Remove(bind => _staged.ContainsKey(bind.Frontend)));

    /// <inheritdoc cref="IDataPlane.BeginRevision"/>
    public void BeginRevision()
    {
        _binds.IsHolding = true;
        pools.BeginRevision();
    }

    /// <inheritdoc cref="DataPlane.SetClientLists"/>
    public void SetClientLists(ClientLists lists)
    {
        if (_binds.IsHolding)
            Guard = new ClientGuard { Bans = Guard.Bans, Ports = Guard.Ports };
        Guard.ApplyLists(lists);
    }

    /// <inheritdoc cref="IDataPlane.CommitRevisionAsync"/>
    public void CommitRevision()
    {
        CompiledFrontend[] staged = [.. _staged.Values];
        _staged.Clear();
        _binds.IsHolding = false;
        Activate(staged, pools.CommitRevision());
        if (staged.Length > 0)
            RefreshCertificates();
    }

    /// <summary>Loads renewed certificates for use in new handshakes. Listeners and open connections are not affected.</summary>
    public void RefreshCertificates()
    {
        foreach (var shared in _frontends.Values)
        {
            if (shared.Settings?.Tls is null || shared.Loops[0].Tls is not { } previous || !previous.IsOutdated())
                continue;
            var renewed = previous.Renew();
            loops.Run((_, i) => shared.Loops[i].Tls = renewed);
        }
    }

    /// <summary>Sets the sessions that old workers have, also for frontends that open later.</summary>
    public void SetOldSessions(Dictionary<string, long> sessions)
    {
        _oldSessions = sessions;
        foreach (var (name, shared) in _frontends)
            shared.SetOldSessions(sessions.GetValueOrDefault(name));
    }

    public void SampleRates()
    {
        var binds = _binds.ByFrontend;
        foreach (var (name, shared) in _frontends)
            shared.SampleRates(binds[name]);
    }

    public void ResetPeaks()
    {
        foreach (var shared in _frontends.Values)
            shared.ResetPeaks();
    }

    public ImmutableArray<FrontendCounters> ReadCounters()
    {
        var binds = _binds.ByFrontend;
        return [.. _frontends.Select(entry => entry.Value.ReadCounters(entry.Key, isOpen: binds.Contains(entry.Key)))];
    }

    /// <summary>Applies frontends and pools between two events of each loop.</summary>
    private void Activate(CompiledFrontend[] frontends, Action<EventLoop>? replacePools)
    {
        var binds = _binds.ByFrontend;
        var quic = Quic;
        loops.Run((loop, i) =>
        {
            foreach (var (shared, settings, tls, http, rules, limits) in frontends)
            {
                shared.Loops[i].Apply(settings, loop, tls, http[i], rules[i], limits[i]);
                foreach (var bind in binds[settings.Name])
                    loop.Frontends.SetListener(shared.Loops[i], bind.Sockets[i]);
            }

            if (replacePools is not null)
            {
                foreach (var closed in _frontends.Values.Select(shared => shared.Loops[i]).Where(local => local.IsClosed))
                    closed.KeepBackendRules();
                // Also for the frontends that the revision has removed, or could not open.
                foreach (var shared in _frontends.Values)
                    shared.Loops[i].Limits?.Guard = Guard;
                replacePools(loop);
            }

            quic.FollowListeners(loop);
        });
        foreach (var frontend in frontends)
        {
            frontend.Shared.Settings = frontend.Settings;
            foreach (var socket in binds[frontend.Settings.Name].SelectMany(bind => bind.Sockets))
                ListenSockets.ApplySettings(socket, frontend.Settings);
        }

        Close(_binds.RemoveUnconfigured());
    }

    private void Close(List<Bind> removed)
    {
        if (removed.Count > 0)
        {
            var quic = Quic;
            loops.Run((loop, i) =>
            {
                foreach (var bind in removed)
                    loop.Frontends.RemoveListener(bind.Sockets[i]);
                quic.FollowListeners(loop);
            });
        }

        Guard.Ports = _binds.Ports;
        budget.Listeners = loops.All.Length * _binds.All.Sum(bind => Find(bind.Frontend) is { Settings.Http3: true } ? 2 : 1);
        _sessionLimit.MaxSessions = budget.MaxSessions(budget.Listeners);
    }

    /// <summary>A frontend that is ready for the loops. The arrays are indexed by loop.</summary>
    private sealed record CompiledFrontend(
        SharedFrontend Shared,
        FrontendSettings Settings,
        TlsTerminator? Tls,
        HttpFrontend?[] Http,
        ConnectionRules?[] Rules,
        ClientLimits[] Limits);
}
