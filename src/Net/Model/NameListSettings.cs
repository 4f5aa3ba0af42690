using System.Collections.Immutable;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Model;

/// <summary>The <c>listed-names</c> of a site: where its further host names come from, and how they get certificates.</summary>
/// <param name="Files">Read while the node runs, so they are not part of a revision.</param>
public sealed record NameListSettings(SiteSettings Site, ImmutableArray<string> Files, ImmutableArray<ListUse> Downloads)
{
    /// <summary>The limit for the lines of one file or download, and for the names to which a command may add.</summary>
    public const int MaxNames = 10_000;

    /// <summary>Where a name may lead, besides the VIPs and the addresses of the site's own name.</summary>
    public NetworkList Addresses { get; init; } = NetworkList.Empty;

    /// <summary>The settings of each name's certificate, without the name. Null if the site does not use TLS.</summary>
    public AcmeSettings? Acme { get; init; }
}
