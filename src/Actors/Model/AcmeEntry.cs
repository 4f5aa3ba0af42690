using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;

namespace HaActors.Actors.Model;

/// <summary>An entry of the <c>AcmeTable</c>. Its JSON form is sent to peers and stored, so the names must not change.</summary>
/// <param name="Id">Unique among the entries of one type.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(AcmeAccount), "account")]
[JsonDerivedType(typeof(AcmeCertificate), "certificate")]
[JsonDerivedType(typeof(AcmeRenewal), "renewal")]
[JsonDerivedType(typeof(AcmeDigest), "digest")]
[JsonDerivedType(typeof(ListedAcmeEntry), "listed")]
public abstract record AcmeEntry(string Id)
{
    /// <summary>When it was written, in Unix milliseconds. The later entry wins.</summary>
    [JsonRequired]
    public long Stamp { get; init; }

    /// <summary>The node that wrote it.</summary>
    [JsonRequired]
    public string Author { get; init; } = "";

    /// <summary>True if the id is that of a listed name's certificate.</summary>
    public static bool IsListed(string id) => id.StartsWith(AcmeSettings.ListedPrefix, StringComparison.Ordinal);

    /// <summary>Omits the private keys.</summary>
    public sealed override string ToString() => $"{GetType().Name} {Id}";
}

/// <summary>Carries the entry of a listed name to a peer. Release 0.13 skips it, and so still arrives at the same digest.</summary>
public sealed record ListedAcmeEntry(AcmeEntry Entry) : AcmeEntry("");

/// <summary>An account at a CA.</summary>
/// <param name="Key">ECDSA P-256, as PEM.</param>
/// <param name="Url">Null until the account is registered.</param>
public sealed record AcmeAccount(string Id, string Key, string? Url) : AcmeEntry(Id)
{
    /// <summary>Equal for accounts whose settings differ only in the email address. Null if release 0.3 wrote the entry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Issuer { get; init; }
}

/// <summary>An issued certificate.</summary>
public sealed record AcmeCertificate(string Id, PemPair Pem, DateTimeOffset NotBefore, DateTimeOffset NotAfter) : AcmeEntry(Id);

/// <summary>The state of a certificate order or renewal. It contains everything that another node needs to finish the order.</summary>
/// <param name="Replaces">
/// The timestamp of the certificate being renewed, or 0 if there is none. This entry is ignored once another certificate is current.
/// </param>
/// <param name="Challenges">The challenges that all nodes must respond to.</param>
public sealed record AcmeRenewal(string Id, long Replaces, ImmutableArray<Challenge> Challenges) : AcmeEntry(Id)
{
    /// <summary>True while the node that wrote this entry is working on the order.</summary>
    public bool IsOrdering { get; init; }

    /// <summary>Null if no order is open.</summary>
    public string? OrderUrl { get; init; }

    /// <summary>The private key of the ordered certificate, as PEM.</summary>
    public string? Key { get; init; }

    /// <summary>True once the signing request may have reached the CA, so that a certificate may exist for <see cref="Key"/>.</summary>
    public bool IsFinalized { get; init; }

    /// <summary>The failed attempts of the open order.</summary>
    public int OrderFailures { get; init; }

    /// <summary>Consecutive failed attempts.</summary>
    public int Failures { get; init; }

    public string? Error { get; init; }

    /// <summary>The names that the CA could not validate in its latest failed validation, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? FailedNames { get; init; }

    /// <summary>The end of the backoff after a failure, or of the CA's Retry-After if that is later.</summary>
    public DateTimeOffset RetryAt { get; init; }

    /// <summary>When the last attempt failed, by the clock of its node.</summary>
    public DateTimeOffset FailedAt { get; init; }

    /// <summary>The renewal time within the window that the CA suggests (RFC 9773), or null.</summary>
    public DateTimeOffset? SuggestedAt { get; init; }

    /// <summary>When to request the CA's suggestion again.</summary>
    public DateTimeOffset NextSuggestionAt { get; init; }

    /// <summary>The end of the CA's Retry-After.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset RefusedUntil { get; init; }

    /// <summary>The part of <see cref="Failures"/> that no longer lengthens the backoff.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int ForgivenFailures { get; init; }

    /// <summary>When the first of the <see cref="Failures"/> occurred. Null if there is none, or release 0.4 wrote the entry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? FailingSince { get; init; }

    /// <summary>When the failures no longer count against the CA's hourly limit on failed validations.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset FailuresCountUntil { get; init; }

    /// <summary>Null until the <see cref="FailedNames"/> have been resolved.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NameLookups? Lookups { get; init; }

    /// <summary>Makes the next attempt due. The backoff resumes at its third step, because the CA may see a correction late.</summary>
    public AcmeRenewal RetryNow() => this with { RetryAt = default, ForgivenFailures = Math.Max(Failures - 2, 0) };

    public AcmeRenewal WithoutOrder() => this with { OrderUrl = null, Key = null, Challenges = [], IsFinalized = false, OrderFailures = 0 };
}

/// <summary>The DNS records of the names that fail validation.</summary>
/// <param name="Addresses">The records that have been seen, as "NAME ADDRESS".</param>
/// <param name="Changes">How often a new address has ended the backoff.</param>
public sealed record NameLookups(string[] Addresses, int Changes, DateTimeOffset ChangedAt);

/// <summary>
/// A summary of one node's ACME table, which peers compare with their own. It is not saved to disk, and its stamp is a sequence number
/// instead of a time.
/// </summary>
/// <param name="Id">The node's name and incarnation.</param>
/// <param name="Hash">Equal on nodes with equal entries, apart from those of listed names.</param>
/// <param name="Wanted">The certificates in the node's configuration.</param>
public sealed record AcmeDigest(string Id, string Hash, ImmutableArray<string> Wanted) : AcmeEntry(Id)
{
    /// <summary>A longer list is cut, so that the digest fits in a replicated entry.</summary>
    public const int MaxWanted = 3000;

    private static readonly ConditionalWeakTable<AcmeDigest, HashSet<string>> WantedSets = [];

    /// <summary>Equal on nodes with equal entries of listed names. Null from release 0.13.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ListedHash { get; init; }

    public bool HasEntriesOf(AcmeDigest other) => Hash == other.Hash && (ListedHash is null || ListedHash == other.ListedHash);

    /// <summary>A node whose list was cut is assumed to have every certificate. Its peers take over those that it does not order.</summary>
    public bool CanOrder(string id) => IsListed(id)
        ? ListedHash is not null
        : Wanted.Length >= MaxWanted || WantedSets.GetValue(this, each => [.. each.Wanted]).Contains(id);
}
