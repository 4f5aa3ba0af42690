using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Tls;

public sealed class AcmeReaderTests
{
    private const string Block = "ha.frontends.www.tls.acme";

    [Theory]
    [InlineData("email = \"a@b.test\"", "", "needs names")]
    [InlineData("names = [10.0.0.1]", ".names[0]", "must be a DNS name")]
    [InlineData("names = [\"a.test/x\"]", ".names[0]", "must be a DNS name")]
    [InlineData("names = [\"*.a.test\"]", ".names[0]", "needs dns-program")]
    [InlineData("names = [a.test, A.test]", ".names[1]", "is listed twice")]
    [InlineData("names = a.test, email = nobody", ".email", "must be one email address")]
    [InlineData("names = a.test, directory = \"http://ca.invalid\"", ".directory", "must be an https URL")]
    [InlineData("names = a.test, challenge = dns-01", ".challenge", "needs dns-program")]
    [InlineData("names = a.test, challenge = http-01", ".challenge", "needs a frontend in mode http")]
    [InlineData("names = a.test, challenge = tls-alpn-01, dns-program = /bin/true", ".dns-program", "needs challenge")]
    [InlineData("names = a.test, eab-key-id = id", ".eab-key-id", "needs eab-secret")]
    [InlineData("names = a.test, notify = /bin/true", ".notify", "needs export")]
    [InlineData("names = a.test, export = certs", ".export", "must be the absolute path")]
    public void Invalid_acme_settings_are_rejected(string keys, string path, string rule)
    {
        var error = TestConfig.ReadSingleError(Text(keys));
        Assert.Equal(Block + path, error.Path);
        Assert.StartsWith(rule, error.Rule);
    }

    [Fact]
    public void Invalid_secret_is_not_shown() =>
        Assert.DoesNotContain(
            "hunter", $"{TestConfig.ReadSingleError(Text("names = a.test, eab-key-id = id, eab-secret = \"hunter 2!\""))}");

    [Fact]
    public void Acme_in_a_cluster_without_a_cluster_key_is_rejected() => Assert.StartsWith(
        "needs ha.cluster.key",
        TestConfig.ReadSingleError(Text("names = a.test") + "ha.cluster.seeds = [\"10.77.0.11:4053\", \"10.77.0.12:4053\"]").Rule);

    [Fact]
    public void Frontend_on_a_nonstandard_port_requires_an_explicit_challenge_type()
    {
        Assert.Equal($"{Block}.challenge", TestConfig.ReadSingleError(Text("names = a.test", port: 8443)).Path);
        TestConfig.ReadValid(Text("names = a.test, challenge = tls-alpn-01", port: 8443));
    }

    [Fact]
    public void Certificate_id_ignores_the_order_and_case_of_domain_names()
    {
        Assert.Equal(IdOf("names = [a.test, b.test]"), IdOf("names = [B.test, a.test]"));
        Assert.NotEqual(IdOf("names = a.test"), IdOf("names = a.test, key-type = rsa"));
        Assert.NotEqual(IdOf("names = a.test"), IdOf("names = a.test, key-type = ecdsa-384"));
        Assert.NotEqual(IdOf("names = a.test"), IdOf("names = a.test, profile = shortlived"));

        static string IdOf(string keys) => TestConfig.ReadValid(Text(keys)).Services.Frontends[0].Tls!.Acme.Single().Id;
    }

    private static string Text(string keys, int port = 443) =>
        $"{TestConfig.Node}{TestConfig.App}ha.frontends.www {{ bind = \"*:{port}\", backend = app, tls.acme {{ {keys} }} }}\n";
}
