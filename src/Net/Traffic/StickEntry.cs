using HaActors.Net.Model;

namespace HaActors.Net.Traffic;

/// <summary>A stick table entry, as nodes exchange it.</summary>
/// <param name="Key">An address, or the value of a header or cookie.</param>
/// <param name="UsedUnixMs">
/// The time of the last update in Unix milliseconds, by the clock of the node that made it. Greater than 0.
/// </param>
public sealed record StickEntry(string Backend, string Key, string Server, long UsedUnixMs);

/// <summary>A position from which to continue reading the stick tables.</summary>
/// <param name="Backend">The table to continue with. Tables that sort before it have been read; empty at the start.</param>
/// <param name="Place">The zero-based slot in the table of <paramref name="Backend"/>.</param>
public sealed record StickCursor(string Backend, int Place)
{
    public static readonly StickCursor Start = new("", 0);
}

/// <summary>A page of entries.</summary>
/// <param name="Next">The cursor of the next page; null for the last page.</param>
public sealed record StickPage(IReadOnlyList<StickEntry> Entries, StickCursor? Next);

/// <summary>A table's settings and usage.</summary>
/// <param name="Used">Entries that have not expired.</param>
public sealed record StickTableInfo(string Backend, StickSettings Settings, int Used);
