using System.Buffers.Binary;
using HaActors.Net.Model;

namespace HaActors.Net.Mailboxes;

/// <summary>
/// Finds the lines of the map whose removal needs consent. With local storage, their users would log in to new, empty mailboxes, and
/// their mail would be stored there.
/// </summary>
public static class RemovedLines
{
    // Fewer lines are plausibly those of deleted accounts.
    private const int MinUsers = 10;

    /// <summary>Returns a sentence that says how many move, or null if the change needs no consent.</summary>
    public static string? Describe(MailboxSettings? before, MailboxSettings? after) =>
        before is null || after is null ? null : Describe(before.Rules, before.MapDomains, after.Rules);

    /// <param name="domains">See <see cref="MailboxSettings.MapDomains"/>. Without them, each line counts as a user of no domain.</param>
    /// <inheritdoc cref="Describe(MailboxSettings?, MailboxSettings?)"/>
    public static string? Describe(MailboxRules before, byte[]? domains, MailboxRules after)
    {
        if (before.Storage != MailStorage.Local || after.Storage != MailStorage.Local || before.Map.Length == 0)
            return null;

        var lines = before.Map.Length / UserMap.EntryLength;
        var movedUsers = 0;
        var movedDomains = 0;
        for (var i = 0; i < lines; i++)
        {
            var entry = before.Map.AsSpan(i * UserMap.EntryLength, UserMap.EntryLength);
            var key = BinaryPrimitives.ReadUInt64BigEndian(entry);
            var domain = domains?.Length == lines * sizeof(ulong) ? BitConverter.ToUInt64(domains, i * sizeof(ulong)) : 0;
            if (domain == MailboxSettings.RepeatedEntry)
                continue;
            var fallback = UserMap.Find(after, domain) ?? after.DefaultServer;
            if (UserMap.Find(after, key) is not null || fallback == before.MapHosts[entry[^1]])
                continue;
            if (key == domain)
                movedDomains++;
            else
                movedUsers++;
        }

        if (after.Map.Length > 0 && movedDomains == 0 && movedUsers < MinUsers)
            return null;
        var moved = Count(movedUsers, "user") + (movedDomains > 0 ? $" and {Count(movedDomains, "domain")}" : "");
        return $"The change {(after.Map.Length == 0 ? "empties" : "removes lines of")} ha.mailboxes.map, which moves {moved} to another "
            + "server without their mail.";
    }

    private static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
