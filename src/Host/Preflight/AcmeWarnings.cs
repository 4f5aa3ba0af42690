using HaActors.Net.Certificates;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>Finds the names and the numbers of certificates that Let's Encrypt will refuse.</summary>
internal static class AcmeWarnings
{
    public static IEnumerable<string> Find(NodeConfiguration settings)
    {
        var ordered = ConfiguredCertificate.ListAll(settings).Where(each => each.Wildcard is null).ToList();
        var limited = ordered.FindAll(each => each.Settings.HasRateLimits);
        return [.. FindPrivateNames(ordered), .. FindLargeDomains(limited), .. FindLargeAccounts(limited)];
    }

    private static IEnumerable<string> FindPrivateNames(List<ConfiguredCertificate> certificates) =>
        from certificate in certificates
        where LetsEncrypt.IsDirectory(certificate.Settings.Directory.Text)
        from name in certificate.Settings.Names
        where LetsEncrypt.RefusesName(name)
        select $"Let's Encrypt issues no certificate for {name}, because it is not a public DNS name. "
            + "For a site, set certificate = internal. Or use a certificate file, your own CA in acme.directory, or https = off.";

    private static IEnumerable<string> FindLargeDomains(List<ConfiguredCertificate> certificates) =>
        from domain in certificates.SelectMany(each => each.RegisteredDomains).CountBy(domain => domain)
        let limit = LetsEncrypt.CertificatesPerDomain
        where domain.Value > limit.Count
        select $"{domain.Value} certificates are for names in {domain.Key}, and Let's Encrypt issues {limit.Count} new ones per domain and "
            + $"week. {DescribeWait(domain.Value, limit)} Add a site \"*.{domain.Key}\" with dns-program, or combine names as aliases.";

    private static IEnumerable<string> FindLargeAccounts(List<ConfiguredCertificate> certificates) =>
        from account in certificates.CountBy(each => each.AccountId)
        let limit = LetsEncrypt.OrdersPerAccount
        where account.Value > limit.Count
        select $"{account.Value} certificates use one account, and Let's Encrypt accepts {limit.Count} new orders in "
            + $"{limit.Period.TotalHours} hours. {DescribeWait(account.Value, limit)} Renewals do not wait.";

    private static string DescribeWait(int count, IssuanceLimit limit) =>
        $"If the cluster has none of them, the last one waits up to {Math.Ceiling((limit.Interval * (count - limit.Count)).TotalHours)} h "
        + $"for the CA ({LetsEncrypt.ExemptionAdvice}).";
}
