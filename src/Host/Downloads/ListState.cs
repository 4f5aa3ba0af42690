using HaActors.Net.Downloads;
using HaActors.Net.Model;

namespace HaActors.Host.Downloads;

/// <summary>Describes the last good content of a list. Property names are a format on disk and between nodes.</summary>
/// <param name="Version">See <see cref="ListState.NextVersion"/>.</param>
/// <param name="Digest">The SHA-256 of the content.</param>
/// <param name="Confirmed">When the source last sent this content, or reported it as unchanged.</param>
internal sealed record ListCopy(long Version, string Digest, int Entries, int Bytes, DateTimeOffset Confirmed, Validators Validators);

/// <summary>The last download of a list by any node. Property names are a format on disk and between nodes.</summary>
/// <param name="Error">Empty on success.</param>
/// <param name="Failures">The failed downloads in a row.</param>
/// <param name="IsHeld">True if the content was valid, but differs so much from the copy that an operator has to accept it.</param>
internal sealed record ListAttempt(long Version, DateTimeOffset Time, string Node, string Error, int Failures, bool IsHeld);

/// <summary>What a node knows about a downloaded list.</summary>
/// <param name="Id">See <see cref="ListDownload.Id"/>.</param>
internal sealed record ListState(string Id, ListCopy? Copy = null, ListAttempt? Attempt = null)
{
    // The first and the longest pause after a failure. A node without a copy may be refusing clients.
    private static readonly TimeSpan RetryWithCopy = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryWithoutCopy = TimeSpan.FromSeconds(2), MaxRetryWithoutCopy = TimeSpan.FromMinutes(2);

    /// <summary>The time in milliseconds, but above the known versions, so that a later download wins despite a wrong clock.</summary>
    public long NextVersion(DateTimeOffset now) =>
        Math.Max(now.ToUnixTimeMilliseconds(), Math.Max(Copy?.Version ?? 0, Attempt?.Version ?? 0) + 1);

    public bool IsDue(ListDownload list, DateTimeOffset now)
    {
        if (Attempt is null)
            return true;
        var pause = list.Interval;
        var backoff = Math.ScaleB(1, Math.Clamp(Attempt.Failures - 1, 0, 16));
        if (Copy is null)
            pause = new[] { pause, RetryWithoutCopy * backoff, MaxRetryWithoutCopy }.Min();
        else if (Attempt is { Failures: > 0, IsHeld: false })
            pause = new[] { pause, RetryWithCopy * backoff }.Min();
        return (now - Attempt.Time).Duration() >= pause;
    }

    /// <summary>Keeps the node that has succeeded. After a failure the next one tries, because it may have a route to the source.</summary>
    /// <param name="nodes">The names of those that use the list.</param>
    public string ChooseNode(IEnumerable<string> nodes)
    {
        var sorted = nodes.Order(StringComparer.Ordinal).ToList();
        var last = sorted.IndexOf(Attempt?.Node ?? "");
        return last >= 0 && Attempt is { Failures: 0 } ? sorted[last] : sorted[(last + 1) % sorted.Count];
    }
}
