using System.Text.Json.Serialization;

namespace HaActors.Actors.Model;

/// <summary>
/// A writable database server that must not take over, because it lacks the writes of another. It is sent to peers and stored, so the
/// names must not change.
/// </summary>
/// <param name="Server">Empty in the entry that only names the writer of a pair. Release 0.13 finds no such server.</param>
/// <param name="SinceUnixMs">When the successor was chosen.</param>
/// <param name="IsObserved">True if a node saw the failover, and did not only infer it from the servers' seniority.</param>
public sealed record StalePrimary(string Backend, string Server, string Successor, long SinceUnixMs, bool IsObserved)
{
    /// <summary>Set for a server of a pair that replicates both ways: when it fell behind.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? BarredAtUnixMs { get; init; }

    /// <summary>A position of the writer that a barred server had not received; null if none is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Lacks { get; init; }

    /// <summary>
    /// For the writer of a pair: its first position, and for each other server that has replied since, the position up to which the writer
    /// need not have that server's writes.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Baseline { get; init; }

    [JsonIgnore]
    public bool IsOfPair => BarredAtUnixMs is not null || Baseline is not null;

    /// <summary>True if the server was promoted beside a healthy primary, so that neither gets writes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsContender { get; init; }

    /// <summary>Whether an entry from a peer or a file is usable.</summary>
    public bool IsValid() => Backend is not null && Server is not null && Successor is not null
        && SinceUnixMs >= 0 && SinceUnixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
}
