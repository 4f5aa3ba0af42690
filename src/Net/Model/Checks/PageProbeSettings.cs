using System.Collections.Immutable;

namespace HaActors.Net.Model.Checks;

/// <summary>The request with which status asks a server whether its site works. It is not a health check, and steers no traffic.</summary>
/// <param name="Pool">Says which protocol the server speaks.</param>
public sealed record PageProbeSettings(HttpProbeSettings Request, HttpPoolSettings Pool) : ProbeSettings
{
    /// <summary>The site's other names, to which a redirect may lead.</summary>
    public ImmutableArray<string> Aliases { get; init; } = [];

    /// <summary>True if visitors use HTTPS.</summary>
    public bool IsSecure { get; init; }

    /// <summary>For a site's monitor: its URL before <c>strip-prefix</c>. Null for a status probe.</summary>
    public RequestUrl? MonitorUrl { get; init; }

    /// <inheritdoc cref="MonitorSettings.MaxHeadBytes"/>
    public int MaxHeadBytes { get; init; } = NodeSettings.MinBufferSize;
}
