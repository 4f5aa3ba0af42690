using System.Net;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Actors.Model;

/// <summary>The latest ban of a network for one reason, or the latest removal of all its bans.</summary>
/// <param name="Network">An address, or a network such as 10.0.0.0/8.</param>
/// <param name="SetUnixMs">
/// When the entry was made, in Unix milliseconds by the originating node's clock. The later of two entries wins.
/// </param>
/// <param name="EndUnixMs">When the ban expires, by the same clock. It equals <paramref name="SetUnixMs"/> if this ban was removed.</param>
/// <param name="IsLifted">True if all earlier bans of the network were removed.</param>
/// <param name="Node">The originating node.</param>
/// <param name="Cause">The reason, at most <see cref="MaxCauseLength"/> characters.</param>
public sealed partial record Ban(string Network, long SetUnixMs, long EndUnixMs, bool IsLifted, string Node, string Cause)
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

    /// <summary>The original <see cref="SetUnixMs"/> of an entry that release 0.13 has repeated; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? OriginalUnixMs { get; init; }

    /// <summary>When the operator or the limit made the entry.</summary>
    [JsonIgnore]
    public long SinceUnixMs => OriginalUnixMs ?? SetUnixMs;

    /// <summary>True if an operator has removed this ban, or all.</summary>
    [JsonIgnore]
    public bool IsRemoval => IsLifted || EndUnixMs == SetUnixMs;

    /// <summary>The frontend whose limit has set the ban, as its reason begins with that; null for an operator's ban.</summary>
    [JsonIgnore]
    public string? Frontend => LimitCause().Match(Cause) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Whether an entry received from a peer is usable.</summary>
    [JsonIgnore]
    public bool IsValid =>
        Parsed is not null
        && Cause.Length <= MaxCauseLength
        && SetUnixMs > 0
        && EndUnixMs >= SetUnixMs
        && KeptUnixMs >= EndUnixMs
        && KeptUnixMs - SetUnixMs <= MaxDuration.TotalMilliseconds;

    public bool IsActive(DateTimeOffset now) => !IsRemoval && EndUnixMs > now.ToUnixTimeMilliseconds();

    // "FRONTEND: LIMIT, src …", which long names cut short.
    [GeneratedRegex(@"^([\w.-]+): (?:[^ ]+, src[ /]|(?<=^(?=.{100}$).*)[^ ]*(?: s?r?c?)?$)")]
    private static partial Regex LimitCause();
}
