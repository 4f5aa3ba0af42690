using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Certificates;

/// <summary>Recognizes a changed certificate file that clients would reject, such as one from an old backup or for another site.</summary>
internal static class CertificateComparison
{
    /// <summary>Returns why a certificate is plainly worse than the one in use, or null if it is not.</summary>
    /// <param name="now">UTC.</param>
    public static string? FindDefect(TlsCertificate next, TlsCertificate current, DateTime now)
    {
        // Either there is nothing to protect, or the clock is wrong.
        if (now < current.NotBefore || now > current.NotAfter)
            return null;
        if (now > next.NotAfter)
            return $"expired at {next.NotAfter:u}";
        if (now < next.NotBefore)
            return $"is not valid before {next.NotBefore:u}";
        if (!current.Names.IsEmpty && !current.Names.Any(name => Covers(next, name)) && !next.Names.Any(name => Covers(current, name)))
            return $"is not valid for {current.Names[0]}";
        return ChainOf(next) is [var leaf] && ChainOf(current).Any(each => each.Subject == leaf.Issuer && each.Subject != each.Issuer)
            ? "lacks its intermediate certificate"
            : null;
    }

    private static bool Covers(TlsCertificate certificate, string name) =>
        certificate.Names.Contains(name) || certificate.Names.Contains($"*.{name.Split('.', 2)[^1]}");

    private static X509Certificate2Collection ChainOf(TlsCertificate certificate)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate.Pem?.Chain);
        return chain;
    }
}
