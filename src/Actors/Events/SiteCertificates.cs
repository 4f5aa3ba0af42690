using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Actors.Events;

/// <summary>Finds the certificate of each site.</summary>
internal static class SiteCertificates
{
    /// <summary>
    /// Returns, by site name, the site's own certificate, or else one that has its name, or else a wildcard for it. Of several, it returns
    /// the one that expires first. A site without TLS or without such a certificate is omitted.
    /// </summary>
    /// <param name="certificates">Those of each frontend are in its order.</param>
    public static IEnumerable<(string Site, CertificateExpiry Certificate)> Find(
        NodeConfiguration settings, ImmutableArray<CertificateExpiry> certificates)
    {
        foreach (var sites in settings.Sites.Where(site => site.UsesTls).GroupBy(site => site.Frontend))
        {
            var own = settings.Frontends.FirstOrDefault(frontend => frontend.Name == sites.Key)?.Tls?.OwnCertificates ?? [];
            var all = certificates.Where(certificate => certificate.Subject == sites.Key).Index().ToList();
            var byName = all.SelectMany(each => each.Item.Names, (each, name) => (Name: name, Certificate: each))
                .ToLookup(each => each.Name, each => each.Certificate, StringComparer.OrdinalIgnoreCase);
            foreach (var site in sites)
            {
                var name = site.HostNames.First();
                var exact = name == SiteSettings.AnyHost ? all.Take(1) : byName[name];
                var wildcards = byName[$"*.{name.Split('.', 2)[^1]}"];
                var preferred = exact.Concat(wildcards)
                    .Where(each => own.GetValueOrDefault(name, []).Contains(each.Index) && each.Item.Time != DateTime.MaxValue);
                if (new[] { preferred, exact, wildcards }.FirstOrDefault(each => each.Any()) is { } used)
                    yield return (site.Name, used.MinBy(each => each.Item.Time).Item);
            }
        }
    }
}
