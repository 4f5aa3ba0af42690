using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Proxy.Listings;

/// <summary>Equal for the requests that get the same page.</summary>
/// <param name="Site">Null for a backend outside the sites.</param>
/// <param name="Relative">See <see cref="Net.Folders.FileLookup.Relative"/>.</param>
/// <param name="Url">The normalized path that the client has requested, with a final slash.</param>
/// <param name="OwnUrl">The same for the folder itself. It differs after a rewrite.</param>
internal sealed record ListingKey(SiteSettings? Site, StaticFolder Folder, string Relative, string Url, string OwnUrl)
{
    /// <summary>The written rules of the frontend and of the backend.</summary>
    public (ImmutableArray<HttpRule> Frontend, ImmutableArray<HttpRule> Backend) Rules { get; init; } = ([], []);

    /// <summary>Null for the page with all guarded entries.</summary>
    public ListingSelection? Selection { get; init; }
}
