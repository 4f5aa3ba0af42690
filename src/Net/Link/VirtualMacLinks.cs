using System.Collections.Immutable;

namespace HaActors.Net.Link;

/// <summary>Public access to the virtual MAC links.</summary>
public static class VirtualMacLinks
{
    /// <summary>Names of the links in the calling thread's network namespace that any run of this program has created.</summary>
    public static ImmutableHashSet<string> ListNames() => [.. VirtualLinks.ListNames()];
}
