using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Traffic.Limits;

/// <summary>The combined effect of all bans of a network. Times are Unix milliseconds.</summary>
/// <param name="EndUnixMs">Until then, all frontends reject new connections. A time in the past removes the ban.</param>
public sealed record NetworkBan(IPNetwork Network, long EndUnixMs)
{
    /// <summary>Until then, all frontends also close open connections. Only an operator's ban does that.</summary>
    public long ClosesAllUntil { get; init; } = EndUnixMs;

    /// <summary>The frontends whose limits have banned the network. They close its open connections.</summary>
    public ImmutableArray<string> Frontends { get; init; } = [];
}
