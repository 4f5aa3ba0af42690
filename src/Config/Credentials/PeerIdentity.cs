using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using HaActors.Net.Common;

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
    /// <summary>The server name by which a client without the key asks to present a token instead.</summary>
    public const string JoinServerName = "join.haactors.invalid";

    // RFC 8446 section 5.1: the type of the record that begins a handshake.
    private const byte HandshakeRecordType = 22;

    // Created at the first handshake, because that loads all of the system's root certificates.
    private readonly Lazy<SslStreamCertificateContext> _certificateContext =
        new(() => SslStreamCertificateContext.Create(certificate, null, offline: true), LazyThreadSafetyMode.PublicationOnly);

    public X509Certificate2 Certificate => certificate;

    /// <summary>Returns why a peer certificate is rejected, or null if it is valid.</summary>
    public string? Validate(X509Certificate2 presented, IPAddress? address) => validate(presented, address);

    /// <summary>Performs the TLS handshake on an outbound connection.</summary>
    /// <exception cref="PeerRejectedException">The peer failed authentication.</exception>
    public async Task<Stream> AuthenticateAsClientAsync(Socket peer, IPAddress address, CancellationToken cancellation)
    {
        // The certificate is validated after the handshake. If that were aborted, the peer would not see this node's certificate, and
        // could not tell its operator what is wrong with it.
        var secured = await SecureAsync(peer, address, (stream, _) => stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = $"{address}",
                ClientCertificateContext = _certificateContext.Value,
                RemoteCertificateValidationCallback = (_, _, _, _) => true,
                CertificateChainPolicy = ChainPolicy.Create(roots: []),
                AllowTlsResume = false,
            },
            cancellation));
        var error = ValidatePresented(secured.RemoteCertificate as X509Certificate2, address);
        return error is null ? secured : throw new PeerRejectedException(error);
    }

    /// <summary>Performs the TLS handshake on an inbound connection.</summary>
    /// <param name="serveJoin">Serves a client that asks for <see cref="JoinServerName"/>. If null, such a client is rejected.</param>
    /// <returns>The stream of an authenticated peer, or null after <paramref name="serveJoin"/> has ended.</returns>
    /// <exception cref="PeerRejectedException">The peer failed authentication.</exception>
    public async Task<Stream?> AuthenticateAsServerAsync(
        Socket socket, IPAddress address, Func<Stream, IPAddress, CancellationToken, Task>? serveJoin, CancellationToken cancellation)
    {
        var first = new byte[1];
        if (await socket.ReceiveAsync(first, SocketFlags.Peek, cancellation) > 0 && first[0] != HandshakeRecordType)
            throw new PeerRejectedException("the peer does not use TLS");

        var isJoining = false;
        var secured = await SecureAsync(socket, address, (stream, accepts) => stream.AuthenticateAsServerAsync(
            (_, hello, _, _) => ValueTask.FromResult(SelectOptions(hello, accepts)), state: null, cancellation));
        if (!isJoining)
            return secured;
        await using (secured)
            await serveJoin!(secured, address, cancellation);
        return null;

        SslServerAuthenticationOptions SelectOptions(SslClientHelloInfo hello, RemoteCertificateValidationCallback accepts)
        {
            isJoining |= serveJoin is not null && hello.ServerName == JoinServerName;
            return new SslServerAuthenticationOptions
            {
                ServerCertificateContext = _certificateContext.Value,
                ClientCertificateRequired = !isJoining,
                RemoteCertificateValidationCallback = isJoining ? null : accepts,
                CertificateChainPolicy = ChainPolicy.Create(roots: []),
                AllowTlsResume = false,
            };
        }
    }

    private async Task<SslStream> SecureAsync(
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
