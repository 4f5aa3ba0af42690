using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>Finds client certificates that are issued only for other purposes, as those of public CAs are.</summary>
internal static class ClientCertificateUsage
{
    private const string ClientAuth = "1.3.6.1.5.5.7.3.2";      // RFC 5280 section 4.2.1.12: id-kp-clientAuth

    public static IEnumerable<string> FindWarnings(NodeConfiguration settings) =>
        from backend in settings.Backends
        let certificate = backend.FindClientCertificate()
        where certificate is { Pem: not null }
        group certificate by (certificate.Origin ?? certificate).ChainFile into file
        where !AllowsClients(file.First().Pem!.Chain)
        select $"the client certificate {file.Key} lacks the extended key usage clientAuth, so most servers refuse it. "
            + "Use one from a CA that the servers trust for clients";

    // A certificate without the extension may be used for any purpose.
    private static bool AllowsClients(string chain)
    {
        using var leaf = X509Certificate2.CreateFromPem(chain);
        return leaf.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .All(extension => extension.EnhancedKeyUsages.Cast<Oid>().Any(usage => usage.Value == ClientAuth));
    }
}
