using HaActors.Net.Native.Quic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http3.Http3Site;

namespace HaActors.Proxy.Tests.Http3;

[Trait("Tier", "Full")]
public sealed class QuicHandshakeTests
{
    private const string Only = "--ciphers=NORMAL:-VERS-ALL:+VERS-TLS1.3:-CIPHER-ALL:+";

    [Theory]
    [InlineData("AES-128-GCM")]
    [InlineData("AES-256-GCM")]
    [InlineData("CHACHA20-POLY1305")]
    public async Task Each_cipher_suite_serves_a_request(string cipher)
    {
        using var site = new Http3Site(isLocal: true);
        var log = await site.RequestAsync(Only + cipher);
        Assert.Contains($"cipher suite is {cipher}", log);
        Assert.Contains(Ok, log);
    }

    // The client acts on timers, and fails if its handshake is slower.
    [Theory]
    [Trait("Tier", "Release")]
    [InlineData("--key-update=1s", "rx .* k=1")]
    [InlineData("--change-local-addr=1s", "rx .* PATH_RESPONSE")]
    public async Task Connection_survives_new_keys_and_a_new_port(string option, string evidence)
    {
        using var site = new Http3Site(isLocal: true);
        var log = await site.RequestAsync($"{option} --delay-stream=1500ms");
        Assert.Matches(evidence, log);
        Assert.Contains(Ok, log);
    }

    [Fact]
    public async Task Client_without_a_usable_key_share_is_asked_for_another()
    {
        using var site = new Http3Site(isLocal: true);
        var tls = site.Frontend.Tls!;
        site.Proxy.Plane.OpenFrontend(site.Frontend with { Tls = tls with { Algorithms = tls.Algorithms with { Groups = "P-384" } } });
        Assert.Contains(Ok, await site.RequestAsync("--groups=-GROUP-ALL:+GROUP-X25519:+GROUP-SECP256R1:+GROUP-SECP384R1"));
    }

    [Fact]
    public async Task Required_client_certificate_is_verified_and_a_ticket_stands_in_for_it()
    {
        using var site = new Http3Site(isLocal: true);
        using var otherCa = new TestCa();
        var tls = site.Frontend.Tls! with { ClientAuthByName = [new(["localhost"], new(site.Authority.CaFile, IsRequired: true))] };
        site.Proxy.Plane.OpenFrontend(site.Frontend with { Tls = tls });
        var ticket = $"--session-file={site.PathOf("ticket")} --tp-file={site.PathOf("parameters")}";

        Assert.Contains("CRYPTO_ERROR(0x174)", await site.RequestAsync());
        Assert.Matches("rx .*CRYPTO_ERROR", await site.RequestAsync(With(otherCa.Issue("mallory"))));
        Assert.Contains(Ok, await site.RequestAsync($"{With(site.Authority.Issue("alice"))} {ticket} --wait-for-ticket"));
        Assert.Contains(Ok, await site.RequestAsync(ticket));
        Assert.True(site.Proxy.OutcomeCount(SessionOutcome.HandshakeFailed) >= 2);
    }

    [Theory]
    [InlineData("-v v2 --preferred-versions=v2,v1")]
    [InlineData("-v 0x1a2a3a4a --preferred-versions=v1")]
    public async Task Client_of_another_version_is_offered_version_1(string options)
    {
        using var site = new Http3Site(isLocal: true);
        Assert.Contains(Ok, await site.RequestAsync(options));
    }

    [Fact]
    public void Missing_or_old_library_is_named_with_its_package()
    {
        Assert.Null(QuicLibraries.FindProblem());
        Assert.Equal("libnone.so.1 is missing: install the package p", QuicLibraries.FindProblem("libnone.so.1", "v", new(1, 0), "p"));
        Assert.Contains("older than 99.0", QuicLibraries.FindProblem(Ngtcp2.Library, "ngtcp2_version", new(99, 0), "p"));
    }

    private static string With(IssuedCertificate certificate) => $"--cert={certificate.Certificate} --key={certificate.Key}";
}
