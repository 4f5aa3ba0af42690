using HaActors.Net.Model;

namespace HaActors.Config.Mailboxes;

/// <summary>
/// With local storage and a map, only the operator knows whether Dovecot ignores the domain. Release 0.13 refuses the key that says it, so
/// a placement from that release continues without the key, and only a new one is refused.
/// </summary>
internal static class HashDomainChoice
{
    public const string Path = "ha.mailboxes.hash-domain";

    private const string Choices = $"Write one of these lines:\n  {Path} = off\n  {Path} = on\nChoose off if Dovecot ignores the domain, "
        + "as for system users, and on if alice@example.com and alice@example.org have two mailboxes";

    public const string Warning = $"{Path}: is missing, so the map matches whole addresses. A new set-up needs this key. Once no node "
        + "runs 0.13, write off if Dovecot ignores the domain, or else on";

    /// <summary>Returns the error of a configuration that begins a new placement without the key, or null.</summary>
    /// <param name="rules">Those with which the node has run, or null.</param>
    /// <param name="hadMap">Whether it had a map file then.</param>
    public static ConfigError? FindError(ConfigResult read, MailboxRules? rules, bool hadMap)
    {
        var continuesPlacement = hadMap && rules is { Storage: MailStorage.Local, IgnoresDomain: false };
        if (!IsMissingIn(read) || continuesPlacement)
            return null;
        var source = read.Written.FirstOrDefault(value => value.Path == UserMapReader.Path)?.Source ?? "";
        return new ConfigError(Path, null, $"must be given with storage = local and a map. {Choices}", source);
    }

    /// <summary>Returns the error of a change that begins a new placement without the key, or null.</summary>
    public static ConfigError? FindError(ConfigResult next, MailboxSettings? running) =>
        FindError(next, running?.Rules, running?.HasMap == true);

    public static bool IsMissingIn(ConfigResult read) => read.Settings?.Services.Mailboxes?.LacksHashDomain == true;
}
