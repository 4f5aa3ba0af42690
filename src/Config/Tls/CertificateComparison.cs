using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Tls;

/// <summary>Recognizes a changed certificate file that clients would reject, such as one from an old backup or for another site.</summary>
internal static class CertificateComparison
{
    /// <summary>Returns a message if a certificate is plainly worse than the one in use, otherwise null.</summary>
    /// <param name="now">UTC.</param>
    /// <param name="settings">The configuration that would use it. Null if its sites are not known yet.</param>
    public static string? FindRejection(TlsCertificate next, TlsCertificate current, DateTime now, NodeConfiguration? settings) =>
        FindDefect(next, current, now, settings) is { } defect
            ? $"The changed certificate {next.ChainFile} {defect}. The previous one stays in use. "
                + $"To use it anyway, run haactors config publish {next.ChainFile}"
            : null;

    /// <summary>Returns why a certificate is outside its validity period, or null.</summary>
    public static string? FindInvalidity(TlsCertificate certificate, DateTime now)
    {
        if (now > certificate.NotAfter)
            return $"expired at {certificate.NotAfter:u}";
        return now < certificate.NotBefore ? $"is not valid before {certificate.NotBefore:u}" : null;
    }

    /// <summary>Whether a certificate may replace a cluster's without a command.</summary>
    public static bool IsSafeReplacement(TlsCertificate next, TlsCertificate current, DateTime now) =>
        (FindInvalidity(next, now) ?? FindDefect(next, current, now, settings: null)) is null && HasAcceptedRoot(next, current);

    public static bool IsRenewal(TlsCertificate next, TlsCertificate current, DateTime now) =>
        next.Renews(current) && IsSafeReplacement(next, current, now);

    /// <summary>Returns the host names that the sites expect in a certificate's file.</summary>
    private static IEnumerable<string> ListSiteNames(NodeConfiguration settings, string file) =>
        from frontend in settings.Frontends
        where frontend is { Tls: not null, Http: not null }
        from name in frontend.Http!.Sites.SelectMany(site => site.HostNames)
        let own = frontend.Tls!.OwnCertificates.GetValueOrDefault(name, []).Select(index => frontend.Tls.Certificates[index])
        where own.Any(each => (each.Origin ?? each).ChainFile == file)
        select name;

    /// <summary>Whether the sites that use the file have moved from the names of one certificate to those of the other.</summary>
    private static bool FollowsSites(TlsCertificate next, TlsCertificate current, NodeConfiguration? settings)
    {
        List<string> names = settings is null ? [] : [.. ListSiteNames(settings, current.ChainFile)];
        return names.Exists(name => Covers(next, name)) && !names.Exists(name => Covers(current, name));
    }

    private static string? FindDefect(TlsCertificate next, TlsCertificate current, DateTime now, NodeConfiguration? settings)
    {
        // Either there is nothing to protect, or the clock is wrong.
        if (now < current.NotBefore || now > current.NotAfter)
            return null;
        if (FindInvalidity(next, now) is { } invalidity)
            return invalidity;
        var sharesName = current.Names.Any(name => Covers(next, name)) || next.Names.Any(name => Covers(current, name));
        if (!current.Names.IsEmpty && !sharesName && !FollowsSites(next, current, settings))
            return $"is not valid for {current.Names[0]}";
        if (ChainOf(next) is [var leaf] && ChainOf(current).Any(each => each.Subject == leaf.Issuer && each.Subject != each.Issuer))
            return "lacks its intermediate certificate";
        // A self-signed certificate is usually a placeholder for the first one from a CA.
        return IsSelfSigned(current) || HasAcceptedRoot(next, current) ? null : "leads to another root, which is not trusted here";
    }

    private static bool HasAcceptedRoot(TlsCertificate next, TlsCertificate current)
    {
        if (IsSelfSigned(next))
            return IsSelfSigned(current);
        var known = ListIssuers(current);
        return ListIssuers(next).Exists(issuer => known.Exists(issuer.Matches)) || IsTrustedBySystem(ChainOf(next));
    }

    /// <summary>Follows the chain from its leaf. A file rarely contains its root, so each CA is known only by name and key id.</summary>
    private static List<Issuer> ListIssuers(TlsCertificate certificate)
    {
        var rest = ChainOf(certificate).ToList();
        List<Issuer> issuers = [];
        for (var link = rest.FirstOrDefault(); link is not null; link = rest.Find(each => each.Subject == issuers[^1].Name))
        {
            rest.Remove(link);
            var keyId = link.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier;
            // A root without a key id would match every CA of its name.
            if (keyId is not null || link.Subject != link.Issuer || issuers.Count == 0)
                issuers.Add(new Issuer(link.Issuer, keyId is { } id ? Convert.ToHexString(id.Span) : null));
        }

        return issuers;
    }

    private static bool IsTrustedBySystem(X509Certificate2Collection sent)
    {
        using var chain = new X509Chain { ChainPolicy = ChainPolicy.Create() };
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        chain.ChainPolicy.ExtraStore.AddRange(sent);
        try
        {
            return chain.Build(sent[0]);
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static bool IsSelfSigned(TlsCertificate certificate) => ChainOf(certificate) is [var leaf, ..] && leaf.Subject == leaf.Issuer;

    private static bool Covers(TlsCertificate certificate, string name) =>
        certificate.Names.Contains(name) || certificate.Names.Contains($"*.{name.Split('.', 2)[^1]}");

    private static X509Certificate2Collection ChainOf(TlsCertificate certificate)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate.Pem?.Chain);
        return chain;
    }

    private sealed record Issuer(string Name, string? KeyId)
    {
        public bool Matches(Issuer other) => Name == other.Name && (KeyId is null || other.KeyId is null || KeyId == other.KeyId);
    }
}
