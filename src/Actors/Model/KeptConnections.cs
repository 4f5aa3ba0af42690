using System.Collections.Immutable;
using HaActors.Net.Relay;

namespace HaActors.Actors.Model;

/// <summary>The connections that a node serves for VIPs that have left it.</summary>
/// <param name="Resets">See <see cref="ConnectionRelay.ResetConnections"/>.</param>
public sealed record KeptConnections(ImmutableArray<VipConnections> Vips, long Resets)
{
    public static readonly KeptConnections None = new([], 0);

    /// <summary>True if a VIP has just left, and its connections have not been counted yet.</summary>
    public bool IsIncomplete { get; init; }

    public long Count => Vips.Sum(vip => (long)vip.Count);

    public static string FormatCount(long count) => count == 1 ? "1 connection" : $"{count} connections";
}
