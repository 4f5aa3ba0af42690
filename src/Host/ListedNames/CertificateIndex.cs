using System.Security.Cryptography;
using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.ListedNames;

/// <summary>
/// Finds the certificates that have a name. One of them serves a name until its own is issued: after a change of the CA or key type, and
/// after the name has moved between a site and a list. Used by one thread at a time.
/// </summary>
internal sealed class CertificateIndex(AcmeTable table)
{
    private readonly Dictionary<string, string[]> _idsByName = [];
    private readonly Dictionary<string, string[]> _namesById = [];

    /// <summary>Reads a record again. Returns the names of its old and its new certificate.</summary>
    public IEnumerable<string> Update(string id)
    {
        _namesById.Remove(id, out var before);
        foreach (var name in before ?? [])
        {
            if (_idsByName.Remove(name, out var ids) && Array.FindAll(ids, other => other != id) is [_, ..] others)
                _idsByName[name] = others;
        }

        string[] names = [.. TryParse(table.Find<AcmeCertificate>(id))?.Names.Distinct() ?? []];
        if (names.Length > 0)
            _namesById[id] = names;
        foreach (var name in names)
            _idsByName[name] = [.. _idsByName.GetValueOrDefault(name, []), id];
        return names.Union(before ?? []);
    }

    /// <summary>Returns the certificate that has the name and expires last, or null.</summary>
    public AcmeCertificate? Find(string name) =>
        _idsByName.GetValueOrDefault(name, []).Select(table.Find<AcmeCertificate>).MaxBy(each => each?.NotAfter);

    /// <summary>Returns null also for a damaged entry, which must not hold back the other names.</summary>
    public static TlsCertificate? TryParse(AcmeCertificate? entry)
    {
        try
        {
            return entry is null ? null : WantedCertificates.Parse(entry);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
