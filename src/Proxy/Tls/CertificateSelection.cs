using System.Collections.Immutable;
using HaActors.Net.Model.Tls;

namespace HaActors.Proxy.Tls;

/// <summary>
/// Decides which of a frontend's certificates serve each name. As in HAProxy, a name gets one certificate per key algorithm: the first
/// with the exact name, otherwise the first with a matching wildcard. OpenSSL then picks the one that the client supports. A site's
/// own certificates take precedence, except for one that the CA has not issued yet.
/// </summary>
public sealed class CertificateSelection
{
    /// <param name="own">See <see cref="TlsBindSettings.OwnCertificates"/>.</param>
    public CertificateSelection(ImmutableArray<TlsCertificate> certificates, ImmutableDictionary<string, ImmutableArray<int>>? own = null)
    {
        var byName = certificates.SelectMany(certificate => certificate.Names, KeyValuePair.Create)
            .ToLookup(pair => pair.Value, pair => pair.Key);
        var selected = byName.ToDictionary(name => name.Key, name => OnePerAlgorithm(name.Concat(byName[WildcardOf(name.Key)])));
        foreach (var (name, positions) in own ?? [])
        {
            if (OnePerAlgorithm(positions.Select(i => certificates[i]).Where(each => !IsPlaceholder(each))) is [_, ..] usable)
                selected[name] = usable;
        }

        ByName = selected;
        var first = certificates[0];
        Default = OnePerAlgorithm(first.Names.Take(1).SelectMany(name => byName[name]).Prepend(first));
        Unused = [.. certificates.Except(ByName.Values.Append(Default).SelectMany(set => set))];
    }

    /// <summary>
    /// The certificates for clients that send no server name or an unknown one: the first certificate, and its counterparts with other key
    /// algorithms.
    /// </summary>
    public ImmutableArray<TlsCertificate> Default { get; }

    /// <summary>The certificates for each DNS name or wildcard that they contain.</summary>
    public IReadOnlyDictionary<string, ImmutableArray<TlsCertificate>> ByName { get; }

    /// <summary>Certificates that no client receives, because each of their names is already served by an earlier certificate.</summary>
    public ImmutableArray<TlsCertificate> Unused { get; }

    private static bool IsPlaceholder(TlsCertificate certificate) =>
        certificate.Acme is not null && certificate.NotAfter == DateTime.MaxValue;

    private static ImmutableArray<TlsCertificate> OnePerAlgorithm(IEnumerable<TlsCertificate> candidates) =>
        [.. candidates.DistinctBy(certificate => certificate.KeyAlgorithm)];

    private static string WildcardOf(string name) =>
        name.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot ? $"*{name[dot..]}" : name;
}
