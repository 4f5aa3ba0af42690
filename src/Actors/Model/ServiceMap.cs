using System.Collections.Immutable;
using System.Net;
using System.Runtime.CompilerServices;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Model;

/// <summary>
/// How the sites, backends, frontends and VIPs of one configuration belong together, and the names that the operator wrote for them.
/// Generated names remain the keys of stored intent, reports, JSON and metrics. Immutable.
/// </summary>
public sealed class ServiceMap
{
    private static readonly ConditionalWeakTable<NodeConfiguration, ServiceMap> Maps = [];

    private readonly NodeConfiguration _settings;
    private readonly Dictionary<string, BackendSettings> _backends;
    private readonly Dictionary<string, SiteSettings> _sites;
    private readonly Dictionary<string, string> _monitors;
    private readonly ILookup<string, FrontendSettings> _frontends;
    private readonly ILookup<string, string> _logins;
    private readonly ILookup<string, string> _guarded;
    private readonly Lazy<ILookup<string, VipSettings>> _vips;
    private readonly Lazy<ImmutableArray<Entry>> _entries;
    private readonly Lazy<ILookup<string, Entry>> _entriesByBackend;
    private readonly Lazy<Dictionary<(string Backend, string Server), ServerSettings>> _servers;
    private readonly Lazy<ILookup<string, (string Backend, ServerSettings Server)>> _addresses;
    private readonly Lazy<Dictionary<string, string>> _pools;

    private ServiceMap(NodeConfiguration settings)
    {
        _settings = settings;
        _backends = settings.Backends.ToDictionary(backend => backend.Name);
        _sites = settings.Sites.SelectMany(site => site.Backends, (site, backend) => (backend, site)).ToDictionary();
        Monitors = [.. settings.Sites.SelectMany(site => site.ListMonitors())];
        _monitors = Monitors.SelectMany(each => each.Site.Monitor!.Covered, (each, backend) => (backend, each.Name)).ToDictionary();
        _frontends = settings.Frontends.SelectMany(frontend => frontend.ServedBackends().Distinct(), (frontend, name) => (frontend, name))
            .ToLookup(each => each.name, each => each.frontend);
        var logins = settings.Backends.Where(backend => _sites.ContainsKey(backend.Name))
            .SelectMany(FindLogins, (backend, login) => (backend.Name, Login: login)).ToList();
        _logins = logins.ToLookup(each => each.Name, each => each.Login);
        _guarded = logins.ToLookup(each => each.Login, each => each.Name);
        _vips = new(() => settings.Frontends
            .SelectMany(frontend => settings.Vips.Where(vip => Accepts(frontend, vip)), (frontend, vip) => (frontend.Name, vip))
            .ToLookup(each => each.Name, each => each.vip));
        _entries = new(() => [.. settings.Sites.Select(ToEntry), .. settings.Frontends.Select(ToEntry).OfType<Entry>()]);
        _entriesByBackend = new(() => Entries
            .SelectMany(entry => entry.Backends.Union(entry.Backends.SelectMany(LoginsOf)), (entry, backend) => (entry, backend))
            .ToLookup(each => each.backend, each => each.entry));
        _servers = new(() => AllServers.ToDictionary(each => (each.Backend, each.Server.Name), each => each.Server));
        _addresses = new(() => AllServers.ToLookup(each => each.Server.Address));
        _pools = new(() => settings.Sites.SelectMany(ListPools).ToDictionary());
    }

    /// <summary>The sites, then the services and other frontends.</summary>
    public ImmutableArray<Entry> Entries => _entries.Value;

    /// <inheritdoc cref="SiteSettings.ListMonitors"/>
    public ImmutableArray<(string Name, SiteSettings Site)> Monitors { get; }

    private IEnumerable<(string Backend, ServerSettings Server)> AllServers =>
        _settings.Backends.SelectMany(backend => backend.Servers, (backend, server) => (backend.Name, server));

    /// <summary>Returns the map of these settings, which is built only once.</summary>
    public static ServiceMap Of(NodeConfiguration settings) => Maps.GetValue(settings, each => new ServiceMap(each));

    public BackendSettings? FindBackend(string name) => _backends.GetValueOrDefault(name);

    public FrontendSettings? FindFrontend(string name) => _settings.Frontends.FirstOrDefault(frontend => frontend.Name == name);

    /// <summary>The entries that need a backend, also as their login service.</summary>
    public IEnumerable<Entry> EntriesOf(string backend) => _entriesByBackend.Value[backend];

    public ServerSettings? FindServer(string backend, string server) => _servers.Value.GetValueOrDefault((backend, server));

    /// <summary>The servers of all sites and backends that have exactly this address.</summary>
    public IEnumerable<(string Backend, ServerSettings Server)> ServersAt(string address) => _addresses.Value[address];

    /// <summary>Returns null if the backend belongs to no site.</summary>
    public SiteSettings? SiteOf(string backend) => _sites.GetValueOrDefault(backend);

    /// <summary>The backends of a site's paths, and last its own.</summary>
    public IEnumerable<string> BackendsOf(SiteSettings site) => site.Backends.Where(_backends.ContainsKey);

    /// <summary>The backends of the login services that must admit every request to a site or path.</summary>
    public IEnumerable<string> LoginsOf(string backend) => _logins[backend];

    /// <summary>The backends of the sites and paths that depend on a login service.</summary>
    public IEnumerable<string> GuardedBy(string login) => _guarded[login];

    /// <summary>The frontends that can route to a backend.</summary>
    public IEnumerable<FrontendSettings> FrontendsOf(string backend) => _frontends[backend];

    /// <summary>The VIPs on which a frontend accepts clients.</summary>
    public IEnumerable<VipSettings> VipsOf(FrontendSettings frontend) => _vips.Value[frontend.Name];

    /// <summary>Whether a backend is a path that only repeats the servers of its site.</summary>
    public bool SharesServers(string backend) => FindBackend(backend)?.SharesServersOf is not null;

    /// <summary>True if the monitor of a site or route decides whether the backend is down.</summary>
    public bool IsMonitored(string backend) => _monitors.ContainsKey(backend);

    /// <summary>Returns the name of that monitor among the <see cref="Monitors"/>, or null.</summary>
    public string? MonitorOf(string backend) => _monitors.GetValueOrDefault(backend);

    /// <summary>Returns the same name for all backends of one site that have the same servers.</summary>
    public string PoolOf(string backend) => _pools.Value.GetValueOrDefault(backend, backend);

    /// <inheritdoc cref="BackendPolicy.Title"/>
    public string TitleOf(string backend) => FindBackend(backend)?.Title ?? backend;

    /// <inheritdoc cref="ServerSettings.Title"/>
    public string TitleOf(string backend, string server) => FindServer(backend, server)?.Title ?? server;

    /// <inheritdoc cref="BackendSettings.KnowsByAddress"/>
    public bool IsKnownByAddress(ServerName name) =>
        FindServer(name.Backend, name.Server) is { } known && _backends[name.Backend].KnowsByAddress(known);

    /// <inheritdoc cref="BackendSettings.Describe(ServerSettings)"/>
    public string Describe(string backend, string server) =>
        FindServer(backend, server) is { } known ? _backends[backend].Describe(known) : $"{TitleOf(backend)}/{server}";

    /// <summary>Returns the backend that has this name or title. Returns other text unchanged.</summary>
    public string ResolveBackend(string text) => SelectBackends(text).LastOrDefault(text);

    /// <summary>Returns the name of the backend's only server with this name or address. Returns other text unchanged.</summary>
    public string ResolveServer(string backend, string text) =>
        text.Length > 0 && SelectServers(backend, text) is [var only] ? only.Server.Name : text;

    /// <summary>Returns the backends that an operator's text selects: a backend, a path of a site, or all those of a site.</summary>
    public IReadOnlyList<string> SelectBackends(string text)
    {
        if (_backends.ContainsKey(text))
            return [text];
        if (_settings.Backends.FirstOrDefault(each => each.Title == text && SiteOf(each.Name)?.Name != text) is { } exact)
            return [exact.Name];

        var host = text.Split('/')[0];
        var prefix = text[host.Length..].TrimEnd('/');
        if (_settings.Sites.FirstOrDefault(each => each.Hosts.Contains(host.ToLowerInvariant())) is not { } site)
            return [];
        return prefix.Length == 0
            ? [.. BackendsOf(site)]
            : [.. site.Paths.Where(path => path.Prefix == prefix).Select(path => path.Backend)];
    }

    /// <summary>Like <see cref="SelectBackends"/>, but also accepts a service or frontend. For commands that change nothing.</summary>
    public IReadOnlyList<string> SelectUsedBackends(string text) => SelectBackends(text) is [_, ..] backends
        ? backends
        : Entries.FirstOrDefault(entry => entry.Name == text)?.Backends ?? [];

    /// <summary>Returns the servers that an operator's texts select.</summary>
    /// <param name="backend">As for <see cref="SelectBackends"/>. Without a server, it may also be an address or a host.</param>
    /// <param name="server">A name, an address or a host; empty for all servers.</param>
    public IReadOnlyList<(string Backend, ServerSettings Server)> SelectServers(string backend, string server)
    {
        var backends = SelectBackends(backend);
        if (backends.Count == 0)
            return server.Length == 0 ? SelectAddress(backend) : [];

        var all = backends.SelectMany(name => _backends[name].Servers, (name, each) => (Backend: name, Server: each)).ToList();
        if (server.Length == 0)
            return all;
        var named = all.FindAll(each => each.Server.Name == server);
        return named.Count > 0 ? named : all.FindAll(each => IsAt(each.Server, server));
    }

    /// <summary>Returns the servers of all sites and backends that have this address, or that are on this host.</summary>
    /// <param name="onlyBackends">Null for all backends.</param>
    public IReadOnlyList<(string Backend, ServerSettings Server)> SelectAddress(
        string text, ImmutableHashSet<string>? onlyBackends = null) =>
        [.. AllServers.Where(each => IsAt(each.Server, text) && onlyBackends?.Contains(each.Backend) != false)];

    private static IEnumerable<string> FindLogins(BackendSettings backend) => backend.Http.Rules.Where(rule => rule.When is null)
        .Select(rule => rule.Action).Append(backend.Http.Route?.Login).Where(action => action is { IsLogin: true })
        .SelectMany(login => login!.ListBackends()).Distinct();

    private static bool IsAt(ServerSettings server, string text) =>
        text.Equals(server.Address, StringComparison.OrdinalIgnoreCase)
        || text.Trim('[', ']').Equals(server.Host, StringComparison.OrdinalIgnoreCase)
        || text.Equals(server.DnsName, StringComparison.OrdinalIgnoreCase);

    private static bool Accepts(FrontendSettings frontend, VipSettings vip) => frontend.Binds.Concat(frontend.Kernel?.UdpBinds ?? [])
        .Any(bind => vip.Addresses.Any(prefix => bind.Overlaps(new IPEndPoint(prefix.Address, bind.Port))));

    private IEnumerable<(string Backend, string Pool)> ListPools(SiteSettings site)
    {
        var backends = BackendsOf(site).Select(name => _backends[name]).Where(backend => backend.NeedsServers).ToList();
        return backends.Select(backend => (backend.Name, backends.First(backend.HasServersOf).Name));
    }

    private Entry ToEntry(SiteSettings site) => new(EntryKind.Site, site.Name, [.. FrontendsOf(site.Id)], [.. BackendsOf(site)]);

    // The sites stand for a frontend that has no servers of its own.
    private Entry? ToEntry(FrontendSettings frontend)
    {
        var own = frontend.ServedBackends().Distinct().Where(name => _backends.ContainsKey(name) && !_sites.ContainsKey(name))
            .OrderBy(name => name == frontend.Backend).ToList();
        if (frontend.Disabled || (frontend.Http is { Sites.IsEmpty: false } && !own.Exists(name => _backends[name].NeedsServers)))
            return null;
        return new(frontend.ServiceProtocol is null ? EntryKind.Frontend : EntryKind.Service, frontend.Name, [frontend], [.. own]);
    }
}
