using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace HaActors.Host.Tests.Acme;

public sealed class CertificateKindTests : AcmeTest
{
    [Theory]
    [InlineData("ecdsa", 256)]
    [InlineData("ecdsa-384", 384)]
    [InlineData("rsa-3072", 3072)]
    public async Task Certificate_has_the_configured_key(string type, int bits)
    {
        Settings = Configure($"key-type = {type}");

        await RenewAsync();

        using var leaf = X509Certificate2.CreateFromPem(Issued!.Pem.Chain);
        using var key = (AsymmetricAlgorithm?)leaf.GetRSAPublicKey() ?? leaf.GetECDsaPublicKey();
        Assert.Equal(bits, key!.KeySize);
        Assert.Null(Assert.Single(Ca.Orders)["profile"]);
    }

    [Fact]
    public async Task New_profile_orders_a_new_certificate()
    {
        Ca.Profiles = ["classic", "shortlived"];
        await RenewAsync();
        Settings = Configure("profile = shortlived");

        await RenewAsync();

        Assert.NotNull(Issued);
        Assert.Equal([null, "shortlived"], Ca.Orders.Select(order => (string?)order["profile"]));
    }

    [Theory]
    [InlineData("classic", "it offers classic")]
    [InlineData(null, "it offers none")]
    public async Task Profile_that_the_CA_lacks_causes_no_order(string? offered, string error)
    {
        Ca.Profiles = offered is null ? [] : [offered];
        Settings = Configure("profile = shortlived");

        await RenewAsync();

        Assert.Empty(Ca.Orders);
        Assert.EndsWith(error, Node.Table.RenewalOf(Id).Error);
    }
}
