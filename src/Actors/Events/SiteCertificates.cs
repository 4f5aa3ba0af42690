using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Actors.Events;

/// <summary>Finds the certificate of each site.</summary>
internal static class SiteCertificates
{
    /// <summary>
    /// Returns, by site name, the certificate that has the site's name, or else a wildcard for it. Of several, it returns the one that
    /// expires first. A site without TLS or without such a certificate is omitted.
    /// </summary>
    public static IEnumerable<(string Site, CertificateExpiry Certificate)> Find(
        ImmutableArray<SiteSettings> sites, ImmutableArray<CertificateExpiry> certificates)
    {
        var byName = certificates.Where(certificate => certificate.Subject == SiteSettings.TlsFrontend)
            .SelectMany(certificate => certificate.Names, (certificate, name) => (Name: name, Certificate: certificate))
            .ToLookup(each => each.Name, each => each.Certificate, StringComparer.OrdinalIgnoreCase);
        return from site in sites
               where site.UsesTls
               let name = byName.Contains(site.Name) ? site.Name : $"*.{site.Name.Split('.', 2)[^1]}"
               where byName.Contains(name)
               select (site.Name, byName[name].MinBy(certificate => certificate.Time)!);
    }
}
