using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Tests.Shared;
using static System.TimeSpan;

namespace HaActors.Host.Tests.Acme;

public sealed class RenewerTests : AcmeTest
{
    [Fact]
    public async Task Certificate_is_renewed_after_two_thirds_of_its_lifetime_with_a_new_key_and_the_same_account()
    {
        await RenewAsync();
        var first = Issued!;
        Node = Start("h1");
        await RenewAsync(FromDays(59.9));
        Assert.Equal(first, Issued);

        await RenewAsync(FromDays(0.2));
        Assert.NotEqual(first.Pem.Key, Issued!.Pem.Key);
        Assert.Single(Ca.Requests, "/account");
    }

    [Theory]
    [InlineData(10, 10)]
    [InlineData(85, 60)]
    public async Task Renewal_window_suggested_by_the_ca_can_advance_the_renewal_but_not_delay_it(int windowDay, int renewalDay)
    {
        Ca.Window = (Clock.GetUtcNow().AddDays(windowDay), Clock.GetUtcNow().AddDays(windowDay + 1));
        await RenewAsync();
        await RenewAsync();
        await RenewAsync(FromDays(renewalDay - 0.1));
        Assert.Single(Ca.Orders);

        await RenewAsync(FromDays(1.1));
        Assert.Equal("aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE", (string?)Ca.Orders[1]["replaces"]);
    }

    [Fact]
    public async Task Renewal_window_in_the_past_causes_only_one_new_order_even_if_the_ca_returns_alreadyReplaced()
    {
        Ca.Window = (Clock.GetUtcNow().AddDays(-2), Clock.GetUtcNow().AddDays(-1));
        Ca.Intercept = (_, payload) => payload?["replaces"] is null ? null : FakeCa.Error(409, "alreadyReplaced");
        for (var minute = 0; minute < 90; minute++)
            await RenewAsync(FromMinutes(1));

        Assert.Equal((2, 0), (Ca.Orders.Count, Node.Table.RenewalOf(Id).Failures));
    }

    [Fact]
    public async Task Retry_After_header_from_the_ca_is_honoured_across_a_restart()
    {
        Ca.Intercept = (path, _) => path == "/order" ? FakeCa.Error(429, "rateLimited", FromHours(3)) : null;
        await RenewAsync();
        (Node, Ca.Intercept) = (Start("h1"), (_, _) => null);
        Ca.Requests.Clear();
        await RenewAsync(FromHours(2.9));
        Assert.Empty(Ca.Requests);
        Assert.Contains("429 rateLimited", Node.Table.RenewalOf(Id).Error);

        await RenewAsync(FromHours(0.2));
        Assert.NotNull(Issued);
    }

    [Fact]
    public async Task Failed_validation_is_retried_with_alternating_challenge_types_at_most_five_times_an_hour()
    {
        Ca.FailsValidation = true;
        for (var i = 0; i < 120; i++)
        {
            Node = Start("h1");
            await RenewAsync(FromSeconds(30));
        }

        var challenges = Ca.Requests.Where(path => path.StartsWith("/challenge/")).Select(Path.GetFileName);
        Assert.Equal(["http-01", "tls-alpn-01", "http-01", "tls-alpn-01", "http-01"], challenges);
    }

    [Theory]
    [InlineData("/authz")]
    [InlineData("/challenge/http-01")]
    [InlineData("/finalize")]
    [InlineData("/chain")]
    public async Task Another_node_completes_the_certificate_order_of_a_node_that_died(string lastRequest)
    {
        using var death = new CancellationTokenSource();
        Ca.Intercept = (path, _) =>
        {
            if (path == lastRequest)
                death.Cancel();
            death.Token.ThrowIfCancellationRequested();
            return null;
        };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RenewAsync(cancel: death.Token));

        (Node, Ca.Intercept) = (Start("h2"), (_, _) => null);
        await RenewAsync();
        Assert.Equal(("h2", 1), (Issued?.Author, Ca.Orders.Count));
    }

    [Fact]
    public async Task New_node_gets_the_certificate_from_its_peer_instead_of_ordering_another()
    {
        await RenewAsync();
        var peer = Node.Table;
        Directory.Delete(RecordFolder, recursive: true);
        Node = Start("h0");
        SetPeer(peer.Digest);

        var pass = RenewAsync();
        Node.Table.Merge(peer.Entries);
        await pass;
        Assert.Single(Ca.Orders);
    }

    [Fact]
    public async Task Acme_validation_is_requested_only_after_the_peers_have_received_the_challenge()
    {
        var isLagging = true;
        SetPeer(Node.Table.Digest);
        Node.Table.Changed += _ => SetPeer(isLagging && !Node.Table.RenewalOf(Id).Challenges.IsEmpty ? null : Node.Table.Digest);
        var pass = RenewAsync();
        Poll.Until(() => Node.Table.Peers.Digests["h9"] is null, FromMinutes(1));
        Assert.Equal("/authz", Ca.Requests[^1]);

        isLagging = false;
        SetPeer(Node.Table.Digest);
        await pass;
        Assert.NotNull(Issued);
    }

    [Fact]
    public async Task Node_does_not_contact_the_ca_if_a_peer_claims_the_same_renewal_concurrently()
    {
        SetPeer(Node.Table.Digest);
        var pass = RenewAsync();
        Node.Table.Merge([Node.Table.RenewalOf(Id) with { Author = "h9" }]);
        SetPeer(Node.Table.Digest);
        await pass;

        Assert.Equal((0, 0), (Ca.Requests.Count, Node.Table.RenewalOf(Id).Failures));
    }

    [Fact]
    public async Task Failure_recorded_while_the_clock_was_a_year_ahead_does_not_postpone_the_renewal()
    {
        await RenewAsync();
        var first = Issued;
        Ca.FailsValidation = true;
        await RenewAsync(FromDays(365));

        (Clock.Elapsed, Ca.FailsValidation) = (FromDays(61), false);
        await RenewAsync();
        Assert.NotEqual(first, Issued);
    }

    [Fact]
    public async Task Node_in_a_minority_partition_orders_a_certificate_only_after_a_delay()
    {
        Node.Table.Peers = new AcmePeers([], FromMinutes(5), Clock.GetTimestamp());
        await RenewAsync(FromMinutes(4));
        Assert.Empty(Ca.Requests);

        await RenewAsync(FromMinutes(1));
        Assert.NotNull(Issued);
    }

    [Theory]
    [InlineData(503, "serverInternal", 1, 1)]
    [InlineData(400, "accountDoesNotExist", 2, 2)]
    public async Task Retry_reuses_the_acme_account_and_order_unless_the_error_invalidated_them(
        int status, string type, int orders, int registrations)
    {
        Ca.Intercept = (path, _) => path == "/finalize" ? FakeCa.Error(status, type) : null;
        await RenewAsync();
        Ca.Intercept = (_, _) => null;
        await RenewAsync(FromMinutes(1));

        Assert.NotNull(Issued);
        Assert.Equal((orders, registrations), (Ca.Orders.Count, Ca.Requests.Count(path => path == "/account")));
    }

    [Theory]
    [InlineData("/directory", "<html>", "invalid response")]
    [InlineData("/directory", """{"newNonce":"http://ca.invalid/n","newAccount":"","newOrder":""}""", "not https")]
    [InlineData("/authz", """{"status":"pending","identifier":{"value":"other.test"}}""", "was not ordered")]
    [InlineData("/chain", "nothing", "PEM")]
    public async Task Invalid_response_from_the_ca_is_recorded_as_a_renewal_failure(string path, string body, string error)
    {
        Ca.Intercept = (requested, _) => requested == path ? new() { Content = new StringContent(body) } : null;
        await RenewAsync();

        Assert.Null(Issued);
        Assert.Contains(error, Node.Table.RenewalOf(Id).Error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Changed_email_address_updates_the_account_instead_of_creating_one(bool isFromRelease03)
    {
        await RenewAsync();
        if (isFromRelease03)
            Node.Store(Node.Table.Entries.OfType<AcmeAccount>().Single() with { Issuer = null });
        var updates = new List<string>();
        Ca.Intercept = (_, payload) =>
        {
            if (payload?["contact"] is { } contact && payload["termsOfServiceAgreed"] is null)
                updates.Add(contact.ToJsonString());
            return null;
        };
        foreach (var email in new[] { "new@example.com", "new@example.com", "" })
        {
            Settings = Configure($"email = \"{email}\"");
            await RenewAsync(FromDays(61));
        }

        Assert.Equal(["[\"mailto:new@example.com\"]", "[]"], updates);
        Assert.Single(Node.Table.Entries.OfType<AcmeAccount>().DistinctBy(account => account.Key));
    }

    [Fact]
    public async Task Order_of_a_removed_site_ends_and_deletes_its_txt_record()
    {
        var script = Files.Write("dns", $"echo $1 >> {Files.Folder}/calls");
        var renewer = new Renewer(Node with { Time = TimeProvider.System });
        var order = renewer.RunAsync(Configure($"dns-program = [/bin/sh, \"{script}\"], dns-wait = 1h"), default);
        await Poll.UntilAsync(() => File.Exists($"{Files.Folder}/calls"));

        await renewer.RunAsync(Settings with { Frontends = [] }, default);
        await order.WaitAsync(FromMinutes(2));
        Assert.Equal(["present", "cleanup"], File.ReadAllLines($"{Files.Folder}/calls"));
        Assert.True(Node.Table.RenewalOf(Id) is { IsOrdering: false, Failures: 0, Challenges: [] });
    }

    private void SetPeer(AcmeDigest? digest) =>
        Node.Table.Peers = Node.Table.Peers with { Digests = Node.Table.Peers.Digests.SetItem("h9", digest) };
}
