using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Tls;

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
        if (FindInvalidity(next, now) is { } invalidity)
            return invalidity;
        if (!current.Names.IsEmpty && !current.Names.Any(name => Covers(next, name)) && !next.Names.Any(name => Covers(current, name)))
            return $"is not valid for {current.Names[0]}";
        return ChainOf(next) is [var leaf] && ChainOf(current).Any(each => each.Subject == leaf.Issuer && each.Subject != each.Issuer)
            ? "lacks its intermediate certificate"
            : null;
    }

    /// <summary>Returns why a certificate is outside its validity period, or null.</summary>
    public static string? FindInvalidity(TlsCertificate certificate, DateTime now)
    {
        if (now > certificate.NotAfter)
            return $"expired at {certificate.NotAfter:u}";
        return now < certificate.NotBefore ? $"is not valid before {certificate.NotBefore:u}" : null;
    }

    /// <summary>Whether a certificate may replace a cluster's without a command. A self-signed placeholder may not.</summary>
    public static bool IsSafeReplacement(TlsCertificate next, TlsCertificate current, DateTime now) =>
        (FindInvalidity(next, now) ?? FindDefect(next, current, now)) is null && !IsPlaceholder(next, current);

    /// <summary>Whether a self-signed certificate would replace one from a CA.</summary>
    public static bool IsPlaceholder(TlsCertificate next, TlsCertificate current) => IsSelfSigned(next) && !IsSelfSigned(current);

    public static bool IsRenewal(TlsCertificate next, TlsCertificate current, DateTime now) =>
        next.Renews(current) && IsSafeReplacement(next, current, now);

    private static bool IsSelfSigned(TlsCertificate certificate) => ChainOf(certificate) is [var leaf, ..] && leaf.Subject == leaf.Issuer;

    private static bool Covers(TlsCertificate certificate, string name) =>
        certificate.Names.Contains(name) || certificate.Names.Contains($"*.{name.Split('.', 2)[^1]}");

    private static X509Certificate2Collection ChainOf(TlsCertificate certificate)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate.Pem?.Chain);
        return chain;
    }
}
