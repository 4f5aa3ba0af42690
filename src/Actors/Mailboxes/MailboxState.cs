using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Mailboxes;

/// <summary>The placement of mail users in this process. It outlives actor systems, and only the mailbox actor uses it.</summary>
/// <param name="stored">What the previous process has left.</param>
/// <param name="store">Null if nothing is stored.</param>
public sealed class MailboxState(StoredMailboxes stored, IStateStore<StoredMailboxes>? store)
{
    private MailboxSettings? _settings;

    /// <summary>Null before the first settings, and while no service has <c>balance = user</c>.</summary>
    internal PlacementAgent? Agent { get; private set; }

    /// <summary>True once the traffic has followed any settings.</summary>
    internal bool IsConfigured { get; private set; }

    internal void Configure(NodeConfiguration settings, DateTimeOffset now)
    {
        IsConfigured = true;
        _settings = settings.Mailboxes;
        Agent = settings.Mailboxes is null ? null : Agent ?? new PlacementAgent(settings.Node.Name, stored);
        Agent?.Configure(settings.Mailboxes!.Rules, now.ToUnixTimeMilliseconds(), settings.Mailboxes.RulesWithDomain);
        Save();
    }

    /// <summary>Stores the agent's state if it has changed.</summary>
    internal void Save()
    {
        var next = Agent is null
            ? StoredMailboxes.None
            : Agent.Stored with { MapDomains = _settings!.MapDomains, LacksMap = !_settings.HasMap };
        if (next != stored)
            _ = store?.SaveAsync(next);
        stored = next;
    }
}
