using System.Runtime.CompilerServices;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>The tables that count one connection or request as open. Holds up to four; HAProxy has three counters by default.</summary>
[InlineArray(Capacity)]
internal struct TrackedTables
{
    private const int Capacity = 4;

    private OpenConnections? _first;

    public readonly bool IsEmpty => this[0] is null;

    /// <summary>Counts the client in the table, unless the table was added before.</summary>
    public void Add(OpenConnections table, ReadOnlySpan<byte> address)
    {
        for (var i = 0; i < Capacity && this[i] != table; i++)
        {
            if (this[i] is not null)
                continue;
            this[i] = table.TryIncrement(AddressRanges.ToUInt128(address)) ? table : null;
            return;
        }
    }

    /// <summary>Undoes every <see cref="Add"/>.</summary>
    public void Release(ReadOnlySpan<byte> address)
    {
        for (var i = 0; i < Capacity; i++)
        {
            this[i]?.Decrement(AddressRanges.ToUInt128(address));
            this[i] = null;
        }
    }
}
