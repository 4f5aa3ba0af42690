using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Names;

/// <summary>
/// Maps the servers of a server template to the addresses of its host name. Nodes exchange and store this record, and its properties are
/// JSON keys.
/// </summary>
/// <param name="Host">The template's host name, in lower case.</param>
/// <param name="Addresses">
/// The address of each server; empty if it has never had one. An address that DNS no longer returns keeps its entry until a new address
/// needs it.
/// </param>
/// <param name="CreatedUnixMs">When a node first assigned the name's addresses.</param>
/// <param name="Version">The number of changes since the assignment was created.</param>
public sealed record TemplateAssignment(string Host, ImmutableArray<string> Addresses, long CreatedUnixMs, long Version, long ChangedUnixMs)
{
    /// <summary>The maximum number of servers in one template.</summary>
    public const int MaxSize = 1000;

    private const int MaxHostLength = 255;

    /// <summary>False if an assignment from a peer or a file is malformed or exceeds the limits.</summary>
    public bool IsValid() =>
        Host is { Length: > 0 and <= MaxHostLength }
        && Addresses is { IsDefault: false, Length: > 0 and <= MaxSize }
        && Addresses.All(address => address == "" || IPAddress.TryParse(address, out _));

    /// <summary>
    /// True if this assignment wins over the other; all nodes reach the same result. The one created first wins, so a node that has just
    /// started follows the others. With equal creation times the higher version wins, and then the earlier change.
    /// </summary>
    public bool Supersedes(TemplateAssignment other) =>
        CreatedUnixMs != other.CreatedUnixMs ? CreatedUnixMs < other.CreatedUnixMs
        : Version != other.Version ? Version > other.Version
        : ChangedUnixMs != other.ChangedUnixMs ? ChangedUnixMs < other.ChangedUnixMs
        : string.CompareOrdinal(string.Join(' ', Addresses), string.Join(' ', other.Addresses)) < 0;

    /// <summary>
    /// Assigns the addresses that this node has resolved to servers. An address that is listed in this assignment keeps its server. An
    /// unlisted address keeps the server that it previously had on this node. The remaining addresses go, in order, to servers that were
    /// never used and then to servers whose address DNS no longer returns.
    /// </summary>
    /// <param name="previous">
    /// This node's last result. It differs from the shared assignment if this node's name server returns other addresses.
    /// </param>
    /// <returns>The address of each server; null for a server that gets none.</returns>
    internal IPAddress?[] Assign(ImmutableArray<IPAddress> found, IPAddress?[] previous)
    {
        var assigned = new IPAddress?[Addresses.Length];
        var unassigned = found.ToHashSet();
        for (var i = 0; i < assigned.Length; i++)
        {
            if (IPAddress.TryParse(Addresses[i], out var own) && unassigned.Remove(own))
                assigned[i] = own;
        }

        for (var i = 0; i < previous.Length; i++)
        {
            if (assigned[i] is null && previous[i] is { } last && unassigned.Remove(last))
                assigned[i] = last;
        }

        var free = Enumerable.Range(0, assigned.Length).Where(i => assigned[i] is null).OrderBy(i => Addresses[i].Length > 0).ToList();
        foreach (var (index, address) in free.Zip(found.Where(unassigned.Contains)))
            assigned[index] = address;
        return assigned;
    }
}
