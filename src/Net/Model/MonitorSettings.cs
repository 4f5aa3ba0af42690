using System.Collections.Immutable;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Model;

/// <summary>A site's <c>monitor</c>: the URL that decides whether the site is down. It steers no traffic.</summary>
/// <param name="Url">A path and an optional query, as a visitor would request them.</param>
/// <param name="Interval">1 s to 1 h, in whole seconds.</param>
/// <param name="Timeout">1 s to 1 min, in whole seconds.</param>
/// <param name="ExpectedText">Empty accepts any body.</param>
public sealed record MonitorSettings(
    RequestUrl Url, TimeSpan Interval, TimeSpan Timeout, ImmutableArray<StatusRange> Statuses, string ExpectedText)
{
    /// <summary>False if <c>monitor-expect-status</c> is written.</summary>
    public bool FollowsRedirects { get; init; }

    /// <summary>The largest response head that the proxy accepts.</summary>
    public int MaxHeadBytes { get; init; } = NodeSettings.MinBufferSize;

    /// <summary>The name of the <see cref="NamedRoute"/> whose servers it requests; null for those of the site or path.</summary>
    public string? RouteName { get; init; }

    /// <summary>The backend that the site's paths select for the URL.</summary>
    public string Backend { get; init; } = "";

    /// <summary>The URL as that backend's servers or folder get it, after <c>strip-prefix</c>.</summary>
    public RequestUrl Target { get; init; } = Url;

    /// <summary>The <c>request-headers</c> of the entries that match the URL. A later one wins.</summary>
    public ImmutableArray<RouteHeader> Headers { get; init; } = [];

    /// <summary>The site's backends that have no other servers than <see cref="Backend"/>. Their visitors' failures only warn.</summary>
    public ImmutableArray<string> Covered { get; init; } = [];
}
