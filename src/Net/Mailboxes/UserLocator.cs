using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Net.Mailboxes;

/// <summary>What has selected a user's home.</summary>
public enum PlaceReason
{
    Hash,
    MappedUser,
    MappedDomain,
    DefaultServer,
}

/// <summary>Where a user belongs.</summary>
/// <param name="Host">Null if the placement has no host for the user.</param>
/// <param name="Home">The host that the user has while all are in service. With shared storage it may differ from <c>Host</c>.</param>
public readonly record struct UserPlace(MailHost? Host, string? Home, PlaceReason Reason)
{
    public bool IsHeld => Host is null && Home == MailboxRules.Hold;
}

/// <summary>
/// Computes the host of a user under one placement. The map's entry for the user wins, then that for the domain. Other users go to the
/// default server with local storage. With shared storage they, and the mapped users of a host that is out, go to the host in service with
/// the highest score. That is weighted rendezvous hashing, so a host that leaves or comes moves only its own users. All releases must
/// compute the same host. Immutable; <see cref="Locate"/> does not allocate.
/// </summary>
public sealed class UserLocator(MailboxRules rules, MailboxPlacement placement)
{
    private readonly ulong[] _hostHashes = [.. placement.Hosts.Select(host => StableHash.Compute(Encoding.UTF8.GetBytes(host.Name)))];

    public MailboxRules Rules => rules;

    public MailboxPlacement Placement => placement;

    /// <param name="name">A login name of at most <see cref="UserName.MaxLength"/> bytes, as the client has sent it.</param>
    public UserPlace Locate(ReadOnlySpan<byte> name)
    {
        var key = UserName.Normalize(name, rules, stackalloc byte[UserName.MaxKeyLength]);
        var home = FindNamedHome(key, out var reason);
        var host = home is null ? null : placement.FindHost(home);
        if (rules.Storage == MailStorage.Local || host is { IsOut: false } || (host is null && home == MailboxRules.Hold))
            return new UserPlace(host, home, reason);

        var hash = StableHash.Compute(rules.IgnoresDomain ? UserName.WithoutDomain(key) : key);
        host = FindHighestScore(hash, skipsOut: false);
        home ??= host?.Name;
        return new UserPlace(host is { IsOut: true } ? FindHighestScore(hash, skipsOut: true) : host, home, reason);
    }

    /// <summary>True if a session of the user may stay on the host.</summary>
    public bool Allows(ReadOnlySpan<byte> name, string host) => host.Equals(Locate(name).Host?.Name, StringComparison.OrdinalIgnoreCase);

    private string? FindNamedHome(ReadOnlySpan<byte> key, out PlaceReason reason)
    {
        reason = PlaceReason.MappedUser;
        if (UserMap.Find(rules, key) is { } ofUser)
            return ofUser;

        if (rules.IgnoresDomain && UserMap.Find(rules, UserName.WithAnyDomain(key, stackalloc byte[UserName.MaxKeyLength])) is { } ofName)
            return ofName;

        reason = PlaceReason.MappedDomain;
        if (UserName.DomainOf(key) is { IsEmpty: false } domain && UserMap.Find(rules, domain) is { } ofDomain)
            return ofDomain;

        var isLocal = rules.Storage == MailStorage.Local;
        reason = isLocal ? PlaceReason.DefaultServer : PlaceReason.Hash;
        return isLocal ? rules.DefaultServer : null;
    }

    private MailHost? FindHighestScore(ulong user, bool skipsOut)
    {
        MailHost? best = null;
        var highest = 0.0;
        for (var i = 0; i < _hostHashes.Length; i++)
        {
            var host = placement.Hosts[i];
            // 52 bits of the hash, as a number between 0 and 1 that is neither.
            var uniform = ((StableHash.Mix(user ^ _hostHashes[i]) >> 12) + 0.5) / (1L << 52);
            var score = host.Weight / -Math.Log(uniform);
            if (score <= highest || (skipsOut && host.IsOut))
                continue;
            best = host;
            highest = score;
        }

        return best;
    }
}
