using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Config.Nodes;

namespace HaActors.Host.Admin.Management;

/// <summary>The sites and services to which a token is limited. A name that the configuration lacks grants nothing.</summary>
internal sealed class TokenScope(ApiToken token)
{
    /// <summary>Returns their backends, without those that other sites, services or frontends route to as well.</summary>
    public ImmutableHashSet<string> FindBackends(ServiceMap map)
    {
        var sites = token.Sites.Select(site => map.SelectBackends(site).Select(map.SiteOf).FirstOrDefault()?.Name).ToHashSet();
        var byOwn = map.Entries.ToLookup(entry => entry.Kind == EntryKind.Site
            ? sites.Contains(entry.Name)
            : token.Services.Contains(entry.Name));
        return [.. byOwn[true].SelectMany(entry => entry.Backends).Except(byOwn[false].SelectMany(entry => entry.Backends))];
    }

    public override string ToString() => $"token {token.Name} is limited to {NameList.Format([.. token.Sites, .. token.Services])}";
}
