using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Tls;

[Trait("Tier", "Full")]
public sealed class IssuedCertificatesTests
{
    [Theory]
    [InlineData(false, 90)]
    [InlineData(true, 20_000)]
    public void Result_is_that_of_OpenSSL_and_a_wrong_key_is_rejected(bool isRsa, int days)
    {
        using var rsa = isRsa ? RSA.Create(2048) : null;
        using var certificate = TestCa.SelfSigned("A.test", TimeSpan.FromDays(days), rsa);
        using var key = (AsymmetricAlgorithm?)certificate.GetECDsaPrivateKey() ?? certificate.GetRSAPrivateKey()!;
        var pem = new PemPair(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());

        var (read, expected) = (IssuedCertificates.Parse(pem), CertificateFactory.Parse(pem));

        Assert.Equal("a.test", Assert.Single(read.Names));
        Assert.Equal(expected, read with { Names = expected.Names });
        Assert.Throws<CryptographicException>(() => IssuedCertificates.Parse(pem with { Key = CertificateFactory.GenerateKeyPem(isRsa) }));
    }
}
