using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Frontends;

/// <summary>The sites of a frontend on one loop. A lookup allocates nothing, and its cost does not depend on their number.</summary>
internal sealed class SiteTable
{
    private static readonly ImmutableArray<SitePath> ToHttps = [new SitePath("", SiteSettings.RedirectBackend)];

    private readonly ServerNameMap<LoopSite> _byHost = new(wildcardsSpanLabels: true);

    /// <param name="frontend">The frontend's name.</param>
    public SiteTable(string frontend, ImmutableArray<SiteSettings> sites, EventLoop loop)
    {
        var text = new char[sites.Any(site => site.Paths[0].Pattern is not null) ? loop.Memory.BufferSize : 0];
        foreach (var site in sites)
        {
            var compiled = new LoopSite(site.Frontend == frontend ? site : site with { Paths = ToHttps }, loop, text);
            foreach (var host in site.Hosts)
                _byHost.Add(host, compiled);
        }
    }

    public LoopSite? Find(RequestHead head, ReadOnlySpan<byte> bytes) =>
        head.TryGetValue(bytes, "host"u8, out var host) && _byHost.TryFind(head.NormalizeHost(host, out var length)[..length], out var site)
            ? site
            : null;
}
