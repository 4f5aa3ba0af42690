using System.Net;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;

namespace HaActors.Config.Tests.Tls;

public sealed class InternalRootTests
{
    private static readonly DateTime Created = new(2027, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly InternalRoot _root = Create();

    [Theory]
    [InlineData(0)]
    [InlineData(3650)]
    public void Root_signs_directly_for_ten_years_and_a_client_may_be_a_day_behind(int days)
    {
        var leaf = _root.Sign(["app.test"], Created.AddDays(days));

        var sent = new X509Certificate2Collection();
        sent.ImportFromPem(leaf.Pem!.Chain);
        Assert.Single(sent);
        Assert.True(IsAccepted(_root, leaf, Created.AddDays(days).AddHours(-23)));
        Assert.False(IsAccepted(Create(), leaf, Created.AddDays(days)));
        Assert.True(leaf.NotAfter <= _root.NotAfter);
    }

    [Fact]
    public void Certificate_has_no_common_name_that_GnuTls_would_check_against_the_limits()
    {
        using var leaf = X509Certificate2.CreateFromPem(_root.Sign(["10.0.0.1"], Created).Pem!.Chain);

        Assert.DoesNotContain("CN=", leaf.Subject);
    }

    [Fact]
    public void Two_roots_have_different_subjects()
    {
        using var first = X509Certificate2.CreateFromPem(_root.PublicPem);
        using var second = X509Certificate2.CreateFromPem(Create().PublicPem);

        Assert.NotEqual(first.Subject, second.Subject);
    }

    [Fact]
    public void Certificate_meets_the_requirements_of_Apple_and_has_key_identifiers()
    {
        using var root = X509Certificate2.CreateFromPem(_root.PublicPem);
        using var leaf = X509Certificate2.CreateFromPem(_root.Sign(["app.test"], Created).Pem!.Chain);

        Assert.Equal(31, (leaf.NotAfter.ToUniversalTime() - leaf.NotBefore.ToUniversalTime()).TotalDays);
        Assert.True(leaf.MatchesHostname("app.test", allowCommonName: false));
        Assert.Equal("1.3.6.1.5.5.7.3.1", Find<X509EnhancedKeyUsageExtension>(leaf).EnhancedKeyUsages[0].Value);
        Assert.False(Find<X509BasicConstraintsExtension>(leaf).CertificateAuthority);
        Assert.False(Find<X509SubjectKeyIdentifierExtension>(leaf).SubjectKeyIdentifierBytes.IsEmpty);
        Assert.Equal(
            Find<X509SubjectKeyIdentifierExtension>(root).SubjectKeyIdentifierBytes.ToArray(),
            Find<X509AuthorityKeyIdentifierExtension>(leaf).KeyIdentifier?.ToArray());

        static T Find<T>(X509Certificate2 certificate) => certificate.Extensions.OfType<T>().Single();
    }

    [Theory]
    [InlineData("corp.test", "corp.test", true)]
    [InlineData("corp.test", "*.a.corp.test", true)]
    [InlineData("corp.test", "othercorp.test", false)]
    [InlineData("corp.test", "10.0.0.1", false)]
    [InlineData("10.0.0.0/12", "10.15.0.1", true)]
    [InlineData("10.0.0.0/12", "10.16.0.1", false)]
    [InlineData("10.0.0.0/12", "corp.test", false)]
    public void Clients_and_the_node_agree_on_the_names_of_a_limited_root(string limit, string name, bool isPermitted)
    {
        var root = Create(IPNetwork.TryParse(limit, out var network) ? new([], [network]) : new([limit], []));

        Assert.Equal(limit, $"{root.Constraints}");
        Assert.Equal(isPermitted, root.Constraints!.Permits(name));
        Assert.Equal(isPermitted, IsAccepted(root, root.Sign([name], Created), Created));
    }

    [Fact]
    public void Truncated_file_or_another_key_or_format_is_rejected()
    {
        var (text, other) = (InternalRoot.Generate(Created), InternalRoot.Generate(Created));
        const string keyStart = "-----BEGIN PRIVATE";

        Assert.All(Enumerable.Range(0, text.Length / 20), i => Assert.Null(InternalRoot.Parse(text[..(i * 20)])));
        Assert.Null(InternalRoot.Parse(text.Split(keyStart)[0] + keyStart + other.Split(keyStart)[1]));
        Assert.Null(InternalRoot.Parse(text.Replace("format 1", "format 2")));
    }

    private static InternalRoot Create(NameConstraints? limit = null) => InternalRoot.Parse(InternalRoot.Generate(Created, limit))!;

    private static bool IsAccepted(InternalRoot root, TlsCertificate leaf, DateTime now)
    {
        using var certificate = X509Certificate2.CreateFromPem(leaf.Pem!.Chain);
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(root.PublicPem);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = now;
        return chain.Build(certificate);
    }
}
