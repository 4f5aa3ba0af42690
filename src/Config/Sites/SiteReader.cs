using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Config.Tls;

namespace HaActors.Config.Sites;

/// <summary>Reads <c>ha.sites</c>. Values that go into a frontend or backend unchanged are validated there.</summary>
internal static class SiteReader
{
    public static List<Site> Read(Section ha)
    {
        var defaults = ha.GetSection("site-defaults");
        foreach (var (key, _) in ((ConfigObject)ReferenceConf.Tree.Find(["ha", "site-defaults"])!).Fields)
            defaults.Find(key);
        // The only key of this block that has a built-in value. The sites' backends validate it.
        if (defaults.Find("backend") is ConfigObject)
            defaults.GetSection("backend").Find("server-failover");
        CorsReader.ReadBlock(defaults.GetSection("cors"));
        JwtReader.CheckDefaults(defaults);
        defaults.RejectUnknownKeys();

        var sites = new List<Site>();
        foreach (var (name, value) in ha.GetBlock("sites")?.Fields ?? [])
        {
            if (value is ConfigObject block && IsSite(name, block))
                sites.Add(ReadSite(name, block, defaults, ha.Find("backend-defaults") as ConfigObject));
            else
                ha.Reading.Fail(value, "must be a host name in quotes with a block: \"www.example.com\" { to = \"10.0.0.21:8080\" }");
        }

        var seen = new Dictionary<string, ConfigScalar>();
        foreach (var host in sites.SelectMany(site => site.Hosts).Where(host => !seen.TryAdd(host.Text, host)))
            ha.Reading.Fail(host, $"is already served by {seen[host.Text].Path} at {seen[host.Text].Source}");
        foreach (var shared in sites.Where(site => site.OwnFrontend is not null).GroupBy(site => site.OwnFrontend))
        {
            if (shared.DistinctBy(site => (site.Port, site.UsesTls)).ToList() is [var first, var other, ..])
                ha.Reading.Fail(other.Hosts[0], $"has the frontend-name of {first.Settings.Name}, so it needs the same port and https");
        }

        LoginSiteCheck.Run(sites, ha.Reading);
        return sites;
    }

    // A name without quotes is parsed as nested blocks, and a label of it may be "name".
    private static bool IsSite(string key, ConfigObject block) => key.AsSpan().ContainsAny(".:*") || key == "localhost"
        || RouteReader.HasTarget(block) || block.Find("paths") is not null || block.Find("name") is ConfigScalar;

    private static Site ReadSite(string name, ConfigObject block, Section defaults, ConfigObject? backendDefaults)
    {
        var section = defaults.DefaultsFor(block);
        var ownName = section.Find("name") is null ? null : section.GetScalar("name");
        var address = SiteName.Read(ownName ?? BlockBuilder.Derive(block, name), section.Reading);
        var aliases = section.Find("aliases") is null ? [] : section.GetList("aliases");
        ConfigScalar[] names = [address.Host, .. aliases.Select(alias => SiteName.ReadHost(alias, section.Reading))];
        var certificates = section.GetList("certificate");
        var isInternal = certificates is [var only] && InternalCaReader.IsKeyword(only);
        if (isInternal)
            certificates = [];
        var lacksCertificate = address.IsForAnyHost && certificates.IsEmpty;
        var usesTls = section.GetBool("https") && (block.Find("https") is not null || !(lacksCertificate || address.Port == 80));
        if (usesTls && lacksCertificate)
            section.Reading.Fail(block.Find("https")!, "needs certificate, because a CA issues none for any host");
        ReadKey(section, [.. certificates]);
        ConfigScalar[] hosts = [.. names.Select(host => address.WithPort(host, usesTls))];
        var usesAcme = usesTls && certificates.IsEmpty && !isInternal;
        var acme = (ConfigObject?)BlockBuilder.Merge(defaults.GetBlock("acme"), section.GetBlock("acme"));
        if (isInternal && address.IsForAnyHost && block.Find("certificate") is { } nameless)
            section.Reading.Fail(nameless, "needs a site with a name or an address, such as \"localhost:8443\"");
        else if (!usesTls && block.Find("certificate") is { } unusedFile)
            section.Reading.Fail(unusedFile, "needs https = on");
        var wantsHttp3 = section.GetBool("http3");
        if (wantsHttp3 && !usesTls && block.Find("http3") is { } unusedHttp3)
            section.Reading.Fail(unusedHttp3, "needs https = on");
        if (!usesAcme && block.Find("acme") is { } unusedAcme)
            section.Reading.Fail(unusedAcme, "needs https = on, without certificate");
        if (acme?.Find("names") is { } ownNames)
            section.Reading.Fail(ownNames, "is set by the site; add names with aliases = [\"www.example.com\"]");
        var frontend = TargetReader.ReadName(section, "frontend-name");
        var plainHttp = PlainHttpCheck.ReadKey(section, canRedirect: usesTls && frontend is null && !hosts[0].Text.Contains(':'));
        var cookies = new CookieSecurity(usesTls, AlsoServesHttp: plainHttp is not null, backendDefaults);
        var whole = new RouteReader(hosts[0].Text, PathKey.WholeSite, block, section, cookies, parent: null);
        // A wildcard may exist only for its certificate.
        var routes = ReadPaths(section, whole, needsTarget: !usesTls || address.Host.Text is not ['*', '.', ..]);
        var site = new Site([.. hosts], usesTls, [.. routes.Select(route => route.Read(defaults))], frontend, plainHttp)
        {
            Certificates = certificates,
            InternalNames = isInternal && usesTls ? [.. names] : [],
            Acme = usesAcme ? BlockBuilder.From(block with { Fields = acme?.Fields ?? [] }).SetList("names", names).Build() : null,
            Http3 = section.Find("http3") is { } http3 && !ReferenceConf.IsDefault(http3) ? http3 : null,
            WantsHttp3 = wantsHttp3 && usesTls,
        };
        site = site with
        {
            Monitor = MonitorReader.Read(section, site.Routes),
            RouteMonitors = MonitorReader.ReadOfRoutes(section, site.Routes),
            NameList = NameListReader.Read(section, site),
        };
        section.RejectUnknownKeys();
        return site;
    }

    private static void ReadKey(Section site, ConfigScalar[] certificates)
    {
        // The default key belongs to the default certificate.
        if (site.Find("key") is not null && site.FindOwn("key") is null && (site.FindOwn("certificate") is not null || certificates is []))
            return;
        if (CertificateFiles.ReadKey(site, certificates.Length) is { } key)
            site.Reading.SiteKeyFiles[certificates[0].Text] = key;
    }

    /// <summary>Returns the routes in the order in which they are matched.</summary>
    private static List<RouteReader> ReadPaths(Section site, RouteReader whole, bool needsTarget)
    {
        var entries = new List<(PathKey Key, ConfigObject Block)>();
        foreach (var (text, value) in site.GetBlock("paths")?.Fields ?? [])
        {
            if (value is not ConfigObject block)
                site.Reading.Fail(value, PathKey.Rule);
            else if (RuleErrors.ParseOrReport(site.Reading, BlockBuilder.Derive(block, text), () => PathKey.Parse(text)) is { } key)
                entries.Add((key, block));
        }

        List<RouteReader> prefixes = [whole];
        foreach (var (key, block) in entries.Where(entry => entry.Key.Pattern is null).OrderBy(entry => entry.Key.Text.Length))
            prefixes.Insert(0, Create(key, block));
        if (entries.Count == 0 && !whole.Responds && needsTarget)
            site.Reading.Fail(site.Path, null, "needs to = [\"HOST:PORT\"], root = \"/FOLDER\", redirect or respond", site.Source);
        var patterns = entries.Where(entry => entry.Key.Pattern is not null).Select(entry => Create(entry.Key, entry.Block)).ToList();
        GuardExemptions.Resolve(patterns, site.Reading);
        GuardExemptions.RefuseUseless([.. patterns, .. prefixes], site.Reading);
        List<RouteReader> all = [.. patterns, .. BackendMerger.Run(patterns, prefixes, site.Reading), .. prefixes];
        return [.. RouteReader.ListRouteBackends(all), .. all];

        RouteReader Create(PathKey key, ConfigObject block) => prefixes.First(other => other.Path.Encloses(key)).CreateChild(key, block);
    }
}
