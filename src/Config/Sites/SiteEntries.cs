using HaActors.Config.Routing;
using HaActors.Config.Scripts;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Sites;

/// <summary>Adds the entries of <c>ha.frontends</c> and <c>ha.backends</c> that sites need, merged with the operator's keys.</summary>
internal sealed class SiteEntries(ConfigObject ha, List<Site> sites, ConfigReadContext reading)
{
    // As in nginx. Clients and balancers often repeat or reuse at round times up to a minute, and a close then would cross their request.
    private const string IdleTimeout = "75s";

    // The operator's values of these keys extend the generated ones.
    private static readonly string[] RuleKeys = ["rules", "response-rules"];

    private readonly ConfigValue _origin = ha.Find("sites")!;

    /// <param name="sites">Empty if one of them is invalid.</param>
    public static ConfigObject Add(ConfigObject root, ConfigReadContext reading, out List<Site> sites)
    {
        var section = new Section(reading, root, ReferenceConf.Tree).GetSection("ha");
        reading.UserLists = UserListReader.Read(section);
        reading.Scripts = ScriptEntryReader.ReadAll(section);
        var earlierErrors = reading.Errors.Length;
        sites = SiteReader.Read(section);
        if (root.Find("ha") is not ConfigObject ha)
            return root;
        // The entries of an invalid site would only repeat its errors in generated terms.
        if (reading.Errors.Length > earlierErrors)
        {
            ha = WithoutCustomizations(ha, sites, reading);
            sites = [];
        }

        if (sites.Count > 0)
            ha = new SiteEntries(ha, sites, reading).AddEntries();
        return From(root).Set("ha", ha with { Fields = ha.Fields.RemoveAll(field => field.Key is "sites" or "site-defaults") }).Build();
    }

    /// <summary>Applies the operator's keys to a generated frontend or backend.</summary>
    /// <param name="defaults">Supplies the rules that the generated ones would otherwise hide.</param>
    public static ConfigObject Customize(ConfigObject generated, ConfigObject? own, ConfigObject? defaults)
    {
        var merged = From(generated with { Fields = ((ConfigObject)Merge(generated, own)!).Fields });
        foreach (var key in RuleKeys.Where(key => generated.Find(key) is not null))
            merged.SetList(key, [.. ItemsOf(generated.Find(key)), .. ItemsOf(own?.Find(key) ?? defaults?.Find(key))]);
        return merged.Build();
    }

    public static IEnumerable<string> TextsOf(ConfigValue? value) => ItemsOf(value).OfType<ConfigScalar>().Select(item => item.Text);

    public static ConfigValue[] ItemsOf(ConfigValue? value) => value switch
    {
        null => [],
        ConfigList list => [.. list.Items],
        _ => [value],
    };

    /// <summary>Removes the operator's keys for generated entries, which would be reported as incomplete on their own.</summary>
    private static ConfigObject WithoutCustomizations(ConfigObject ha, List<Site> sites, ConfigReadContext reading)
    {
        reading.OmittedBackends.UnionWith(sites.SelectMany(site => site.Routes).Select(route => route.Path.Backend));
        var frontends = sites.Select(site => site.OwnFrontend).OfType<string>().ToHashSet();
        return From(ha).Set("frontends", Remove("frontends", frontends))
            .Set("backends", Remove("backends", reading.OmittedBackends)).Build();

        ConfigObject? Remove(string key, HashSet<string> names) => ha.Find(key) is ConfigObject block
            ? block with { Fields = block.Fields.RemoveAll(entry => names.Contains(entry.Key) || IsShared(entry.Key)) }
            : null;

        static bool IsShared(string name) => name.StartsWith("sites-", StringComparison.Ordinal);
    }

    // Several sites may share a login service, so only their defaults apply to it.
    private ConfigValue? DefaultFailover => ha.Find(["site-defaults", "backend", "server-failover"])
        ?? ReferenceConf.Tree.Find(["ha", "site-defaults", "backend", "server-failover"]);

    private ConfigObject AddEntries()
    {
        var backends = new BlockBuilder(_origin);
        foreach (var route in sites.SelectMany(site => site.Routes))
        {
            var name = route.Path.Backend;
            if (backends.Find(name) is { } other)
                reading.Fail(route.Backend, $"has the same backend name as {other.Path}: {name}; remove or rename one");
            // A merged route stands in for its parent, so it needs the guards that are written under that backend's name.
            var written = route is { Path.Role: PathRole.Merged, Parent: { } parent } ? ha.Find(["backends", parent]) : null;
            AddBackend(name, route.Settings, written is ConfigObject own ? Customize(route.Backend, own, defaults: null) : route.Backend);
            if (route.Settings.Login is ForwardAuthAction login && route.LoginBackend is { } keys)
                backends.Set(login.Backend, From(keys).Set("server-failover", DefaultFailover));
        }

        var empty = new BlockBuilder(_origin).SetList("rules", []).Build();
        AddBackend(SiteSettings.UnknownBackend, new RouteSettings(RouteTarget.None), empty);
        if (sites.Exists(site => site.Settings is { UsesTls: true, Port: 0, OwnFrontend: null, AlsoServesHttp: false }))
            AddBackend(SiteSettings.RedirectBackend, new RouteSettings(RouteTarget.Https), empty);
        var frontends = new BlockBuilder(_origin);
        var served = sites.ToLookup(site => site.Settings.Frontend);
        if (sites.Exists(site => site.NeedsPort80))
        {
            var plain = sites.FindAll(site => site.Settings.IsServedBy(SiteSettings.PlainFrontend));
            frontends.Set(SiteSettings.PlainFrontend, CreateFrontend(SiteSettings.PlainFrontend, 80, plain));
        }

        foreach (var group in served.Where(group => group.Key != SiteSettings.PlainFrontend))
            frontends.Set(group.Key, CreateFrontend(group.Key, group.First().Port, group));
        return From(ha).Set("frontends", Combine("frontend", frontends)).Set("backends", Combine("backend", backends)).Build();

        void AddBackend(string name, RouteSettings route, ConfigObject keys)
        {
            backends.Set(name, keys);
            reading.Routes[name] = route;
        }
    }

    private ConfigValue Combine(string kind, BlockBuilder generated)
    {
        var written = ha.Find($"{kind}s") ?? new ConfigObject($"ha.{kind}s", _origin.Source, []);
        if (written is not ConfigObject block)
            return written;
        var all = From(block);
        foreach (var (name, value) in generated.Build().Fields.Where(field => all.Find(field.Key) is null or ConfigObject))
        {
            var entry = Customize((ConfigObject)value, (ConfigObject?)all.Find(name), ha.Find($"{kind}-defaults") as ConfigObject);
            entry = AddCertificates(entry, (ConfigObject)value, "certificates");
            all.Set(name, AddCertificates(entry, (ConfigObject)value, "internal-names") with { Path = $"{block.Path}.{name}" });
        }

        return all.Build();
    }

    /// <summary>Keeps the sites' certificates if the operator has given the frontend others.</summary>
    private static ConfigObject AddCertificates(ConfigObject entry, ConfigObject generated, string key)
    {
        if (generated.Find(["tls", key]) is not ConfigList files || entry.Find("tls") is not ConfigObject tls)
            return entry;
        return From(entry).Set("tls", From(tls).SetList(key, ItemsOf(tls.Find(key)).Union(files.Items))).Build();
    }

    /// <param name="rate">REQUESTS/PERIOD [by KEY] [if CONDITION]</param>
    private static BlockBuilder CreateLimit(ConfigScalar rate)
    {
        var (limit, condition) = KeySyntax.SplitCondition(rate.Text);
        var parts = limit.Split(" by ", 2, StringSplitOptions.TrimEntries);
        return new BlockBuilder(rate).Set("over", $"{parts.ElementAtOrDefault(1) ?? "src"} http-req-rate {parts[0]}")
            .Set("then", "deny 429").Set("if", condition.Length == 0 ? null : Derive(rate, condition));
    }

    private BlockBuilder CreateFrontend(string name, int port, IEnumerable<Site> served)
    {
        var limits = new BlockBuilder(_origin);
        var orders = new BlockBuilder(_origin);
        var secure = served.Where(site => site.UsesTls && site.Settings.Frontend == name).ToList();
        foreach (var site in secure)
            orders.Set(site.Id, site.Acme);
        foreach (var site in served)
        {
            foreach (var route in site.Routes)
            {
                if (route.RateLimit is not { } rate)
                    continue;
                limits.Set(route.Path.Backend, CreateLimit(rate).Set("counts", route.RateLimitCounts));
                reading.SiteLimits.Add($"ha.frontends.{name}.limits.{route.Path.Backend}");
            }
        }

        // The first certificate serves the names that no other has.
        var files = secure.OrderBy(site => site.Settings.HostNames.First() != SiteSettings.AnyHost)
            .SelectMany(site => site.Certificates).DistinctBy(file => file.Text);
        return new BlockBuilder(_origin).Set("mode", "http").Set("bind", $"*:{port}")
            .Set("backend", SiteSettings.UnknownBackend)
            .Set("http3", secure.Find(site => site.WantsHttp3)?.Http3)
            // With raw matching from frontend-defaults, another spelling of a path would bypass its password.
            .Set("path-matching", "normalized")
            .Set("timeout-http-keep-alive", ha.Find(["frontend-defaults", "timeout-http-keep-alive"]) ?? Derive(_origin, IdleTimeout))
            .SetList("rules", [])
            .Set("limits", Merge(ha.Find(["frontend-defaults", "limits"]), limits.Build()))
            .Set("tls", new BlockBuilder(_origin with { Path = $"ha.frontends.{name}.tls" })
                .SetList("certificates", files).Set("acme-certificates", orders)
                .SetList("internal-names", secure.SelectMany(site => site.InternalNames)));
    }
}
