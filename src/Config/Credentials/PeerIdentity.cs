using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace HaActors.Config.Credentials;

/// <summary>
/// This node's cluster certificate and the validation of peer certificates, the same for inbound and outbound connections. One instance per
/// actor system, so renewed certificate files take effect when the next actor system starts.
/// </summary>
/// <param name="certificate">Includes the private key.</param>
/// <param name="validate">
/// Returns null for a valid peer certificate, otherwise the reason for rejecting it, as a sentence fragment that is appended to the words
/// "its certificate".
/// </param>
internal sealed class PeerIdentity(X509Certificate2 certificate, Func<X509Certificate2, IPAddress?, string?> validate)
{
    // RFC 8446 section 5.1: the type of the record that begins a handshake.
    private const byte HandshakeRecordType = 22;

    private readonly SslStreamCertificateContext _certificateContext =
        SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true);

    public X509Certificate2 Certificate => certificate;

    /// <summary>Returns why a peer certificate is rejected, or null if it is valid.</summary>
    public string? Validate(X509Certificate2 presented, IPAddress? address) => validate(presented, address);

    /// <summary>Performs the TLS handshake on an outbound connection.</summary>
    /// <exception cref="PeerRejectedException">The peer failed authentication.</exception>
    public Task<Stream> AuthenticateAsClientAsync(Socket peer, IPAddress address, CancellationToken cancellation) =>
        SecureAsync(peer, address, (stream, accepts) => stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = $"{address}",
                ClientCertificateContext = _certificateContext,
                RemoteCertificateValidationCallback = accepts,
                AllowTlsResume = false,
            },
            cancellation));

    /// <summary>Performs the TLS handshake on an inbound connection.</summary>
    /// <exception cref="PeerRejectedException">The peer failed authentication.</exception>
    public async Task<Stream> AuthenticateAsServerAsync(Socket socket, IPAddress address, CancellationToken cancellation)
    {
        var first = new byte[1];
        if (await socket.ReceiveAsync(first, SocketFlags.Peek, cancellation) > 0 && first[0] != HandshakeRecordType)
            throw new PeerRejectedException("the peer does not use TLS");
        return await SecureAsync(socket, address, (stream, accepts) => stream.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = _certificateContext,
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = accepts,
                AllowTlsResume = false,
            },
            cancellation));
    }

    private async Task<Stream> SecureAsync(
        Socket other, IPAddress address, Func<SslStream, RemoteCertificateValidationCallback, Task> handshake)
    {
        string? error = null;
        var stream = new SslStream(new NetworkStream(other, ownsSocket: true));
        try
        {
            await handshake(stream, (_, presented, _, _) => (error = ValidatePresented(presented as X509Certificate2, address)) is null);
            return stream;
        }
        catch (AuthenticationException e)
        {
            throw new PeerRejectedException(error ?? $"TLS: {e.GetBaseException().Message}");
        }
    }

    private string? ValidatePresented(X509Certificate2? presented, IPAddress address) =>
        presented is null ? "the peer sent no certificate" : validate(presented, address) is { } wrong ? $"its certificate {wrong}" : null;
}
