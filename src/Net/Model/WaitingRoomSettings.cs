using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>The <c>waiting-room</c> of a site or path.</summary>
/// <param name="Page">HTML in UTF-8; empty for the built-in page.</param>
public sealed record WaitingRoomSettings(ImmutableArray<byte> Page)
{
    /// <summary>The requests that count as admitted without a pass; null for none.</summary>
    public HttpCondition? Admitted { get; init; }
}
