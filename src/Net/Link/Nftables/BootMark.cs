namespace HaActors.Net.Link.Nftables;

/// <summary>
/// Ties a table that records the original value of a sysctl to the current boot. A saved rule set brings such a table back after a reboot,
/// when the sysctl may have been set by the operator.
/// </summary>
internal static class BootMark
{
    private const string Prefix = "boot_";

    private static readonly Lazy<string> Chain = new(
        () => Prefix + File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim().Replace('-', '_'), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>The script that creates a marked table, unless it exists.</summary>
    /// <exception cref="IOException">No file descriptor is free.</exception>
    public static string AddTable(string family, string table) =>
        $"add table {family} {table}\nadd chain {family} {table} {Chain.Value}\n";

    /// <summary>Removes a table that was marked in another boot.</summary>
    public static void DeleteIfStale(Nft nft, string family, string table)
    {
        if (nft.HasTable(family, table)
            && nft.TryRun($"list table {family} {table}", out var listing)
            && listing.Contains($"chain {Prefix}", StringComparison.Ordinal)
            && !listing.Contains(Chain.Value, StringComparison.Ordinal))
        {
            _ = nft.DeleteTable(family, table);
        }
    }
}
