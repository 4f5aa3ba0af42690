using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Actors.Events;

/// <summary>Finds the certificate of each site.</summary>
internal static class SiteCertificates
{
    /// <summary>
    /// Returns, by site name, the site's own certificate, or else one that has its name, or else a wildcard for it. Of several, it returns
    /// the one that expires first. A site without TLS or without such a certificate is omitted. An expired revocation list
    /// that rejects all clients of a site takes the place of its certificate.
    /// </summary>
    /// <param name="certificates">Those of each frontend are in its order.</param>
    public static IEnumerable<(string Site, CertificateExpiry Certificate)> Find(
        NodeConfiguration settings, ImmutableArray<CertificateExpiry> certificates, DateTime now)
    {
        foreach (var sites in settings.Sites.Where(site => site.UsesTls).GroupBy(site => site.Frontend))
        {
            var tls = settings.Frontends.FirstOrDefault(frontend => frontend.Name == sites.Key)?.Tls;
            var own = tls?.OwnCertificates ?? [];
            var all = certificates.Where(certificate => certificate.Subject == sites.Key).Index().ToList();
            var expiredLists = all.Select(each => each.Item).Where(each => each.IsRevocationList && each.Time <= now).ToList();
            var byName = all.SelectMany(each => each.Item.Names, (each, name) => (Name: name, Certificate: each))
                .ToLookup(each => each.Name, each => each.Certificate, StringComparer.OrdinalIgnoreCase);
            foreach (var site in sites)
            {
                var name = site.HostNames.First();
                var exact = name == SiteSettings.AnyHost ? all.Take(1) : byName[name];
                var wildcards = byName[$"*.{name.Split('.', 2)[^1]}"];
                var preferred = exact.Concat(wildcards)
                    .Where(each => own.GetValueOrDefault(name, []).Contains(each.Index) && each.Item.Time != DateTime.MaxValue);
                if (expiredLists.Find(each => each.ChainFile == FindRequiredList(settings, tls!, name)) is { } list)
                    yield return (site.Name, list);
                else if (new[] { preferred, exact, wildcards }.FirstOrDefault(each => each.Any()) is { } used)
                    yield return (site.Name, used.MinBy(each => each.Item.Time).Item);
            }
        }
    }

    /// <summary>Returns the operator's file of the revocation lists that every client of a host name needs, or null.</summary>
    private static string? FindRequiredList(NodeConfiguration settings, TlsBindSettings tls, string host)
    {
        var matches = from entry in tls.ClientAuthByName
                      from name in entry.Names
                      where name == host || (name[0] == '*' && host.EndsWith(name[1..], StringComparison.Ordinal))
                      orderby name == host descending, name.Length descending
                      select entry.Auth;
        var auth = matches.FirstOrDefault(tls.DefaultClientAuth);
        var file = settings.RevocationFiles.FirstOrDefault(each => auth.IsRequired && each.Path == auth.CrlFile);
        return file?.Original ?? file?.Path;
    }
}
