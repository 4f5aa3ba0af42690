using System.Net;
using System.Text.Json.Serialization;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Actors.Model;

/// <summary>The latest ban entry for a network: either banned until a given time, or lifted.</summary>
/// <param name="Network">An address, or a network such as 10.0.0.0/8.</param>
/// <param name="SetUnixMs">
/// When the entry was made, in Unix milliseconds by the originating node's clock. The later of two entries wins.
/// </param>
/// <param name="EndUnixMs">When the ban expires, by the same clock. A lifted ban keeps its original expiry.</param>
/// <param name="Node">The originating node.</param>
/// <param name="Cause">The reason, at most <see cref="MaxCauseLength"/> characters.</param>
public sealed record Ban(string Network, long SetUnixMs, long EndUnixMs, bool IsLifted, string Node, string Cause)
{
    public const int MaxCauseLength = 100;

    public static readonly TimeSpan MaxDuration = TimeSpan.FromDays(365);

    /// <summary>The parsed network, or null if it is invalid. Used to validate bans from peers.</summary>
    [JsonIgnore]
    public IPNetwork? Parsed => Networks.Parse(Network);

    /// <summary>
    /// When this entry may be deleted, in Unix milliseconds: at its own expiry, or at the expiry of a longer ban that it replaced. If it
    /// were deleted earlier, a node that knows only the longer ban would restore that ban.
    /// </summary>
    public long KeptUnixMs { get; init; } = EndUnixMs;

    /// <summary>Whether an entry received from a peer is usable.</summary>
    [JsonIgnore]
    public bool IsValid =>
        Parsed is not null
        && Cause.Length <= MaxCauseLength
        && SetUnixMs > 0
        && EndUnixMs >= SetUnixMs
        && KeptUnixMs >= EndUnixMs
        && KeptUnixMs - SetUnixMs <= MaxDuration.TotalMilliseconds;
}
