using System.Collections.Immutable;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Listening;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy;

/// <summary>The frontends of a data plane. Compiles them, and applies them and their listeners to the loops. Not thread-safe.</summary>
internal sealed class FrontendRegistry(LoopGroup loops, ResourceBudget budget, LiveCertificates certificates, LimitRegistry limits)
{
    private readonly SortedDictionary<string, SharedFrontend> _frontends = new(StringComparer.Ordinal);
    private readonly SessionLimit _sessionLimit = new();
    private Dictionary<string, CompiledFrontend> _active = [];
    private Dictionary<string, long> _oldSessions = [];

    public BindTable Binds { get; } = new();

    /// <summary>The client lists of the active configuration, and the bans.</summary>
    public ClientGuard Guard { get; private set; } = new();

    public LimitRegistry Limits => limits;

    public TicketKeyRing TicketKeys { get; } = new();

    public QuicRegistry Quic => field ??= new QuicRegistry(loops, Binds, TicketKeys);

    public int MaxSessions => _sessionLimit.MaxSessions;

    public ImmutableArray<FrontendSettings> Settings => [.. _active.Values.Select(frontend => frontend.Settings)];

    public LoopFrontend? Find(string name, int loop) => _active.GetValueOrDefault(name)?.Loops[loop];

    /// <summary>True if the client lists and the frontends stay as they are, apart from other sites.</summary>
    /// <param name="site">Null for a backend without one.</param>
    public bool AdmitsAlike(ProxyConfiguration configuration, string? site, Compilation next)
    {
        return next.Comparer.AreEqual(Guard.Lists, configuration.Clients) && _active.Values.All(known =>
            configuration.Frontends.FirstOrDefault(each => each.Name == known.Settings.Name) is { } frontend
            && next.Comparer.AreEqual(WithOwnSite(known.Settings), WithOwnSite(frontend))
            && next.IsUnchanged(known.Inputs with { Backends = [] }));

        FrontendSettings WithOwnSite(FrontendSettings frontend) => frontend.Http is { } http
            ? frontend with { Http = http with { Sites = http.Sites.RemoveAll(other => other.Name != site) } }
            : frontend;
    }

    /// <summary>Compiles the frontends that have changed, or that refer to a changed backend. The compilation activates them.</summary>
    public void Compile(ProxyConfiguration configuration, Compilation next)
    {
        var guard = Guard;
        if (!next.Comparer.AreEqual(guard.Lists, configuration.Clients))
        {
            guard = new ClientGuard { Bans = Guard.Bans, Ports = Guard.Ports };
            guard.ApplyLists(configuration.Clients);
        }

        var compiled = configuration.Frontends.ToDictionary(frontend => frontend.Name, frontend => Compile(frontend, guard, next));
        next.Commits.Add(() =>
        {
            Guard = guard;
            _active = compiled;
            Limits.RetainFrontends(compiled.Keys);
            Limits.Tracked.Activate(RateTableRegistry.ListTables(configuration));
        });
    }

    /// <summary>Switches each loop to the active configuration, between two of its events.</summary>
    /// <param name="binds">Any other endpoint keeps its previous frontend until <see cref="Listen"/> closes it.</param>
    /// <param name="changes">The changes of the backends.</param>
    public void Switch(List<Bind> binds, List<Action<EventLoop>> changes)
    {
        Binds.Assign(binds);
        var quic = Quic;
        loops.Run((loop, i) =>
        {
            changes.ForEach(change => change(loop));
            foreach (var (name, shared) in _frontends)
            {
                var former = shared.Loops[i].Latest;
                shared.Loops[i].Latest = Find(name, i);
                if (former is { IsRetired: true })
                    loop.Frontends.Retired.Add(former);
            }

            foreach (var bind in binds)
                loop.Frontends.SetListener(_active[bind.Frontend].Loops[i], bind.Sockets[i]);
            quic.FollowListeners(loop);
            loop.Frontends.Retired.Sweep();
        });
    }

    /// <summary>Listens on exactly these endpoints. The connections that are queued on any other one are served.</summary>
    public void Listen(List<Bind> binds)
    {
        var removed = Binds.Replace(binds);
        Guard.Ports = Binds.Ports;
        budget.Listeners = loops.All.Length * binds.Sum(bind => _active[bind.Frontend].Settings.Http3 ? 2 : 1);
        _sessionLimit.MaxSessions = budget.MaxSessions(budget.Listeners);
        foreach (var bind in binds)
        {
            foreach (var socket in bind.Sockets)
                ListenSockets.ApplySettings(socket, _active[bind.Frontend].Settings);
        }

        Switch(binds, [loop => removed.ForEach(bind => loop.Frontends.RemoveListener(bind.Sockets[loop.Index]))]);
    }

    /// <summary>Loads renewed certificates for use in new handshakes. Listeners and open connections are not affected.</summary>
    public void RefreshCertificates()
    {
        foreach (var frontend in _active.Values)
        {
            if (frontend.Loops[0].Tls is not { } previous || !previous.IsOutdated())
                continue;
            var renewed = previous.Renew();
            loops.Run((_, i) => frontend.Loops[i].Tls = renewed);
        }
    }

    /// <summary>Forgets the removed frontends that have no sessions left.</summary>
    public void Prune()
    {
        foreach (var name in _frontends.Keys.Except(_active.Keys).Except(Binds.All.Select(bind => bind.Frontend)).ToList())
        {
            if (!_frontends[name].HasSessions)
                _frontends.Remove(name);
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
        var binds = Binds.ByFrontend;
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
        var binds = Binds.ByFrontend;
        return [.. _frontends.Select(entry => entry.Value.ReadCounters(entry.Key, isOpen: binds.Contains(entry.Key)))];
    }

    private CompiledFrontend Compile(FrontendSettings frontend, ClientGuard guard, Compilation next)
    {
        var known = _active.GetValueOrDefault(frontend.Name);
        var (tls, tlsInputs) = LoadTls(frontend, known, next);
        if (known is not null && guard == Guard && tls == known.Loops[0].Tls && next.IsUnchanged(known.Inputs)
            && next.Comparer.AreEqual(known.Settings, frontend))
        {
            return known;
        }

        var shared = _frontends.GetValueOrDefault(frontend.Name) ?? new SharedFrontend(loops.All.Length, _sessionLimit);
        var tables = Limits.CreateLimits(frontend.Name, frontend.Limits, out var activateLimits);
        LoopFrontend[] locals = [];
        var inputs = next.Run(() => locals = [.. loops.All.Select(CompileFor)]);
        var backends = next.FindReachable(inputs);
        foreach (var (i, local) in locals.Index())
            local.Backends = [.. backends.Select(backend => backend.Loops[i])];
        next.Commits.Add(() =>
        {
            activateLimits();
            _frontends[frontend.Name] = shared;
            shared.MaxConnections = locals[0].MaxConnections;
            shared.SetOldSessions(_oldSessions.GetValueOrDefault(frontend.Name));
        });
        return new CompiledFrontend(frontend, locals, inputs, tlsInputs);

        LoopFrontend CompileFor(EventLoop loop) =>
            new(shared.Loops[loop.Index], frontend, loop, tls, new ClientLimits(guard, tables, frontend.Http is not null, loop));
    }

    private (TlsTerminator? Tls, PartInputs Inputs) LoadTls(FrontendSettings frontend, CompiledFrontend? known, Compilation next)
    {
        var tls = known?.Loops[0].Tls;
        if (frontend.Tls is not { } settings)
            return (null, new PartInputs([], []));
        // OpenSSL itself reads a certificate that comes without its content, so a change would go unnoticed.
        if (known is not null && known.Settings.Http3 == frontend.Http3 && next.Comparer.AreEqual(known.Settings.Tls, settings)
            && next.IsUnchanged(known.TlsInputs) && settings.Certificates.All(each => certificates.Resolve(each).Pem is not null))
        {
            return (tls, known.TlsInputs);
        }

        var inputs = next.Run(
            () => tls = new TlsTerminator(frontend.Name, settings with { ServesQuic = frontend.Http3 }, TicketKeys, certificates, tls));
        return (tls, inputs);
    }

    private sealed record CompiledFrontend(FrontendSettings Settings, LoopFrontend[] Loops, PartInputs Inputs, PartInputs TlsInputs);
}
