using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;

namespace HaActors.Config.Sites;

/// <summary>Reads <c>ha.sites</c>. Values that go into a frontend or backend unchanged are validated there.</summary>
internal static partial class SiteReader
{
    public static List<Site> Read(Section ha)
    {
        var defaults = ha.GetSection("site-defaults");
        foreach (var (key, _) in ((ConfigObject)ReferenceConf.Tree.Find(["ha", "site-defaults"])!).Fields)
            defaults.Find(key);
        defaults.RejectUnknownKeys();

        var sites = new List<Site>();
        foreach (var (name, value) in ha.GetBlock("sites")?.Fields ?? [])
        {
            if (value is ConfigObject block && (name.Contains('.') || SiteBackend.HasTarget(block) || block.Find("paths") is not null))
                sites.Add(ReadSite(name, block, defaults));
            else
                ha.Reading.Fail(value, "must be a host name in quotes with a block: \"www.example.com\" { to = \"10.0.0.21:8080\" }");
        }

        var seen = new Dictionary<string, ConfigScalar>();
        foreach (var host in sites.SelectMany(site => site.Hosts).Where(host => !seen.TryAdd(host.Text, host)))
            ha.Reading.Fail(host, $"is already served by {seen[host.Text].Path} at {seen[host.Text].Source}");
        return sites;
    }

    private static Site ReadSite(string name, ConfigObject block, Section defaults)
    {
        var section = defaults.DefaultsFor(block);
        var hosts = ReadHosts(section, BlockBuilder.Derive(block, name));
        var usesTls = section.GetBool("https");
        var certificates = section.GetList("certificate");
        var usesAcme = usesTls && certificates.IsEmpty;
        var acme = (ConfigObject?)BlockBuilder.Merge(defaults.GetBlock("acme"), section.GetBlock("acme"));
        if (!usesTls && block.Find("certificate") is { } unusedFile)
            section.Reading.Fail(unusedFile, "needs https = on");
        if (!usesAcme && block.Find("acme") is { } unusedAcme)
            section.Reading.Fail(unusedAcme, "needs https = on, without certificate");
        if (acme?.Find("names") is { } names)
            section.Reading.Fail(names, "is set by the site; add names with aliases = [\"www.example.com\"]");
        var rate = section.GetMatchingText("rate-limit", RatePattern(), "must be REQUESTS/PERIOD, such as \"100/10s\", or empty");
        var whole = new SiteBackend(hosts[0].Text, "", block, section, usesTls, parent: null);
        var site = new Site(hosts, usesTls, ReadRoutes(section, whole, defaults))
        {
            Certificates = certificates,
            Acme = usesAcme ? BlockBuilder.From(block with { Fields = acme?.Fields ?? [] }).SetList("names", hosts).Build() : null,
            RateLimit = rate.Length > 0 ? section.GetScalar("rate-limit") : null,
        };
        section.RejectUnknownKeys();
        return site;
    }

    private static ImmutableArray<ConfigScalar> ReadHosts(Section site, ConfigScalar name)
    {
        ConfigScalar[] hosts = [name, .. site.Find("aliases") is null ? [] : site.GetList("aliases")];
        foreach (var host in hosts.Where(host => !IsHost(host.Text)))
            site.Reading.Fail(host, FindHostRule(host.Text));
        return [.. hosts.Select(host => host with { Text = host.Text.ToLowerInvariant().TrimEnd('.') })];

        static bool IsHost(string text) =>
            Names.IsHostName(text is ['*', '.', ..] ? text[2..] : text) || Endpoints.TryParseIPv4(text, out _);
    }

    /// <summary>Shows the equivalent of the parts that a site address of Caddy can have.</summary>
    private static string FindHostRule(string text)
    {
        if (text.AsSpan().ContainsAny(", "))
            return "must be one host name; write \"example.com\" { aliases = [\"www.example.com\"] }";
        if (text.Contains("://", StringComparison.Ordinal))
            return "must be a host name without a scheme; for plain HTTP, write https = off";
        if (text.Contains('/'))
            return "must be a host name without a path; write \"example.com\" { paths { \"/api\" { to = \"10.0.0.31:8080\" } } }";
        if (text.Contains(':'))
            return "must be a host name without a port; write ha.frontends.sites-https.bind = \":8443\", or sites-http with https = off";
        return "must be a host name or \"*.DOMAIN\"; for all other names, set ha.frontends.sites-http.backend";
    }

    private static ImmutableArray<SiteRoute> ReadRoutes(Section site, SiteBackend whole, Section defaults)
    {
        List<SiteBackend> backends = [whole];
        foreach (var (path, value) in (site.GetBlock("paths")?.Fields ?? []).OrderBy(field => field.Key.TrimEnd('*', '/').Length))
        {
            var prefix = path.TrimEnd('*', '/');
            if (value is ConfigObject block && PathPattern().IsMatch(path))
                backends.Insert(0, backends.First(other => other.Encloses(prefix)).CreateChild(prefix, block));
            else
                site.Reading.Fail(value, "must be a path below / with a block, such as \"/api\" { to = \"10.0.0.31:8080\" }");
        }

        if (backends.Count == 1 && !whole.Responds)
            site.Reading.Fail(site.Path, null, "needs to = [\"HOST:PORT\"], root = \"/FOLDER\" or redirect = \"URL\"", site.Source);
        return [.. backends.Select(backend => backend.Build(defaults))];
    }

    [GeneratedRegex(@"^(\d+/\d+[a-z]+)?\z")]
    private static partial Regex RatePattern();

    [GeneratedRegex(@"^(/\.?[A-Za-z0-9_~-][A-Za-z0-9._~-]*)+(/\*?)?\z")]
    private static partial Regex PathPattern();
}
