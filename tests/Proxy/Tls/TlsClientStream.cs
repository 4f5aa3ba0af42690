using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>A .NET TLS client that trusts a single CA.</summary>
internal static class TlsClientStream
{
    /// <summary>Connects and performs the handshake.</summary>
    /// <param name="name">The server name to send, which the certificate must match.</param>
    /// <exception cref="AuthenticationException">The handshake failed.</exception>
    public static SslStream ConnectTls(
        this ProxyFixture plane, TestCa authority, string name = "localhost", Action<SslClientAuthenticationOptions>? configure = null) =>
        plane.Connect().StartTls(authority, name, configure);

    /// <summary>Like <see cref="ConnectTls"/>, on a connected socket.</summary>
    public static SslStream StartTls(
        this Socket socket, TestCa authority, string name = "localhost", Action<SslClientAuthenticationOptions>? configure = null)
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = name,
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                CustomTrustStore = { authority.RootCertificate },
            },
        };
        configure?.Invoke(options);
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        stream.AuthenticateAsClient(options);
        return stream;
    }

    /// <summary>Issues a frontend certificate for the names.</summary>
    public static TlsCertificate ForBind(this TestCa authority, params string[] names)
    {
        var issued = authority.Issue(names[0], extraNames: names[1..]);
        return new TlsCertificate(issued.Certificate, issued.Key, [.. names], Guid.NewGuid().ToString());
    }

    /// <summary>Issues a client certificate with its private key.</summary>
    public static X509Certificate2 ForClient(this TestCa authority)
    {
        var issued = authority.Issue("client");
        return X509Certificate2.CreateFromPemFile(issued.Certificate, issued.Key);
    }

    public static void SendText(this SslStream stream, string text) => stream.Write(System.Text.Encoding.Latin1.GetBytes(text));

    public static void Expect(this SslStream stream, string expected)
    {
        var bytes = new byte[expected.Length];
        stream.ReadExactly(bytes);
        Assert.Equal(expected, System.Text.Encoding.Latin1.GetString(bytes));
    }

    /// <summary>The common name of the server's certificate.</summary>
    public static string ServerName(this SslStream stream) =>
        new X509Certificate2(stream.RemoteCertificate!).GetNameInfo(X509NameType.SimpleName, forIssuer: false);
}
