using System.Security.Cryptography.X509Certificates;

namespace HaActors.Net.Common;

/// <summary>
/// The policy of every certificate chain that .NET builds for the node. The default policy requests the URLs in a peer's certificate before
/// that peer is authenticated, even if a callback does the validation.
/// </summary>
public static class ChainPolicy
{
    /// <summary>Creates a policy that downloads neither issuers nor revocation lists.</summary>
    /// <param name="roots">The only trusted CAs. Null for those of the system.</param>
    public static X509ChainPolicy Create(X509Certificate2Collection? roots = null)
    {
        var policy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
        if (roots is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(roots);
        }

        return policy;
    }
}
