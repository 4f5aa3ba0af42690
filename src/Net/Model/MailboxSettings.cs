using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>The <c>ha.mailboxes</c> block, with the servers of the backends that have <c>balance = user</c>.</summary>
/// <param name="Backends">Those backends. They all have the same hosts.</param>
/// <param name="CheckedBy">The one whose health check decides for the hosts.</param>
public sealed record MailboxSettings(MailboxRules Rules, ImmutableArray<string> Backends, string CheckedBy)
{
    /// <summary>Marks the second entry that a line has in rules that ignore the domain.</summary>
    public const ulong RepeatedEntry = ulong.MaxValue;

    /// <summary>
    /// The rules that replace <see cref="Rules"/> if the cluster's placement hashes the domain. Null if the operator has chosen the hash,
    /// or with local storage.
    /// </summary>
    public MailboxRules? RulesWithDomain { get; init; }

    /// <summary>
    /// With local storage: for each entry of the map, the hash of its <c>@DOMAIN</c> in 8 bytes, or <see cref="RepeatedEntry"/>. Otherwise
    /// null.
    /// </summary>
    public byte[]? MapDomains { get; init; }

    /// <summary>True if a map file is configured, even an empty one.</summary>
    public bool HasMap { get; init; }

    /// <summary>True if local storage has a map, but no <c>hash-domain</c>. The domain then counts, as in release 0.13.</summary>
    public bool LacksHashDomain { get; init; }

    /// <summary>Why <see cref="Rules"/> are the stored ones instead of those of the configuration; otherwise null.</summary>
    public string? RefusedChange { get; init; }
}

/// <summary>Where the mailboxes are.</summary>
public enum MailStorage
{
    /// <summary>On each server's own disk, so only the map moves users.</summary>
    Local,

    /// <summary>Every server can open every mailbox.</summary>
    Shared,
}

/// <summary>The part of a configuration from which a user's server is computed. Nodes exchange and store it.</summary>
/// <param name="Hosts">In ordinal order. Empty with <c>to-nodes</c>, where the members of the cluster are the hosts.</param>
public sealed record MailboxRules(MailStorage Storage, ImmutableArray<MailHost> Hosts)
{
    /// <summary>The map stores a host in one byte, and a node's report lists all hosts.</summary>
    public const int MaxHosts = 128;

    /// <summary>Stands in the map for the host of a held user. Release 0.12 takes it for a host that does not exist.</summary>
    public const string Hold = "hold";

    /// <summary>True if only the name before the <c>@</c> places a user. Release 0.12 cannot read such rules.</summary>
    public bool IgnoresDomain { get; init; }

    /// <summary>Appended to a name without <c>@</c>. In lower case; empty for none.</summary>
    public string DefaultDomain { get; init; } = "";

    /// <summary>One ASCII character, at which a master user's name begins; empty for none.</summary>
    public string MasterSeparator { get; init; } = "";

    /// <summary>With local storage, the host of the users outside the map; otherwise empty.</summary>
    public string DefaultServer { get; init; } = "";

    /// <summary>The hosts that <see cref="Map"/> refers to, in ordinal order.</summary>
    public ImmutableArray<string> MapHosts { get; init; } = [];

    /// <summary>The map file in the format of <c>UserMap</c>. Never modified.</summary>
    public byte[] Map { get; init; } = [];

    /// <summary>True if the hash places users, and depends on their domain.</summary>
    public bool HashesDomain => Storage == MailStorage.Shared && !IgnoresDomain;

    /// <summary>Rules for shared storage, with equal weights and no map.</summary>
    public static MailboxRules Shared(params string[] hosts) =>
        new(MailStorage.Shared, [.. hosts.Order(StringComparer.Ordinal).Select(host => new MailHost(host, Weight: 100))]);
}

/// <summary>A machine with a mail server. Rules have only its name and weight; a placement also has its state.</summary>
/// <param name="Name">The <see cref="ServerSettings.Host"/> of its servers, in lower case.</param>
/// <param name="Weight">0-256. With 0 it gets only the users that the map sends there.</param>
public sealed record MailHost(string Name, int Weight)
{
    /// <summary>True from when all nodes have found it down for long enough, until one has found it up for long enough.</summary>
    public bool IsFailed { get; init; }

    /// <summary>True if one of its servers is drained or in maintenance. It gets no logins.</summary>
    public bool IsDrained { get; init; }

    /// <summary>True if its users have moved to the other hosts.</summary>
    public bool IsOut { get; init; }
}
