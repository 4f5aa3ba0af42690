namespace HaActors.Config.Mailboxes;

/// <summary>Refuses the socketmap of release 0.12. A stored revision that has it still opens.</summary>
internal static class SocketMapRemoval
{
    public const string Key = "socketmap";
    public const string Path = $"ha.mailboxes.{Key}";

    /// <summary>For the status of a node that was restarted with the key.</summary>
    public const string Problem = $"{Path} was removed, so Postfix gets no answer and defers all mail";

    public static void Report(Section mailboxes)
    {
        const string Rule = "was removed. Delete it, and deliver through an LMTP service (docs/servers/mail-users.md)";
        if (mailboxes.FindOwn(Key) is { } value)
            mailboxes.Reading.FailUndecided(Path, null, Rule, value.Source);
    }
}
