using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Mailboxes;
using HaActors.Net.Mailboxes;

namespace HaActors.Host.State;

/// <summary>Compares a node's own file with the placement of mail users that the node has stored.</summary>
internal static class StoredMailMap
{
    /// <summary>Refuses a new placement without its <see cref="HashDomainChoice"/>. The node that makes a revision checks that.</summary>
    public static ConfigResult RequireHashDomain(ConfigResult read, string? stateFolder)
    {
        if (read.Overlay is not null || !HashDomainChoice.IsMissingIn(read))
            return read;
        var stored = StoredState.ReadMailboxes(stateFolder);
        return HashDomainChoice.FindError(read, stored?.Rules, hadMap: stored is { LacksMap: false }) is { } error
            ? read with { Settings = null, Errors = read.Errors.Add(error) }
            : read;
    }

    /// <summary>A start keeps the stored map if the file's <see cref="RemovedLines"/> need consent.</summary>
    public static ConfigResult KeepUnlessSafe(ConfigResult read, StoredMailboxes? stored)
    {
        // A revision's map has had its consent.
        if (read is not { Overlay: null, Settings: { Services.Mailboxes: { } mailboxes } settings } || stored?.Rules is not { } rules)
            return read;
        var domains = stored.Offer?.Digest == stored.Placement!.Rules.Digest ? stored.MapDomains : null;
        var isUnchanged = RulesCodec.Digest(mailboxes.Rules) == stored.Offer?.Digest;
        if (isUnchanged || RemovedLines.Describe(rules, domains, mailboxes.Rules) is not { } removal)
            return read;

        var kept = mailboxes with
        {
            Rules = rules with { Hosts = mailboxes.Rules.Hosts },
            MapDomains = domains,
            RefusedChange = $"The previous map of mail users stays in effect. {removal} Correct the file and reload, or run haactors "
                + "reload --allow-removal.",
        };
        // The added value makes the next reload find a change.
        return read with
        {
            Settings = settings with { Services = settings.Services with { Mailboxes = kept } },
            Written = read.Written.Add(new WrittenValue("ha.mailboxes.map[stored]", stored.Placement.Rules.Digest, "the state folder")),
        };
    }
}
