using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Preflight;

/// <summary>
/// Finds certificate files that may lack their intermediate certificate. Browsers often hide that mistake, while other clients refuse the
/// connection. It is only a guess, because a private root that clients trust may have signed the certificate directly.
/// </summary>
internal static class IncompleteChains
{
    /// <summary>Returns one message per missing issuer.</summary>
    public static IEnumerable<string> FindWarnings(NodeConfiguration settings) =>
        from certificate in settings.Frontends.SelectMany(frontend => frontend.Tls?.Certificates ?? []).Append(settings.PageCertificate)
            .OfType<TlsCertificate>().Where(each => each.IsFromFiles).DistinctBy(each => each.ChainFile)
        group (certificate.Origin ?? certificate).ChainFile by FindMissingIssuer(certificate) into files
        where files.Key is not null
        let others = files.Count() > 1 ? $" and {files.Count() - 1} more" : ""
        select $"{files.First()}{others} may lack an intermediate certificate: the issuer {PrintableText.From(files.Key!)} is neither "
            + "in the file nor a root of this machine. Unless clients trust that CA itself, append its certificate, as in fullchain.pem";

    private static string? FindMissingIssuer(TlsCertificate certificate)
    {
        var sent = new X509Certificate2Collection();
        sent.ImportFromPem(certificate.Pem?.Chain);
        if (sent is not [var leaf, ..] || sent.Any(each => each.Subject == leaf.Issuer))
            return null;
        return Roots.Value.Contains(leaf.Issuer) ? null : leaf.Issuer;
    }

    private static Lazy<HashSet<string>> Roots { get; } = new(() =>
    {
        using var store = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        return [.. store.Certificates.Select(root => root.Subject)];
    });
}
