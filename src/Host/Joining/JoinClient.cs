using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using HaActors.Config.Credentials;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Net.Common;

namespace HaActors.Host.Joining;

/// <summary>The new machine's side of <see cref="JoinProtocol"/>. A refusal throws <see cref="RevisionException"/>.</summary>
internal sealed class JoinClient(Socket socket) : IDisposable
{
    private readonly SslStream _stream = new(new NetworkStream(socket, ownsSocket: true));
    private readonly CancellationTokenSource _timeout = new(JoinProtocol.Timeout);

    /// <summary>The address from which this machine reaches the cluster.</summary>
    public IPAddress OwnAddress => ((IPEndPoint)socket.LocalEndPoint!).Address;

    public static async Task<JoinClient> ConnectAsync(IPEndPoint inviter) => new(await JoinProtocol.ConnectAsync(inviter, "this machine"));

    /// <summary>Sends the secret only to the node that the token pins.</summary>
    public async Task<JoinRequirements> FetchRequirementsAsync(JoinToken token)
    {
        var inviter = socket.RemoteEndPoint;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = PeerIdentity.JoinServerName,
            RemoteCertificateValidationCallback = (_, presented, _, _) => token.Pins(presented),
            CertificateChainPolicy = ChainPolicy.Create(roots: []),
            AllowTlsResume = false,
        };
        try
        {
            await _stream.AuthenticateAsClientAsync(options, _timeout.Token);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            throw new RevisionException(
                $"{inviter} does not have the certificate that the token names, so the token was not sent. Check the address and token.");
        }

        var reply = await ExchangeAsync(_stream.WriteAsync(token.Secret, _timeout.Token).AsTask());
        if (reply is { Offer: not null } or { Requirements.KeepsToken: false })
            throw CreateTooOldError();

        return reply.Requirements ?? throw new RevisionException($"{reply.Error}");
    }

    /// <summary>Fetches the secrets. Listens on the cluster port meanwhile, so that the inviting node can test it.</summary>
    public async Task<(JoinOffer Offer, string Key)> FetchOfferAsync(string name, int port)
    {
        using var listener = new TcpListener(OwnAddress, port);
        listener.Start();
        var request = new JoinRequest(name, ((IPEndPoint)listener.LocalEndpoint).Port);
        var reply = await ExchangeAsync(JoinProtocol.WriteAsync(_stream, request, _timeout.Token));
        return reply is { Offer: { } offer, Key: { } key } ? (offer, key) : throw new RevisionException($"{reply.Error}");
    }

    public RevisionException CreateTooOldError() =>
        new($"{socket.RemoteEndPoint} runs {UnsupportedReleases.Name}, which this release cannot join; first {UnsupportedReleases.Remedy}");

    /// <summary>Uses up the token, and returns the offer with the committed history.</summary>
    public async Task<JoinOffer> ConfirmAsync()
    {
        var reply = await ExchangeAsync(JoinProtocol.WriteAsync(_stream, new JoinConfirmation(), _timeout.Token));
        return reply.Offer ?? throw new RevisionException($"{reply.Error}");
    }

    public void Dispose()
    {
        _stream.Dispose();
        _timeout.Dispose();
    }

    private async Task<JoinReply> ExchangeAsync(Task sending)
    {
        try
        {
            await sending;
            return await JoinProtocol.ReadAsync<JoinReply>(_stream, JoinProtocol.MaxReplyBytes, _timeout.Token);
        }
        catch (IOException)
        {
            throw new RevisionException(
                "the inviting node closed the connection before it replied. It may have restarted, or one of the machines is overloaded. "
                + "Run this command again; if the token is then refused, run haactors invite again.");
        }
    }
}
