using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Tls;

public sealed class TlsTerminationTests : IDisposable
{
    private readonly TestCa _authority = new();

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task Data_is_decrypted_for_the_server_and_encrypted_for_the_client(SslProtocols version)
    {
        using var plane = Plane();
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.ConnectTls(_authority, configure: options => options.EnabledSslProtocols = version);
        using var server = ProxyFixture.Accept(listener);

        client.SendText("question");
        server.Expect("question");
        server.SendText("answer");
        client.Expect("answer");
        Assert.Equal(version, client.SslProtocol);
        await client.ShutdownAsync();
        server.ExpectEof();
        server.Dispose();
        Assert.Equal(0, client.Read(new byte[1]));
        ProxyFixture.WaitUntil(() => plane.OutcomeCount(SessionOutcome.ClientClosed) == 1, "the end");
    }

    /// <summary>The expected bytes are those that HAProxy 2.6 sends after the addresses of a PROXY header.</summary>
    [Theory]
    [InlineData(ProxyHeader.Version2Tls, false, "20000F0100000000210007544C5376312E33")]
    [InlineData(ProxyHeader.Version2Tls, true, "20000F0700000000210007544C5376312E33")]
    [InlineData(ProxyHeader.Version2TlsName, true, "20001B0700000000210007544C5376312E33220009746865206E75727365")]
    public void PROXY_header_carries_the_client_tls_details(ProxyHeader header, bool hasCertificate, string expectedTlv)
    {
        using var plane = Plane(settings => settings with { ClientCaFile = _authority.CaFile });
        var listener = plane.Listen();
        var pool = ProxyFixture.Pool(0, listener);
        plane.Plane.ReplacePool(pool with { Servers = [pool.Servers[0] with { SendProxy = header }] });
        using var certificate = X509CertificateLoader.LoadPkcs12FromFile(_authority.Issue("the nurse").Pkcs12, null);
        using var client =
            plane.ConnectTls(_authority, configure: options => options.ClientCertificates = hasCertificate ? [certificate] : []);
        client.SendText("!");
        using var server = ProxyFixture.Accept(listener);

        const int addresses = 16 + 12;
        var received = server.ReceiveExactly(addresses + (expectedTlv.Length / 2) + 1);
        Assert.Equal(expectedTlv, Convert.ToHexString(received[addresses..^1]));
        Assert.Equal(received.Length - 1 - 16, (received[14] << 8) + received[15]);
        Assert.Equal((byte)'!', received[^1]);
    }

    [Fact]
    public void Server_can_send_data_before_the_client_does()
    {
        using var plane = Plane();
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.ConnectTls(_authority);
        using var server = ProxyFixture.Accept(listener);
        server.SendText("220 ready\r\n");
        client.Expect("220 ready\r\n");
    }

    [Fact]
    public async Task Multi_megabyte_transfers_arrive_intact_in_both_directions()
    {
        const int size = 8 * 1024 * 1024;
        using var plane = Plane();
        var listener = plane.Listen();
        plane.UseServers(listener);
        var up = RandomNumberGenerator.GetBytes(size);
        var down = RandomNumberGenerator.GetBytes(size);
        using var client = plane.ConnectTls(_authority);
        using var server = ProxyFixture.Accept(listener);

        var sendsUp = Task.Run(() => client.Write(up));
        var sendsDown = Task.Run(() =>
        {
            for (var sent = 0; sent < size;)
                sent += server.Send(down, sent, size - sent, SocketFlags.None);
        });
        var receivesUp = Task.Run(() => server.ReceiveExactly(size));
        var got = new byte[size];
        client.ReadExactly(got);

        Assert.True(got.AsSpan().SequenceEqual(down));
        Assert.True((await receivesUp).AsSpan().SequenceEqual(up));
        await Task.WhenAll(sendsUp, sendsDown);
    }

    [Theory]
    [InlineData("one.test", "one.test")]
    [InlineData("TWO.test", "two.test")]
    [InlineData("any.wild.test", "*.wild.test")]
    [InlineData("unknown.test", "one.test")]
    [InlineData("deep.any.wild.test", "one.test")]
    public void Certificate_is_selected_by_the_SNI_name(string serverName, string certificate)
    {
        using var plane =
            Plane(certificates: [_authority.ForBind("one.test"), _authority.ForBind("two.test"), _authority.ForBind("*.wild.test")]);
        plane.UseServers(plane.Listen());
        using var client =
            plane.ConnectTls(_authority, serverName, options => options.RemoteCertificateValidationCallback = (_, _, _, _) => true);
        Assert.Equal(certificate, client.ServerName());
    }

    [Fact]
    public void Alpn_selects_the_first_configured_protocol_that_the_client_offers()
    {
        using var plane = Plane(settings => settings with { Protocols = ["h9", "http/1.1", "imap"] });
        plane.UseServers(plane.Listen());
        using var both =
            plane.ConnectTls(_authority, configure: options => options.ApplicationProtocols = [new("imap"), SslApplicationProtocol.Http11]);
        using var none = plane.ConnectTls(_authority, configure: options => options.ApplicationProtocols = [new("other")]);
        Assert.Equal(SslApplicationProtocol.Http11, both.NegotiatedApplicationProtocol);
        Assert.True(none.NegotiatedApplicationProtocol.Protocol.IsEmpty);
    }

    [Fact]
    public void Version_below_the_minimum_is_rejected_before_connecting_to_a_server()
    {
        using var plane = Plane(settings => settings with { Minimum = TlsVersion.Tls13 });
        var listener = plane.Listen();
        plane.UseServers(listener);
        Assert.ThrowsAny<Exception>(() =>
            plane.ConnectTls(_authority, configure: options => options.EnabledSslProtocols = SslProtocols.Tls12));
        ProxyFixture.WaitUntil(() => plane.OutcomeCount(SessionOutcome.HandshakeFailed) == 1, "the refusal");
        Assert.False(listener.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public void Only_a_client_with_a_certificate_from_the_configured_CA_is_served()
    {
        using var otherCa = new TestCa();
        using var plane = Plane(settings => settings with { ClientCaFile = _authority.CaFile, RequiresClientCertificate = true });
        var listener = plane.Listen();
        plane.UseServers(listener);

        AssertRefused(plane, null);
        AssertRefused(plane, otherCa);
        ProxyFixture.WaitUntil(() => plane.OutcomeCount(SessionOutcome.HandshakeFailed) == 2, "two refusals");
        Assert.False(listener.Poll(0, SelectMode.SelectRead));

        using var certificate = _authority.ForClient();
        using var client = plane.ConnectTls(_authority, configure: options => options.ClientCertificates = [certificate]);
        using var server = ProxyFixture.Accept(listener);
        client.SendText("hello");
        server.Expect("hello");
    }

    [Theory]
    [InlineData("EHLO mail\r\n")]
    [InlineData("GET / HTTP/1.1\r\nHost: a\r\n\r\n")]
    [InlineData(
        "\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003garbage that is no hello at all, but as long as one might be")]
    public void Non_tls_client_reaches_no_server(string text)
    {
        using var plane = Plane();
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        client.SendText(text);
        client.Shutdown(SocketShutdown.Send);
        ProxyFixture.WaitUntil(() => plane.OutcomeCount(SessionOutcome.HandshakeFailed) == 1, "the refusal");
        Assert.False(listener.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public void Client_that_never_starts_the_TLS_handshake_hits_the_client_timeout()
    {
        using var plane = new ProxyFixture(
            tls: Settings([_authority.ForBind("localhost")]),
            timeouts: new TrafficTimeouts(TimeSpan.FromSeconds(20), TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(20)));
        plane.UseServers(plane.Listen());
        using var client = plane.Connect();
        ProxyFixture.WaitUntil(() => plane.OutcomeCount(SessionOutcome.ClientTimeout) == 1, "the timeout");
    }

    [Fact]
    public void Server_reset_reaches_the_TLS_client_as_an_error_instead_of_a_clean_close()
    {
        using var plane = Plane();
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.ConnectTls(_authority);
        using var server = ProxyFixture.Accept(listener);
        server.SendText("half of");
        client.Expect("half of");
        server.Abort();
        Assert.ThrowsAny<IOException>(() => client.Read(new byte[1]));
    }

    [Fact]
    public void New_certificates_serve_new_clients_while_old_sessions_continue()
    {
        using var plane = Plane();
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var old = plane.ConnectTls(_authority);
        using var server = ProxyFixture.Accept(listener);

        plane.Plane.OpenFrontend(plane.Frontend with { Tls = Settings([_authority.ForBind("renewed", "localhost")]) });
        GC.Collect();
        GC.WaitForPendingFinalizers();
        using var fresh = plane.ConnectTls(_authority);
        old.SendText("still here");
        server.Expect("still here");
        Assert.Equal("localhost", old.ServerName());
        Assert.Equal("renewed", fresh.ServerName());
    }

    [Fact]
    public void Reload_with_a_mismatched_certificate_key_fails_and_keeps_the_previous_certificate()
    {
        using var plane = Plane();
        plane.UseServers(plane.Listen());
        var good = _authority.ForBind("localhost");
        var mixed = good with { KeyFile = _authority.ForBind("other").KeyFile };
        var error = Assert.Throws<ListenException>(() => plane.Plane.OpenFrontend(plane.Frontend with { Tls = Settings([good, mixed]) }));
        Assert.Contains(mixed.ChainFile, error.Message);
        Assert.Contains("key values mismatch", error.Message);
        using var client = plane.ConnectTls(_authority);
        Assert.True(client.IsAuthenticated);
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public void Ticket_is_rejected_after_client_certificate_settings_change(string version)
    {
        using var others = new TestCa();
        using var plane = Plane();
        StartGreetingServer(plane);
        var open = plane.Frontend.Tls!;
        TlsBindSettings[] stages =
        [
            open with { ClientCaFile = _authority.CaFile },
            open with { ClientCaFile = others.CaFile },
            open with { ClientCaFile = others.CaFile, RequiresClientCertificate = true },
        ];
        var session = Path.Combine(_authority.Folder, "session");
        Assert.Contains("New, ", OpenSsl(plane, $"{version} -sess_out {session}"));
        plane.Plane.OpenFrontend(plane.Frontend);
        Assert.Contains("Reused, ", OpenSsl(plane, $"{version} -sess_in {session} -sess_out {session}"));
        foreach (var stage in stages)
        {
            plane.Plane.OpenFrontend(plane.Frontend with { Tls = stage });
            Assert.DoesNotContain("Reused, ", OpenSsl(plane, $"{version} -sess_in {session} -sess_out {session}"));
        }

        ProxyFixture.WaitUntil(() => plane.OutcomeCount(SessionOutcome.HandshakeFailed) == 1, "the refusal of who showed no certificate");
    }

    private static void StartGreetingServer(ProxyFixture plane)
    {
        var listener = plane.Listen();
        plane.UseServers(listener);
        _ = Task.Run(() =>
        {
            while (true)
                ProxyFixture.Accept(listener).SendText("hello\n");
        });
    }

    private static string OpenSsl(ProxyFixture plane, string options)
    {
        // s_client runs until its input ends. The tickets follow the handshake, so they have arrived by the server's first line.
        using var client = OpenSslClient.Connect(plane, options);
        var output = new System.Text.StringBuilder();
        while (client.StandardOutput.ReadLine() is { } line && line != "hello")
            output.AppendLine(line);
        client.StandardInput.Close();
        client.WaitForExit();
        return output.ToString();
    }

    private void AssertRefused(ProxyFixture plane, TestCa? authority)
    {
        // With TLS 1.3 the client sees the rejection only after its own side of the handshake.
        using var certificate = authority?.ForClient();
        Assert.ThrowsAny<Exception>(() =>
        {
            using var client =
                plane.ConnectTls(_authority, configure: options => options.ClientCertificates = certificate is null ? [] : [certificate]);
            client.SendText("hello");
            client.ReadExactly(new byte[1]);
        });
    }

    private ProxyFixture Plane(Func<TlsBindSettings, TlsBindSettings>? adapt = null, params TlsCertificate[] certificates)
    {
        var settings = Settings(certificates is [] ? [_authority.ForBind("localhost")] : certificates);
        return new ProxyFixture(tls: adapt?.Invoke(settings) ?? settings);
    }

    private static TlsBindSettings Settings(TlsCertificate[] certificates) => new([.. certificates], [], TlsVersion.Tls12, null, false);
}
