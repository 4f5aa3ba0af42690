using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Connects the sites with their frontends and backends, after those have been read.</summary>
/// <param name="written">The configuration without the generated entries.</param>
internal sealed class SiteBinder(NodeConfiguration services, ConfigObject written, Interfaces interfaces, ConfigReadContext reading)
{
    private readonly OrderedDictionary<string, BackendSettings> _backends =
        new(services.Backends.Select(backend => KeyValuePair.Create(backend.Name, backend)));

    public NodeConfiguration Bind(List<Site> sites)
    {
        if (sites.Count == 0 || !sites.SelectMany(site => site.Routes).All(route => _backends.ContainsKey(route.Path.Backend)))
            return services;
        var bound = services with { Sites = [.. sites.Select(site => BindMonitors(site, BindBackends(site)))] };
        // Visitors reach a loopback bind with accept-proxy only through another proxy, which has the standard port.
        if (services.Frontends.FirstOrDefault(frontend => frontend.Name == SiteSettings.TlsFrontend) is { Binds: [var first, ..] } secure
            && !secure.Binds.Any(bind => bind.Port == 443)
            && !(secure.AcceptProxy && secure.Binds.All(bind => IPAddress.IsLoopback(bind.Address))))
        {
            ChangeRoute(SiteSettings.RedirectBackend, route => route with { HttpsPort = first.Port });
        }

        return bound with
        {
            Frontends = [.. services.Frontends.Select(frontend => BindFrontend(frontend, sites, bound))],
            Backends = [.. _backends.Values],
            NameLists = NameListReader.Bind(sites, bound, reading),
        };
    }

    private SiteSettings BindBackends(Site site)
    {
        var frontend = services.Frontends.FirstOrDefault(each => each.Name == site.Settings.Frontend);
        var identities = site.Routes.SelectMany(route => _backends[route.Path.Backend].Http.ListActions())
            .SelectMany(action => new HttpRule(null, action).IdentityHeaders()).Distinct().ToList();
        var internalRoots = InternalPaths.ListRoots(site.Settings.Backends.Select(name => _backends[name]));
        if (internalRoots.Count > 0)
            identities.AddRange(InternalPaths.ReservedHeaders);
        var hasServerTimeout = written.Find(["ha", "frontends", site.Settings.Frontend, "timeout-server"]) is not null
            || written.Find(["ha", "frontend-defaults", "timeout-server"]) is not null;
        var hasWaitingRoom = site.Routes.Any(route => route.WaitingRoomKey is not null);
        var folders = site.Settings.Backends.Select(name => _backends[name].Http.Folder).OfType<StaticFolder>().Distinct().ToList();
        // Each path follows the one that encloses it.
        foreach (var route in site.Routes.Reverse().OrderBy(route => route.Path.Role == PathRole.Merged))
        {
            var named = _backends[route.Path.Backend] with { Site = site.Settings.Name, Title = site.Settings.Name + route.Path.Prefix };
            named = InternalPaths.Exclude(named, internalRoots);
            named = ApplicationFolders.Bind(named, folders);
            if (route.HasDefaultCodings && !IsWritten(route, "compression", "algo"))
                named = WebDefaults.ChooseCodings(named);
            _backends[route.Path.Backend] = WebDefaults.Apply(named, frontend, hasServerTimeout, HasBalance(route));
            var login = route.Settings.Login?.ListBackends().FirstOrDefault();
            if (_backends.GetValueOrDefault(login ?? "") is { Servers: [var server, ..] } service)
                _backends[service.Name] = service with { Title = $"login {server.Address}" };
            if (identities.Count > 0)
                ChangeRoute(route.Path.Backend, settings => settings with { IdentityHeaders = [.. identities] });
            if (hasWaitingRoom)
                ChangeRoute(route.Path.Backend, settings => settings with { PassScope = site.Settings.Name });
            if (route.WaitingRoomKey is { } key)
                WaitingRoomReader.Validate(named, key, reading);
            if (route.Written is not null)
                RouteKeys.ValidateBackend(written.Find(["ha", "backends", named.Name]), runsScripts: named.Http.Php is not null, reading);
            if (route.Parent is not null)
                ShareServers(route, _backends[route.Path.Backend], _backends[route.Parent]);
        }

        foreach (var backend in SharedSessions.Bind(site, _backends))
            _backends[backend.Name] = backend;
        var groups = GroupServers(site.Settings.Backends.Reverse().Select(name => _backends[name]));
        var paths = from route in site.Routes
                    let backend = _backends[route.Path.Backend]
                    let hasNamedRules = written.Find(["ha", "backends", backend.Name, "rules"]) is not null
                    select route.Path with
                    {
                        Pool = backend.SharesServersOf ?? backend.Name,
                        Folder = backend.Http.Folder?.Root,
                        ClosesFolder = route.Settings.Response is not null && FindFolderAround(route.Path) is { } around
                            && ApplicationFolders.ClosesFolder(route.Path, around, reading),
                        ServerGroup = groups.GetValueOrDefault(backend.Name),
                        Guards = route.Path.Guards | (hasNamedRules ? GuardKinds.NamedRules : GuardKinds.None),
                    };
        return site.Settings with
        {
            Paths = [.. paths],
            HidesHttp3 = frontend is not null && HidesHttp3(site, frontend),
            HasListedNames = site.NameList is not null,
        };
    }

    /// <summary>Returns the <see cref="SitePath.ServerGroup"/> of each backend that has one.</summary>
    private static Dictionary<string, string> GroupServers(IEnumerable<BackendSettings> backends)
    {
        Dictionary<string, string> byBackend = [], byAddress = [];
        var servers = backends.Where(each => each.Http is { Route.Target: RouteTarget.Servers } and ({ Php: null } or { Folder: null }));
        foreach (var backend in servers)
        {
            // The servers of a FastCGI program may run any other one too.
            List<string> addresses = [backend.SharesServersOf ?? backend.Name];
            if (backend.Http.Php is null)
                addresses.AddRange(backend.Servers.Select(server => $"{server.Host.Replace("localhost", "127.0.0.1")}:{server.Port}"));
            var group = addresses.Select(address => byAddress.GetValueOrDefault(address)).OfType<string>().FirstOrDefault(backend.Name);
            byBackend[backend.Name] = group;
            addresses.ForEach(address => byAddress.TryAdd(address, group));
        }

        // A path that is sent to the servers of a route may name the content of any entry that has those servers.
        foreach (var backend in servers)
        {
            var joined = backend.Http.Route!.Routes.Select(route => byBackend.GetValueOrDefault(route.Backend)).ToHashSet();
            foreach (var name in joined.Count == 0 ? [] : byBackend.Keys.Where(name => joined.Contains(byBackend[name])).ToList())
                byBackend[name] = byBackend[backend.Name];
        }

        return byBackend;
    }

    private BackendSettings? FindFolderAround(SitePath entry) =>
        entry.Includes.Select(name => _backends.GetValueOrDefault(name)).FirstOrDefault(backend => backend?.Http.Folder is not null);

    private bool HasBalance(SiteRoute route) => route.Backend.Find("balance") is not null || IsWritten(route, "balance");

    /// <summary>True if the operator has set a key of the route's backend outside the site.</summary>
    private bool IsWritten(SiteRoute route, params string[] key) =>
        written.Find(["ha", "backend-defaults", .. key]) is not null
        || written.Find(["ha", "backends", route.Path.Backend, .. key]) is not null
        || (route.Path.Role == PathRole.Merged && written.Find(["ha", "backends", route.Parent!, .. key]) is not null);

    /// <summary>The first monitor that has the servers of a backend covers it.</summary>
    private SiteSettings BindMonitors(Site site, SiteSettings bound)
    {
        var open = site.Settings.Backends.Select(name => _backends[name]).ToList();
        var own = site.Monitor is null ? null : Cover(site.Monitor);
        List<MonitorSettings> ofRoutes = [];
        foreach (var monitor in site.RouteMonitors)
        {
            if (open.Exists(backend => backend.Name == monitor.Backend))
                ofRoutes.Add(Cover(monitor));
            else if (FindOwnKey(monitor) is { } unused)
                reading.Fail(unused, "has no effect, because the monitor of the site or of an earlier route requests the same servers");
        }

        return bound with { Monitor = own, RouteMonitors = [.. ofRoutes] };

        ConfigValue? FindOwnKey(MonitorSettings monitor) =>
            MonitorReader.ListOwn(site.Routes.First(route => route.Path.Backend == monitor.Backend)).FirstOrDefault();

        MonitorSettings Cover(MonitorSettings monitor)
        {
            var covered = open.FindAll(
                backend => backend.NeedsServers ? backend.HasServersOf(_backends[monitor.Backend]) : monitor.RouteName is null);
            open.RemoveAll(covered.Contains);
            foreach (var backend in covered)
                _backends[backend.Name] = backend with { UsesStatusProbe = false };
            return monitor with { Covered = [.. covered.Select(backend => backend.Name)], MaxHeadBytes = services.Node.BufferSize };
        }
    }

    private bool HidesHttp3(Site site, FrontendSettings frontend)
    {
        var own = written.Find(["ha", "frontends", frontend.Name, "http3"]);
        if (site.WantsHttp3 && !frontend.Http3 && own is not null)
            reading.Fail(site.Http3!, $"is turned off by {own.Path} at {own.Source}; remove one of them");
        var isOnForAll = (own ?? written.Find(["ha", "frontend-defaults", "http3"])) is ConfigScalar { Text: "on" or "true" or "yes" };
        return frontend.Http3 && !site.WantsHttp3 && (site.Http3 is not null || !isOnForAll);
    }

    private void ShareServers(SiteRoute route, BackendSettings backend, BackendSettings parent)
    {
        if (!backend.NeedsServers || backend.Discovery != parent.Discovery
            || !backend.Servers.Select(server => server.Identity()).SequenceEqual(parent.Servers.Select(server => server.Identity())))
        {
            return;
        }

        _backends[backend.Name] = ShareStickTable(backend, parent) with { SharesServersOf = parent.SharesServersOf ?? parent.Name };
        var isCustomized = new[] { backend, parent }.Any(each => written.Find(["ha", "backends", each.Name]) is not null);
        if (!route.ChangesPool && !isCustomized && parent.Servers.Any(server => server.MaxConnections > 0))
            ChangeRoute(backend.Name, settings => settings with { SlotsOf = parent.Http.Route!.SlotsOf ?? parent.Name });
    }

    // A session that begins in one path must be known in the others.
    private static BackendSettings ShareStickTable(BackendSettings backend, BackendSettings parent)
    {
        if (backend.Balancing.Stick is not { HasHashes: true } own || parent.Balancing.Stick is not { } outer
            || !new SettingsComparer().AreEqual(own, outer with { TableOf = null }))
        {
            return backend;
        }

        return backend with { Balancing = backend.Balancing with { Stick = own with { TableOf = outer.TableOf ?? parent.Name } } };
    }

    private void ChangeRoute(string name, Func<RouteSettings, RouteSettings> change)
    {
        if (_backends.GetValueOrDefault(name) is { Http.Route: { } route } backend)
            _backends[name] = backend with { Http = backend.Http with { Route = change(route) } };
    }

    private FrontendSettings BindFrontend(FrontendSettings frontend, List<Site> sites, NodeConfiguration bound)
    {
        var known = sites.Zip(bound.Sites).Where(site => site.Second.IsKnownTo(frontend.Name)).ToList();
        if (known.Count == 0 && !(frontend.Name == SiteSettings.PlainFrontend && sites.Exists(site => site.NeedsPort80)))
            return frontend;
        if (frontend.Http is not { } http)
        {
            reading.Fail($"ha.frontends.{frontend.Name}.mode", null, "must be http, to serve the sites", sites[0].Hosts[0].Source);
            return frontend;
        }

        ImmutableArray<SiteSettings> own = [.. known.Select(site => site.Second)];
        var tls = frontend.Tls;
        if (tls is not null && frontend.Name != SiteSettings.PlainFrontend)
        {
            var finder = new SiteCertificateFinder(tls.Certificates, reading);
            tls = tls with { OwnCertificates = finder.Find([.. known.Select(site => site.First)]) };
        }

        return AddIPv6(frontend) with { Http = http with { Sites = own }, Tls = tls };
    }

    /// <summary>Adds IPv6 to a generated bind, if the machine has it and no other frontend needs the port there.</summary>
    private FrontendSettings AddIPv6(FrontendSettings frontend)
    {
        if (written.Find(["ha", "frontends", frontend.Name, "bind"]) is not null || frontend.Binds is not [var generated]
            || !interfaces.ByName.Keys.Any(name => interfaces.AddressesOf(name, AddressFamily.InterNetworkV6).Any()))
        {
            return frontend;
        }

        var bind = new IPEndPoint(IPAddress.IPv6Any, generated.Port);
        return services.Frontends.Any(other => !other.Disabled && other.Binds.Any(bind.Overlaps))
            ? frontend
            : frontend with { Binds = [generated, bind], OptionalBinds = [bind] };
    }
}
