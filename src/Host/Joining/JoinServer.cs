using System.Net;
using HaActors.Config.Credentials;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Net.Common;

namespace HaActors.Host.Joining;

/// <summary>What an invitation needs from the running node.</summary>
internal interface IInvitingNode
{
    /// <exception cref="RevisionException">The node cannot invite others.</exception>
    ClusterKey Key { get; }

    JoinRequirements ListRequirements();

    /// <summary>Changes nothing on this node.</summary>
    JoinOffer CreateOffer(IPAddress newcomer);

    /// <summary>Makes the first revision, unless there is one. Until then, the node's own file stays in effect.</summary>
    Task PublishAsync();

    void RecordEvent(string text);
}

/// <summary>The inviting node's side of <see cref="JoinProtocol"/>. One per process. Thread-safe.</summary>
internal sealed class JoinServer(IInvitingNode node, TimeProvider time)
{
    private const string InvalidToken = "the token is wrong, used or expired, or was revoked";

    private static readonly JoinReply Refusal = new($"{InvalidToken}; run haactors invite again");

    public Invitations Invitations { get; } = new(time);

    public JoinToken Invite(TimeSpan lifetime)
    {
        var token = JoinToken.Create(node.Key.CreateIdentity().Certificate);
        Invitations.Add(token, lifetime);
        return token;
    }

    /// <param name="handshake">Limits the time until the client has presented its token.</param>
    /// <exception cref="PeerRejectedException">The token is not valid.</exception>
    public async Task ServeAsync(Stream stream, IPAddress client, CancellationToken handshake)
    {
        var secret = new byte[JoinToken.SecretBytes];
        await stream.ReadExactlyAsync(secret, handshake);
        if (!Invitations.TryClaim(secret, client))
        {
            await JoinProtocol.WriteAsync(stream, Refusal, handshake);
            throw new PeerRejectedException(InvalidToken);
        }

        using var timeout = new CancellationTokenSource(JoinProtocol.Timeout);
        JoinReply reply;
        try
        {
            reply = await AdmitAsync(stream, client, secret, timeout.Token);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            reply = new JoinReply(e.Message);
        }

        await JoinProtocol.WriteAsync(stream, reply, timeout.Token);
    }

    private async Task<JoinReply> AdmitAsync(Stream stream, IPAddress client, byte[] secret, CancellationToken timeout)
    {
        await JoinProtocol.WriteAsync(stream, new JoinReply(Requirements: node.ListRequirements()), timeout);
        var request = await JoinProtocol.ReadAsync<JoinRequest>(stream, JoinProtocol.MaxRequestBytes, timeout);
        using var probe = await JoinProtocol.ConnectAsync(new IPEndPoint(client, request.Port), "the inviting node");
        var offer = node.CreateOffer(client);
        if (!Invitations.TryClaim(secret, client))
            return Refusal;
        node.RecordEvent($"sent the configuration and the cluster key to {PrintableText.From(request.Name)} at {client}");
        await JoinProtocol.WriteAsync(stream, new JoinReply(Offer: offer, Key: node.Key.ToFileText()), timeout);

        await JoinProtocol.ReadAsync<JoinConfirmation>(stream, JoinProtocol.MaxRequestBytes, timeout);
        if (!Invitations.TryClaim(secret, client))
            return Refusal;
        await node.PublishAsync();
        offer = node.CreateOffer(client);
        return Invitations.TryRedeem(secret) ? new JoinReply(Offer: offer) : Refusal;
    }
}
