namespace HaActors.Net.Traffic;

/// <summary>
/// Selects stored responses by the URL that the client requested, before any rule rewrote it. All conditions must hold, and the default
/// selects everything. The scheme and the port are ignored, and every variant of a URL is selected.
/// </summary>
public sealed record CachePurge
{
    /// <summary>Empty for all backends.</summary>
    public string Backend { get; init; } = "";

    /// <summary>A host name in any case and without a port, or <c>*.DOMAIN</c> for all names below a domain. Empty for all hosts.</summary>
    public string Host { get; init; } = "";

    /// <summary>A path with an optional query, such as <c>/news?page=2</c>. Percent-encoding is ignored. Empty for all targets.</summary>
    public string Target { get; init; } = "";

    /// <summary>True to select every target that begins with <see cref="Target"/>.</summary>
    public bool IsPrefix { get; init; }

    /// <param name="host">In lower case, without a port.</param>
    /// <param name="target">The path and the query.</param>
    public bool Matches(string host, string target) => MatchesHost(host) && MatchesTarget(Uri.UnescapeDataString(target));

    private bool MatchesHost(string host) => Host switch
    {
        "" => true,
        ['*', '.', ..] => host.AsSpan().EndsWith(Host.AsSpan(1).TrimEnd('.'), StringComparison.OrdinalIgnoreCase),
        _ => host.AsSpan().Equals(Host.AsSpan().TrimEnd('.'), StringComparison.OrdinalIgnoreCase),
    };

    private bool MatchesTarget(string target)
    {
        var wanted = Uri.UnescapeDataString(Target);
        return IsPrefix || wanted.Length == 0 ? target.StartsWith(wanted, StringComparison.Ordinal) : target == wanted;
    }
}
