using System.Collections.Immutable;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Frontends;

/// <summary>The sites of a frontend on one loop. A lookup allocates nothing, and its cost does not depend on their number.</summary>
internal sealed class SiteTable
{
    private readonly ServerNameMap<LoopSite> _byHost = new(wildcardsSpanLabels: true);
    private readonly Dictionary<string, LoopSite> _byName = [];
    private readonly Dictionary<string, LoopSite> _withListedNames = [];
    private readonly LoopSite? _other;
    private readonly LoopSite _toHttps;
    private readonly LoopSite _toHttpsUnlogged;

    /// <param name="frontend">The frontend's name.</param>
    /// <param name="previous">The table before a reload, whose unchanged sites are reused; or null.</param>
    public SiteTable(string frontend, ImmutableArray<SiteSettings> sites, EventLoop loop, SiteTable? previous)
    {
        var comparer = new SettingsComparer();
        ImmutableArray<SitePath> redirect = [new SitePath("", SiteSettings.RedirectBackend)];
        _toHttps = new LoopSite(new SiteSettings(["redirect to HTTPS"], UsesTls: false, redirect), loop);
        _toHttpsUnlogged = new LoopSite(_toHttps.Settings with { Paths = [redirect[0] with { IsLogged = false }] }, loop);
        foreach (var site in sites)
        {
            var compiled = site.IsServedBy(frontend) ? _byName[site.Name] = Compile(site) : RedirectFor(site);
            if (site.HasListedNames)
                _withListedNames[site.Name] = compiled;
            foreach (var host in site.HostNames)
            {
                if (host == SiteSettings.AnyHost)
                    _other = compiled;
                else
                    _byHost.Add(host, compiled);
            }
        }

        LoopSite Compile(SiteSettings site) =>
            previous?._byName.GetValueOrDefault(site.Name) is { } known && known.IsCompiledFrom(site, loop, comparer)
                ? known
                : new LoopSite(site, loop);
    }

    /// <summary>Stands for a site that uses TLS, for a client that does not.</summary>
    public LoopSite RedirectFor(SiteSettings site) => site.IsLogged ? _toHttps : _toHttpsUnlogged;

    public bool IsRedirect(LoopSite? site) => site == _toHttps || site == _toHttpsUnlogged;

    public LoopSite? FindByName(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Prefers the configured names and wildcards to the listed names, and those to the site for any host.</summary>
    public LoopSite? Find(RequestHead head, ReadOnlySpan<byte> bytes, ListedHosts listed)
    {
        if (!head.TryGetValue(bytes, "host"u8, out var host))
            return _other;
        var name = head.NormalizeHost(host, out var length)[..length];
        if (_byHost.TryFind(name, out var site))
            return site;
        return listed.TryFind(name, out var found) && _withListedNames.TryGetValue(found.Site, out site) ? site : _other;
    }
}
