using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace HaActors.Host.Tests;

internal static class StrangerCertificate
{
    /// <summary>Creates a certificate, with its key, that offers its unknown issuer for download.</summary>
    public static X509Certificate2 Create(EndPoint issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=stranger", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(null, [$"http://{issuer}/ca"]));
        var now = DateTimeOffset.UtcNow;
        using var issued = request.Create(new("CN=unknown"), X509SignatureGenerator.CreateForECDsa(key), now, now.AddDays(1), [1]);
        return issued.CopyWithPrivateKey(key);
    }
}
