namespace HaActors.Net.Names;

/// <summary>The last successful lookup of a host name, as an upgrade passes it on. Property names are JSON keys.</summary>
/// <param name="Address">The address in use.</param>
/// <param name="Addresses">All addresses, in numeric order.</param>
public sealed record ResolvedName(string Name, string Address, string[] Addresses);
