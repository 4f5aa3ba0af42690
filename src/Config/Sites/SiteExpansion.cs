using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Sites;

/// <summary>Replaces <c>ha.sites</c> with ordinary frontends and backends, before those are read.</summary>
internal sealed class SiteExpansion(ConfigObject ha, List<Site> sites, ConfigReadContext reading)
{
    private const string RedirectBackend = "sites-redirect", UnknownBackend = "sites-unknown";

    // The operator's values of these keys extend the generated ones.
    private static readonly string[] RuleKeys = ["rules", "response-rules"];

    private readonly ConfigValue _origin = ha.Find("sites")!;

    public static ConfigObject Expand(ConfigObject root, ConfigReadContext reading, out ImmutableArray<SiteSettings> settings)
    {
        var earlierErrors = reading.Errors.Length;
        var sites = SiteReader.Read(new Section(reading, root, ReferenceConf.Tree).GetSection("ha"));
        settings = [.. sites.Select(site => site.ToSettings())];
        if (root.Find("ha") is not ConfigObject ha)
            return root;
        if (ha.Find("sites") is not null)
            ha = WithDefaultInterface(ha);
        // Expanding an invalid site would only repeat its errors in generated terms.
        if (sites.Count > 0 && reading.Errors.Length == earlierErrors)
            ha = new SiteExpansion(ha, sites, reading).AddEntries();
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

    private static ConfigValue[] ItemsOf(ConfigValue? value) => value switch
    {
        null => [],
        ConfigList list => [.. list.Items],
        _ => [value],
    };

    /// <summary>A single machine without VIPs needs no interface. Its cluster port then listens only on the loopback address.</summary>
    private static ConfigObject WithDefaultInterface(ConfigObject ha)
    {
        var own = ha.Find(["node", "interface"]) ?? ha.Find(["node", "address"]);
        if ((own ?? ha.Find(["cluster", "seeds"]) ?? ha.Find("vips")) is not null)
            return ha;
        var node = new BlockBuilder(ha with { Path = "ha.node" }).Set("interface", "lo");
        return From(ha).Set("node", Merge(node.Build(), ha.Find("node"))).Build();
    }

    /// <summary>Lower for a more specific name.</summary>
    private static int RankOf(ConfigScalar host) => host.Text[0] == '*' ? -host.Text.Length : int.MinValue;

    private static string MatchHosts(IEnumerable<ConfigScalar> hosts) => $"{{ host {string.Join(' ', hosts.Select(host => host.Text))} }}";

    private ConfigObject AddEntries()
    {
        var backends = new BlockBuilder(_origin);
        foreach (var route in sites.SelectMany(site => site.Routes))
        {
            if (backends.Find(route.BackendName) is { } other)
                reading.Fail(route.Backend, $"has the same backend name as {other.Path}: {route.BackendName}; remove or rename one");
            backends.Set(route.BackendName, route.Backend);
        }

        backends.Set(UnknownBackend, new BlockBuilder(_origin).Set("rules", "deny 404"));
        var frontends = new BlockBuilder(_origin).Set("sites-http", CreateFrontend("sites-http", isTls: false));
        if (sites.Exists(site => site.UsesTls))
        {
            backends.Set(RedirectBackend, new BlockBuilder(_origin).Set("rules", "redirect scheme https code 308"));
            frontends.Set(SiteSettings.TlsFrontend, CreateFrontend(SiteSettings.TlsFrontend, isTls: true));
        }

        return From(ha).Set("frontends", Combine("frontend", frontends)).Set("backends", Combine("backend", backends)).Build();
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
            all.Set(name, AddCertificates(entry, (ConfigObject)value) with { Path = $"{block.Path}.{name}" });
        }

        return all.Build();
    }

    /// <summary>Keeps the sites' certificate files if the operator has given the frontend others.</summary>
    private static ConfigObject AddCertificates(ConfigObject entry, ConfigObject generated)
    {
        if (generated.Find(["tls", "certificates"]) is not ConfigList files || entry.Find("tls") is not ConfigObject tls)
            return entry;
        return From(entry).Set("tls", From(tls).SetList("certificates", ItemsOf(tls.Find("certificates")).Union(files.Items))).Build();
    }

    private BlockBuilder CreateFrontend(string name, bool isTls)
    {
        var served = sites.FindAll(site => site.UsesTls == isTls);
        var limits = new BlockBuilder(_origin);
        var orders = new BlockBuilder(_origin);
        foreach (var site in served)
        {
            limits.Set(site.Id, CreateLimit(site));
            orders.Set(site.Id, site.Acme);
        }

        var files = served.Where(site => site.UsesTls).SelectMany(site => site.Certificates).DistinctBy(file => file.Text);
        return new BlockBuilder(_origin).Set("mode", "http").Set("bind", isTls ? "*:443" : "*:80").Set("backend", UnknownBackend)
            // With raw matching from frontend-defaults, another spelling of a path would bypass its password.
            .Set("path-matching", "normalized")
            .SetList("rules", CreateRoutes(isTls))
            .Set("limits", Merge(ha.Find(["frontend-defaults", "limits"]), limits.Build()))
            .Set("tls", new BlockBuilder(_origin with { Path = $"ha.frontends.{name}.tls" })
                .SetList("certificates", files).Set("acme-certificates", orders));
    }

    private IEnumerable<ConfigScalar> CreateRoutes(bool isTls)
    {
        var groups = from site in sites
                     where site.UsesTls || !isTls
                     from hosts in site.Hosts.GroupBy(RankOf)
                     orderby hosts.Key
                     select (site, MatchHosts(hosts));
        foreach (var (site, hosts) in groups)
        {
            if (site.UsesTls != isTls)
            {
                yield return Derive(site.Hosts[0], $"use-backend {RedirectBackend} if {hosts}");
                continue;
            }

            foreach (var (prefix, name, backend) in site.Routes)
            {
                var path = prefix.Length == 0 ? "" : $" ( {{ path {prefix} }} or {{ path-beg {prefix}/ }} )";
                yield return Derive(backend, $"use-backend {name} if {hosts}{path}");
            }
        }
    }

    private ConfigObject? CreateLimit(Site site)
    {
        if (site.RateLimit is not { } rate)
            return null;
        return new BlockBuilder(rate).Set("over", $"src http-req-rate {rate.Text}").Set("then", "deny 429")
            .Set("if", string.Join(" or ", site.Hosts.Select(MatchOnly))).Build();

        // A wildcard does not count the requests for more specific names.
        string MatchOnly(ConfigScalar host)
        {
            var covered = sites.SelectMany(other => other.Hosts)
                .Where(other => host.Text[0] == '*' && other != host && other.Text.EndsWith(host.Text[1..], StringComparison.Ordinal))
                .ToList();
            return covered.Count == 0 ? MatchHosts([host]) : $"( {MatchHosts([host])} and not {MatchHosts(covered)} )";
        }
    }
}
