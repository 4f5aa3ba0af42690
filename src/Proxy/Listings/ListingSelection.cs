using HaActors.Proxy.Folders;

namespace HaActors.Proxy.Listings;

/// <summary>An entry that a guard may refuse to some clients.</summary>
/// <param name="Link">See <see cref="ListingPage.LinkTo"/>.</param>
internal readonly record struct GuardedEntry(string Link, CompiledVerdict? Verdict);

/// <summary>The guarded entries that a client may not get. Equal for the clients that get the same page. Immutable.</summary>
/// <param name="refused">One bit for each entry.</param>
internal sealed class ListingSelection(GuardedEntry[] entries, byte[] refused)
{
    private readonly GuardedEntry[] _entries = entries;
    private readonly byte[] _refused = refused;

    public static void Refuse(byte[] refused, int index) => refused[index / 8] |= (byte)(1 << (index % 8));

    public HashSet<string> ListAdmitted() =>
        [.. _entries.Where((_, index) => (_refused[index / 8] & (1 << (index % 8))) == 0).Select(entry => entry.Link)];

    public override bool Equals(object? other) =>
        other is ListingSelection selection && selection._entries == _entries && selection._refused.AsSpan().SequenceEqual(_refused);

    public override int GetHashCode()
    {
        var hash = new HashCode();
        hash.AddBytes(_refused);
        return hash.ToHashCode();
    }
}
