using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic;
using HaActors.Proxy.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Tls.TlsTestSite;

namespace HaActors.Proxy.Tests.Tls;

public sealed class TlsOptionTests : IDisposable
{
    private readonly TestCa _authority = new();

    public void Dispose() => _authority.Dispose();

    private string Session => Path.Combine(_authority.Folder, "session");

    [Fact]
    public void By_default_legacy_ciphers_are_rejected_and_the_server_cipher_order_is_preferred()
    {
        const string offer = "-tls1_2 -cipher ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-AES128-GCM-SHA256";
        var settings = Settings(Rsa(_authority, "localhost"));
        using var site = new TlsTestSite(settings);
        Assert.Contains("handshake failure", site.Get("-tls1_2 -cipher AES128-GCM-SHA256:ECDHE-RSA-AES128-SHA"));
        Assert.Contains("Cipher is ECDHE-RSA-AES128-GCM-SHA256", site.Get(offer));
        site.Reload(settings with { PrefersClientCiphers = true });
        Assert.Contains("Cipher is ECDHE-RSA-AES256-GCM-SHA384", site.Get(offer));
        site.Reload(settings with { Algorithms = new() });
        Assert.Contains(Ok, site.Get("-tls1_2 -cipher AES128-SHA"));
    }

    [Fact]
    public void Configured_ciphers_and_curves_apply_to_every_SNI_name()
    {
        var algorithms = new TlsAlgorithms("ECDHE-RSA-AES256-SHA", "TLS_CHACHA20_POLY1305_SHA256", "P-384");
        using var site = new TlsTestSite(
            Settings(_authority.ForBind("a.test"), Rsa(_authority, "b.test")) with { Algorithms = algorithms });
        var modern = site.Get("-servername b.test");
        Assert.Contains("Cipher is TLS_CHACHA20_POLY1305_SHA256", modern);
        Assert.Contains("secp384r1", modern);
        Assert.Contains("Cipher is ECDHE-RSA-AES256-SHA", site.Get("-servername b.test -tls1_2"));
        Assert.Contains("handshake failure", site.Get("-servername b.test -tls1_3 -groups X25519"));
    }

    [Theory]
    [InlineData("-noservername", false)]
    [InlineData("-servername shop.test", true)]
    public void Client_receives_the_rsa_or_ecdsa_certificate_that_it_supports(string name, bool hasOtherDefault)
    {
        // OpenSSL 3.0 prints the algorithm, and 3.5 the whole scheme, such as ecdsa_secp256r1_sha256.
        const string Ecdsa = "Peer signature type: (ECDSA|ecdsa_)", RsaPss = "Peer signature type: (RSA|rsa_)";
        TlsCertificate[] pair = [Rsa(_authority, "shop.test"), _authority.ForBind("shop.test")];
        using var site = new TlsTestSite(Settings(hasOtherDefault ? [_authority.ForBind("other.test"), .. pair] : pair));
        Assert.Matches(Ecdsa, site.Get($"{name} -tls1_2"));
        Assert.Matches(RsaPss, site.Get($"{name} -tls1_2 -cipher ECDHE-RSA-AES128-GCM-SHA256"));
        Assert.Matches(Ecdsa, site.Get($"{name} -tls1_3 -sigalgs ECDSA+SHA256"));
        Assert.Matches(RsaPss, site.Get($"{name} -tls1_3 -sigalgs RSA-PSS+SHA256"));
    }

    [Fact]
    public void Name_with_only_an_EC_certificate_also_gets_the_wildcard_RSA_certificate_and_duplicates_are_reported_as_unused()
    {
        TlsCertificate Of(string file, string name, string algorithm) => new(file, file, [name], file) { KeyAlgorithm = algorithm };
        var selection = new CertificateSelection(
            [Of("1", "*.test", "rsa"), Of("2", "*.test", "ec"), Of("3", "a.test", "ec"), Of("4", "a.test", "ec")]);
        Assert.Equal(["3", "1"], selection.ByName["a.test"].Select(certificate => certificate.ChainFile));
        Assert.Equal("4", Assert.Single(selection.Unused).ChainFile);
    }

    [Fact]
    public void Strict_sni_refuses_unknown_and_missing_names_even_with_a_session_ticket()
    {
        using var site = new TlsTestSite(Settings(_authority.ForBind("a.test", "*.b.test")) with { StrictSni = true });
        Assert.Contains(Ok, site.Get($"-servername A.test. -sess_out {Session}"));
        Assert.Contains(Ok, site.Get("-servername x.b.test"));
        Assert.Contains("unrecognized name", site.Get("-noservername"));
        Assert.Contains("unrecognized name", site.Get($"-servername c.test -sess_in {Session}"));
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public void Session_ticket_is_accepted_only_by_nodes_that_have_its_key(string version)
    {
        var settings = Settings(_authority.ForBind("a.test"), _authority.ForBind("b.test"));
        using var one = new TlsTestSite(settings);
        using var other = new TlsTestSite(settings);
        var options = $"{version} -servername b.test";
        Assert.Contains("New, ", one.Get($"{options} -sess_out {Session}"));
        Assert.Contains("Reused, ", one.Get($"{options} -sess_in {Session}"));
        Assert.Contains("New, ", other.Get($"{options} -sess_in {Session}"));

        var key = one.Plane.Plane.TicketKeys.Current;
        other.Plane.Plane.TicketKeys.Replace(TicketKey.Generate(), [TicketKey.Import(key.Export())!]);
        Assert.Contains("Reused, ", other.Get($"{options} -sess_in {Session}"));
        one.Plane.Plane.TicketKeys.Replace(TicketKey.Generate(), []);
        Assert.Contains("New, ", one.Get($"{options} -sess_in {Session}"));
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public void Session_tickets_are_neither_issued_nor_accepted_when_disabled(string version)
    {
        var settings = Settings(_authority.ForBind("a.test"), _authority.ForBind("b.test"));
        using var site = new TlsTestSite(settings);
        Assert.Contains("TLS session ticket:", site.Get($"{version} -servername b.test -sess_out {Session}"));
        site.Reload(settings with { UsesTickets = false });
        Assert.Contains("New, ", site.Get($"{version} -servername b.test -sess_in {Session}"));
        var fresh = site.Get($"{version} -servername b.test");
        Assert.Contains(Ok, fresh);
        Assert.DoesNotContain("TLS session ticket:", fresh);
    }
}
