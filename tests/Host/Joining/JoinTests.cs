using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using HaActors.Config.Credentials;
using HaActors.Host.Cli.Joining;
using HaActors.Host.Joining;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Joining;

/// <summary>Both sides of a join, over TLS on the loopback interface.</summary>
public sealed class JoinTests : IInvitingNode, IDisposable
{
    private const string Refusal = "wrong, used or expired";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UtcNow };
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly JoinServer _server;
    private readonly JoinToken _token;
    private int _presentations;
    private int _publications;
    private Task _served = Task.CompletedTask;

    public JoinTests()
    {
        _listener.Start();
        _server = new JoinServer(this, _clock);
        _token = _server.Invite(Hour);
    }

    public ClusterKey Key { get; } = CreateKey();

    private IPEndPoint Endpoint => (IPEndPoint)_listener.LocalEndpoint;

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task Token_yields_the_key_until_a_join_is_confirmed()
    {
        using var first = await PresentAsync(_token);
        using var concurrent = await PresentAsync(_token);

        Assert.Equal(Key.ToFileText(), (await first.FetchOfferAsync("lb2", 0)).Key);
        await first.ConfirmAsync();

        await AssertRefusedAsync(concurrent.FetchOfferAsync("lb3", 0));
        await AssertRefusedAsync(PresentAsync(_token));
        Assert.Equal(2, _presentations);
    }

    [Fact]
    public async Task Join_that_ends_before_its_confirmation_leaves_the_token_to_that_address()
    {
        using (var failed = await PresentAsync(_token))
            await failed.FetchOfferAsync("lb2", 0);

        await AssertRefusedAsync(PresentAsync(_token, from: IPAddress.Parse("127.0.0.2")));
        using var again = await PresentAsync(_token);
        await again.FetchOfferAsync("lb2", 0);
        await again.ConfirmAsync();
        Assert.Empty(_server.Invitations.Describe());
    }

    [Fact]
    public async Task Token_that_is_only_presented_yields_neither_configuration_nor_key()
    {
        _ = Record.ExceptionAsync(() => AcceptAsync(IPAddress.Loopback));
        await using var stream = await HandshakeAsync(PeerIdentity.JoinServerName, certificate: null);
        await stream.WriteAsync(_token.Secret);

        Assert.True(await JoinProtocol.ReadAsync<JoinReply>(stream, 4096, default) is { Requirements: not null, Offer: null, Key: null });
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task Inviting_node_changes_only_when_the_join_is_confirmed(bool confirms, int publications)
    {
        using (var client = await PresentAsync(_token))
        {
            await client.FetchOfferAsync("lb2", 0);
            if (confirms)
                await client.ConfirmAsync();
        }

        await _served;
        Assert.Equal(publications, _publications);
    }

    [Fact]
    public async Task Revoked_token_gets_nothing_even_in_an_open_exchange()
    {
        var other = _server.Invite(Hour);
        using var open = await PresentAsync(_token);

        Assert.Equal(1, _server.Invitations.Revoke(_token.Id));

        await AssertRefusedAsync(open.FetchOfferAsync("lb2", 0));
        Assert.Equal([$"{other.Id} expires in 60 min"], _server.Invitations.Describe());
        Assert.Equal(1, _server.Invitations.Revoke(Invitations.All));
        await AssertRefusedAsync(PresentAsync(other));
    }

    [Fact]
    public async Task Issuer_that_a_client_certificate_names_is_not_downloaded()
    {
        using var issuer = new TcpListener(IPAddress.Loopback, 0);
        issuer.Start();
        using var certificate = StrangerCertificate.Create(issuer.LocalEndpoint);
        var accepted = AcceptAsync(IPAddress.Loopback);

        await using var stream = await HandshakeAsync("node", certificate);

        Assert.Contains("does not match", (await Assert.ThrowsAsync<PeerRejectedException>(() => accepted)).Message);
        Assert.False(issuer.Pending());
    }

    [Fact]
    public async Task Wrong_token_gets_nothing_and_does_not_spoil_the_right_one()
    {
        await AssertRefusedAsync(PresentAsync(_token with { Secret = [.. _token.Secret[..^1], (byte)~_token.Secret[^1]] }));
        Assert.Equal(0, _presentations);

        (await PresentAsync(_token)).Dispose();
    }

    [Fact]
    public async Task Expired_token_gets_nothing_even_in_an_open_exchange()
    {
        using var open = await PresentAsync(_token);
        _clock.Advance(Hour);

        await AssertRefusedAsync(open.FetchOfferAsync("lb2", 0));
        await AssertRefusedAsync(PresentAsync(_token));
    }

    [Fact]
    public async Task Token_that_one_machine_has_presented_is_useless_to_another()
    {
        (await PresentAsync(_token)).Dispose();

        await AssertRefusedAsync(PresentAsync(_token, from: IPAddress.Parse("127.0.0.2")));
        Assert.Equal(1, _presentations);
    }

    [Fact]
    public async Task Connection_that_ends_without_a_reply_advises_a_repeat()
    {
        using var client = await JoinClient.ConnectAsync(Endpoint);
        var fetching = client.FetchRequirementsAsync(_token);
        var secret = new byte[JoinToken.SecretBytes];
        using (var socket = await _listener.AcceptSocketAsync())
        {
            await Key.CreateIdentity().AuthenticateAsServerAsync(
                socket, IPAddress.Loopback, (stream, _, cancel) => stream.ReadExactlyAsync(secret, cancel).AsTask(), default);
        }

        Assert.Contains("Run this command again", (await Assert.ThrowsAsync<RevisionException>(() => fetching)).Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Inviting_node_before_release_0_7_is_refused_with_the_reason(bool offersAtOnce)
    {
        var reply = offersAtOnce
            ? new JoinReply(Offer: new JoinOffer("ha", "", RevisionHistory.Empty, [], []))
            : new JoinReply(Requirements: new JoinRequirements([]));
        using var client = await JoinClient.ConnectAsync(Endpoint);
        var fetching = client.FetchRequirementsAsync(_token);
        using var socket = await _listener.AcceptSocketAsync();

        await Key.CreateIdentity().AuthenticateAsServerAsync(
            socket, IPAddress.Loopback, async (stream, _, cancel) =>
            {
                await stream.ReadExactlyAsync(new byte[JoinToken.SecretBytes], cancel);
                await JoinProtocol.WriteAsync(stream, reply, cancel);
            }, default);

        Assert.Contains("runs a release before 0.13", (await Assert.ThrowsAsync<RevisionException>(() => fetching)).Message);
    }

    [Fact]
    public async Task Node_with_another_key_does_not_receive_the_token()
    {
        using var client = await JoinClient.ConnectAsync(Endpoint);
        using var socket = await _listener.AcceptSocketAsync();
        using var received = new MemoryStream();
        var impostor = CreateKey().CreateIdentity()
            .AuthenticateAsServerAsync(socket, IPAddress.Loopback, (stream, _, cancel) => stream.CopyToAsync(received, cancel), default);

        var refusal = await Assert.ThrowsAsync<RevisionException>(() => client.FetchRequirementsAsync(_token));

        Assert.Contains("the token was not sent", refusal.Message);
        client.Dispose();
        await Task.WhenAny(impostor);
        Assert.Equal(0, received.Length);
    }

    [Theory]
    [InlineData("node", false)]
    [InlineData("node", true)]
    [InlineData(PeerIdentity.JoinServerName, false)]
    [InlineData(PeerIdentity.JoinServerName, true)]
    public async Task Client_without_the_key_never_becomes_a_peer(string serverName, bool hasOtherKey)
    {
        var accepted = AcceptAsync(IPAddress.Loopback);
        await using var stream = new SslStream(new NetworkStream(await JoinProtocol.ConnectAsync(Endpoint, "test"), ownsSocket: true));
        await Record.ExceptionAsync(async () =>
        {
            await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = serverName,
                ClientCertificates = hasOtherKey ? [CreateKey().CreateIdentity().Certificate] : null,
                RemoteCertificateValidationCallback = (_, presented, _, _) => _token.Pins(presented),
            });
            await stream.WriteAsync(new byte[JoinToken.SecretBytes]);
        });

        await Assert.ThrowsAsync<PeerRejectedException>(() => accepted);
        Assert.Equal(0, _presentations);
    }

    [Fact]
    public void Unused_tokens_are_limited_until_they_expire()
    {
        for (var count = 1; count < Invitations.MaxOpen; count++)
            Assert.NotEqual(_token.Secret, _server.Invite(Hour).Secret);
        Assert.Throws<RevisionException>(() => _server.Invite(Hour));

        _clock.Advance(Hour);
        Assert.Equal(128, 8 * _server.Invite(Hour).Secret.Length);
    }

    [Fact]
    public void Token_is_read_from_the_argument_a_file_or_the_input()
    {
        using var files = new TempFiles();
        var text = _token.Text;

        Assert.Equal(text, JoinCommand.ReadToken(text, "", TextReader.Null).Text);
        Assert.Equal(text, JoinCommand.ReadToken("-", "", new StringReader($"{text}\n")).Text);
        Assert.Equal(text, JoinCommand.ReadToken(null, files.Write("token", $"haactors join 10.0.0.11 {text}\n"), TextReader.Null).Text);
        Assert.Throws<RevisionException>(() => JoinCommand.ReadToken(text[..^1], "", TextReader.Null));
    }

    JoinRequirements IInvitingNode.ListRequirements()
    {
        Interlocked.Increment(ref _presentations);
        return new JoinRequirements([]) { KeepsToken = true };
    }

    JoinOffer IInvitingNode.CreateOffer(IPAddress newcomer) => new("ha", "", RevisionHistory.Empty, [], []);

    Task IInvitingNode.PublishAsync() => Task.FromResult(Interlocked.Increment(ref _publications));

    void IInvitingNode.RecordEvent(string text) => Assert.DoesNotContain(_token.Text, text);

    private static ClusterKey CreateKey() => ClusterKey.Parse("test", ClusterKey.GenerateFileText())!;

    private static async Task AssertRefusedAsync(Task step) =>
        Assert.Contains(Refusal, (await Assert.ThrowsAsync<RevisionException>(() => step)).Message);

    private async Task<SslStream> HandshakeAsync(string serverName, X509Certificate2? certificate)
    {
        var stream = new SslStream(new NetworkStream(await JoinProtocol.ConnectAsync(Endpoint, "test"), ownsSocket: true));
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = serverName,
            ClientCertificateContext = certificate is null ? null : SslStreamCertificateContext.Create(certificate, null, offline: true),
            RemoteCertificateValidationCallback = (_, presented, _, _) => _token.Pins(presented),
        });
        return stream;
    }

    private async Task AcceptAsync(IPAddress from)
    {
        using var socket = await _listener.AcceptSocketAsync();
        Assert.Null(await Key.CreateIdentity().AuthenticateAsServerAsync(socket, from, _server.ServeAsync, default));
    }

    private async Task<JoinClient> PresentAsync(JoinToken token, IPAddress? from = null)
    {
        _served = Record.ExceptionAsync(() => AcceptAsync(from ?? IPAddress.Loopback)).AsTask();
        var client = await JoinClient.ConnectAsync(Endpoint);
        await client.FetchRequirementsAsync(token);
        return client;
    }
}
