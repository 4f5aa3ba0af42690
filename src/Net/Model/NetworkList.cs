using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Model;

/// <summary>A list of networks, in parts that other lists share: one for each source, and one for the networks that are written.</summary>
/// <param name="Parts">None of them is empty.</param>
public sealed record NetworkList(ImmutableArray<ImmutableArray<IPNetwork>> Parts)
{
    public static NetworkList Empty { get; } = new([]);

    /// <summary>The downloaded lists, whose networks are not in <see cref="Parts"/>.</summary>
    public ImmutableArray<ListUse> Downloads { get; init; } = [];

    /// <summary>The countries and the autonomous systems. Only <c>allow</c> and <c>deny</c> have them.</summary>
    public ImmutableArray<HttpCondition.Location> Locations { get; init; } = [];

    public bool IsEmpty => Parts.IsEmpty && Downloads.IsEmpty && Locations.IsEmpty;

    /// <summary>True if it has both <c>0.0.0.0/0</c> and <c>::/0</c>. Reads the whole list.</summary>
    public bool HasAll => Parts.SelectMany(part => part.Where(network => network.PrefixLength == 0)).Distinct().Count() == 2;

    /// <summary>Leaves out the <see cref="Downloads"/>. Copies the networks if there are several parts.</summary>
    public ImmutableArray<IPNetwork> Join() => Parts is [var only] ? only : [.. Parts.SelectMany(part => part)];

    /// <summary>Returns a condition that is true for the clients in the list. The networks come first, because they need no file.</summary>
    public HttpCondition ToCondition() => Parts.Length > 1 || !Downloads.IsEmpty || !Locations.IsEmpty
        ? new HttpCondition.Any(
        [
            .. Parts.Select(part => new HttpCondition.Source(part)),
            .. Downloads.Select(use => new HttpCondition.Downloaded(use, new HttpCondition.Source([]))),
            .. Locations,
        ])
        : new HttpCondition.Source(Join());
}
