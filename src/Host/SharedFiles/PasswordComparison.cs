using System.Text;
using HaActors.Host.Revisions;

namespace HaActors.Host.SharedFiles;

/// <summary>
/// Tells another salt from another password. Two hashes do not show it, so the evidence is how they came about: a tool makes each change on
/// every node, and soon. Two nodes that set a user's hash independently leave the first one <em>in doubt</em>. It may return only with a
/// change that both nodes make. Pure.
/// </summary>
/// <param name="earlier">See <see cref="EntryComparison"/>.</param>
internal sealed class PasswordComparison(OriginalFile file, EntryFile local, EntryFile cluster, EntryFile? earlier, FileLog log)
{
    /// <summary>Twice the interval of Puppet's agent.</summary>
    public static readonly TimeSpan MaxToolDelay = TimeSpan.FromHours(1);

    private const int BcryptDigestLength = 31;

    private readonly List<string> _users = [.. local.Keys.Where(user => cluster.Has(user) && !local.HasSame(user, cluster))];

    /// <summary>Equal on nodes that are about to add, change and delete the same users.</summary>
    public string ChangeDigest => ConfigBundle.IdOf(Encoding.UTF8.GetBytes(string.Join(
        '\n', NewChanges.Order(StringComparer.Ordinal).Select(user => $"{user}:{local.Has(user)}").Prepend("change"))));

    /// <summary>The users that this node has changed, and the cluster has not.</summary>
    private List<string> NewChanges => field ??= IsNew
        ? [.. local.ListDifferences(cluster).Except(_users)]
        : OwnChanges.FindAll(user => local.Has(user) ? !cluster.Has(user) || !HasChanged(cluster.EntryOf(user)) : cluster.Has(user));

    private bool IsNew => earlier is null && file.Seen.Length == 0;

    private List<string> OwnChanges => field ??= earlier is null ? [] : [.. local.ListDifferences(earlier)];

    private bool RepeatsChange => OwnChanges.Count > 0 && NewChanges.Count == 0;

    /// <summary>Whether the file would bring back an earlier password of a user that both sides have.</summary>
    public bool IsUndone(string user) => IsRevoked(user) || (!RepeatsChange && HasChanged(FileLog.DoubtOf(local.EntryOf(user))));

    /// <summary>Whether a user prevents the change only until another node makes it too.</summary>
    public bool AwaitsOtherNode(string user) => NewChanges.Count > 0 && cluster.Has(user) && (local.Has(user) ? !IsRevoked(user) : IsNew);

    /// <summary>Returns the users whose replaced hash is in doubt, instead of revoked.</summary>
    /// <param name="isRecent">Whether a revision is younger than <see cref="MaxToolDelay"/>.</param>
    public List<string> ListResalted(Func<int, bool> isRecent)
    {
        // Copies of one file share the hashes of the users that nobody has changed.
        var sharesNoHash = _users.Count > 1 && !local.Keys.Any(user => local.HasSame(user, cluster));
        if (earlier is null)
            return sharesNoHash ? _users : [];

        var known = _users.FindAll(user => local.HasSame(user, earlier) && !IsRevoked(user));
        var parallel = _users.FindAll(user => IsSetOnBothSides(user) && (sharesNoHash || isRecent(CauseOf(user)!.Revision)));
        return [.. known, .. parallel];
    }

    /// <summary>The user with the scheme and the salt. bcrypt has no separator after its salt.</summary>
    private static string SaltOf(string entry) =>
        entry.Contains("\n$2", StringComparison.Ordinal) && entry.Length > BcryptDigestLength
            ? entry[..^BcryptDigestLength]
            : entry[..(entry.LastIndexOf('$') + 1)];

    // Two hashes with one salt are two passwords.
    private bool IsSetOnBothSides(string user) =>
        !local.HasSame(user, earlier) && !cluster.HasSame(user, earlier) && HasChanged(cluster.EntryOf(user))
        && !CauseOf(user)!.IsRolledBack && SaltOf(local.EntryOf(user)) != SaltOf(cluster.EntryOf(user));

    // A hash that the cluster has never revoked undoes nothing, unless this node had it before the password was changed.
    private bool IsRevoked(string user)
    {
        var wasRevoked = log.Find(local.EntryOf(user)) is not null;
        var isLater = HasChanged(cluster.EntryOf(user));
        return local.HasSame(user, earlier)
            ? wasRevoked || isLater || !log.Covers(file.SeenAt)
            : wasRevoked && (isLater || HasChanged(local.EntryOf(user)));
    }

    private ChangeCause? CauseOf(string user) => log.Find(cluster.EntryOf(user));

    private bool HasChanged(string entry) => log.Find(entry)?.Revision > file.SeenAt;
}
