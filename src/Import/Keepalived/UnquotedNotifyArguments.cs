using System.Collections.Immutable;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Handles a common mistake: <c>notify_master /bin/program start</c>. keepalived reads the second word as an account and ignores the
/// program if that account does not exist. Imported as <c>script-user</c>, the word would keep the node from starting.
/// </summary>
internal static class UnquotedNotifyArguments
{
    private static readonly string[] UsualArguments =
        ["master", "backup", "slave", "fault", "primary", "standby", "active", "start", "stop", "restart", "reload", "up", "down"];

    /// <summary>Removes such programs. The import may run on another machine, so a plausible account name is kept.</summary>
    public static ImmutableArray<KeepalivedBlock> Remove(ImmutableArray<KeepalivedBlock> contents, ImportWarnings warnings)
    {
        var hasArgument = contents.ToLookup(inner =>
            inner.Keyword is "notify" or "notify_master" or "notify_backup" or "notify_fault" or "notify_stop"
                or "notify_up" or "notify_down"
            && IsArgument(inner.Head[2]));
        foreach (var (line, _) in hasArgument[true])
        {
            warnings.AddChanged(line, "not imported: the word after the program looks like an argument. keepalived 2 reads it as an "
                + "account, and ignores the program unless that account exists. Put the whole command in quotes.");
        }

        return [.. hasArgument[false]];
    }

    private static bool IsArgument(string word) =>
        word.Length > 0 && (!(char.IsAsciiLetter(word[0]) || word[0] == '_') || UsualArguments.Contains(word.ToLowerInvariant()));
}
