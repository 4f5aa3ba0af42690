using System.Collections.Immutable;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Certificates;

/// <summary>
/// Holds the certificates that have replaced configured ones without a reload, because their files were renewed or a CA issued them.
/// Each data plane has one instance. Thread-safe.
/// </summary>
public sealed class LiveCertificates
{
    private volatile ImmutableDictionary<(string, string), TlsCertificate> _renewedFiles = [];
    private volatile ImmutableDictionary<(string, string), TlsCertificate> _nodeFiles = [];
    private volatile ImmutableDictionary<(string, string), RevocationFile> _revocationFiles = [];
    private volatile ImmutableDictionary<string, TlsCertificate> _issued = [];
    private volatile ImmutableDictionary<string, TlsCertificate> _internal = [];
    private volatile Lazy<ILookup<string, TlsCertificate>> _byDomain = IndexByDomain([]);
    private volatile IReadOnlyDictionary<string, RenewalStatus> _status = ImmutableDictionary<string, RenewalStatus>.Empty;
    private volatile ChallengeResponses? _challenges;

    /// <summary>Raised on the caller's thread after certificates were replaced.</summary>
    public event Action? Changed;

    /// <summary>Raised on the caller's thread after <see cref="Challenges"/> was set.</summary>
    public event Action? ChallengesChanged;

    /// <summary>Raised on the caller's thread with the path and new content of revocation lists. A handler may reject them.</summary>
    public event Action<string, byte[]>? RevocationFileChanging;

    /// <summary>
    /// The responses to open ACME challenges, which the event loops read. Null while no CA is expected to validate a name.
    /// </summary>
    public ChallengeResponses? Challenges
    {
        get => _challenges;
        set
        {
            _challenges = value;
            ChallengesChanged?.Invoke();
        }
    }

    /// <summary>The listed names of sites with their certificates. Their changes do not raise <see cref="Changed"/>.</summary>
    public ListedHosts Listed { get; } = new();

    /// <summary>The status of each ACME certificate, keyed by <see cref="AcmeSettings.Id"/>.</summary>
    public IReadOnlyDictionary<string, RenewalStatus> Status
    {
        get => _status;
        set => _status = value;
    }

    /// <param name="renewed">The renewed certificates, keyed by the chain file and fingerprint of the configured one.</param>
    /// <param name="nodeOnly">The same for the live page and health checks. The worker must not get their keys.</param>
    public void SetRenewedFiles(
        ImmutableDictionary<(string, string), TlsCertificate> renewed,
        ImmutableDictionary<(string, string), TlsCertificate>? nodeOnly = null)
    {
        _renewedFiles = renewed;
        _nodeFiles = nodeOnly ?? [];
        Changed?.Invoke();
    }

    /// <summary>Puts renewed revocation lists into use.</summary>
    public void SetRevocationFile(RevocationFile configured, RevocationFile renewed, byte[] content)
    {
        RevocationFileChanging?.Invoke(configured.Path, content);
        _revocationFiles = _revocationFiles.SetItem((configured.Path, configured.Fingerprint), renewed);
        Changed?.Invoke();
    }

    /// <summary>Forgets the renewed revocation lists, because a reload has read their files again.</summary>
    public void ClearRevocationFiles() => _revocationFiles = [];

    /// <summary>Returns the revocation lists that are in use for configured ones.</summary>
    public RevocationFile Resolve(RevocationFile configured) =>
        _revocationFiles.GetValueOrDefault((configured.Path, configured.Fingerprint), configured);

    /// <param name="issued">
    /// The issued certificates, including those of earlier configurations, keyed by <see cref="AcmeSettings.Id"/>.
    /// </param>
    public void SetIssued(ImmutableDictionary<string, TlsCertificate> issued)
    {
        _byDomain = IndexByDomain(issued.Values);
        _issued = issued;
        Changed?.Invoke();
    }

    /// <param name="certificates">Keyed by <see cref="TlsCertificate.InternalId"/>.</param>
    public void SetInternal(ImmutableDictionary<string, TlsCertificate> certificates)
    {
        _internal = certificates;
        Changed?.Invoke();
    }

    /// <summary>Returns all certificates, for the instance of another process.</summary>
    internal CertificateReplacements Export() =>
        new([.. _renewedFiles.Select(each => new RenewedFile(each.Key.Item1, each.Key.Item2, each.Value))], _issued, _internal);

    internal void Import(CertificateReplacements replacements)
    {
        _renewedFiles = replacements.Renewed.ToImmutableDictionary(each => (each.ChainFile, each.Fingerprint), each => each.Certificate);
        _internal = replacements.Internal;
        SetIssued(replacements.Issued);
    }

    /// <summary>Returns the current replacement for a configured certificate, or the configured certificate if there is none.</summary>
    public TlsCertificate Resolve(TlsCertificate configured)
    {
        if (configured.InternalId is { } id)
            return _internal.GetValueOrDefault(id, configured);
        var key = (configured.ChainFile, configured.Fingerprint);
        if (configured.Acme is not { } acme)
            return _renewedFiles.GetValueOrDefault(key) ?? _nodeFiles.GetValueOrDefault(key, configured);

        var issued = FindIssued(acme);
        return issued is null ? configured : issued with { ChainFile = configured.ChainFile, Names = configured.Names, Acme = acme };
    }

    /// <summary>True from shortly before a certificate expires. One with fewer names is then better.</summary>
    public static bool IsEnding(DateTimeOffset notBefore, DateTimeOffset notAfter, DateTimeOffset now) =>
        (notAfter - now).TotalMinutes < Math.Min((notAfter - notBefore).TotalMinutes / 10, 10);

    /// <summary>Returns the configured names for which clients get a certificate that has not expired.</summary>
    public IEnumerable<string> ListCoveredNames(AcmeSettings acme) => FindIssued(acme) is { } issued && issued.NotAfter > DateTime.UtcNow
        ? acme.Names.Where(wanted => issued.Names.Any(name => Covers(name, wanted)))
        : [];

    // After a change of the names or the CA, or while a name fails, another certificate serves until the configured one is issued.
    private TlsCertificate? FindIssued(AcmeSettings acme)
    {
        var now = DateTime.UtcNow;
        if (_issued.GetValueOrDefault(acme.Id) is { } own && Lasts(own))
            return own;
        var index = _byDomain.Value;
        return acme.Names.SelectMany(name => index[name].Concat(index[name[0] == '*' ? name[1..] : ConfiguredCertificate.WildcardOf(name)]))
            .Distinct().MaxBy(each => (Lasts(each), each.NotAfter > now, Overlap(each), each.NotBefore));

        bool Lasts(TlsCertificate certificate) => !IsEnding(certificate.NotBefore, certificate.NotAfter, now);

        int Overlap(TlsCertificate certificate) =>
            certificate.Names.Count(name => acme.Names.Any(wanted => Covers(name, wanted) || Covers(wanted, name)));
    }

    /// <summary>Lists each certificate under its names, and under their parent domains with a leading dot.</summary>
    private static Lazy<ILookup<string, TlsCertificate>> IndexByDomain(IEnumerable<TlsCertificate> issued) => new(() => (
        from certificate in issued.DistinctBy(each => each.Fingerprint)
        from name in certificate.Names
        from key in new[] { name, ConfiguredCertificate.WildcardOf(name)[1..] }
        select KeyValuePair.Create(key, certificate)).ToLookup(each => each.Key, each => each.Value));

    private static bool Covers(string pattern, string name) => pattern == name || pattern == ConfiguredCertificate.WildcardOf(name);
}

/// <summary>The certificates of a <see cref="LiveCertificates"/>.</summary>
internal sealed record CertificateReplacements(
    ImmutableArray<RenewedFile> Renewed,
    ImmutableDictionary<string, TlsCertificate> Issued,
    ImmutableDictionary<string, TlsCertificate> Internal);

/// <summary>The chain file and fingerprint of a configured certificate, and its replacement.</summary>
internal sealed record RenewedFile(string ChainFile, string Fingerprint, TlsCertificate Certificate);

/// <summary>The progress of a certificate that is obtained by ACME.</summary>
/// <param name="State">pending, ordering, valid or failing.</param>
/// <param name="Next">The time of the next order; null if the first certificate can be ordered immediately.</param>
/// <param name="Error">Why the last order failed or the next cannot start; otherwise empty.</param>
public sealed record RenewalStatus(string State, DateTimeOffset? Next, string Error, int Failures);
