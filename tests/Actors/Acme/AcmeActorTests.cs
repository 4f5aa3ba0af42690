using System.Text;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Acme;
using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;

namespace HaActors.Actors.Tests.Acme;

public sealed class AcmeActorTests : ActorTest
{
    private static readonly AcmeAccount Account = new("id", "private key", null) { Stamp = 1, Author = "h2" };

    private AcmeTable Table => Services.Acme;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Acme_keys_are_accepted_and_certificates_are_ordered_only_if_peers_are_authenticated(bool isAuthenticated)
    {
        Deliver(Join(Snapshots.Of(2), isAuthenticated), Account);

        Assert.Equal(isAuthenticated ? Account : null, Table.Find<AcmeAccount>("id"));
        Assert.Equal(isAuthenticated, Table.Peers.ReasonNotToOrder(Services.Time) is null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Keys_are_sent_only_to_authenticated_peers(bool isAuthenticated)
    {
        using var peer = ActorSystem.Create(System.Name, System.Settings.Config);
        var page = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        peer.EventStream.Subscribe(peer.ActorOf(Props.Create(() => new PageCatcher(page))), typeof(AllDeadLetters));
        var address = ((ExtendedActorSystem)peer).Provider.DefaultAddress;
        Table.Merge([Account]);

        Join(Snapshots.Of(2).With("h2", node => node with { Address = address }), isAuthenticated);

        Assert.Equal(isAuthenticated, (await page.Task.WaitAsync(TimeSpan.FromMinutes(2))).Contains(Account.Key));
    }

    [Fact]
    public void Entries_of_listed_names_count_for_peers_that_know_them_and_not_for_release_0_13()
    {
        var actor = Join(Snapshots.Of(2));
        var before = Table.Digest with { Id = "h2/1" };
        Deliver(actor, new ListedAcmeEntry(new AcmeRenewal("listed-1", 0, []) { Stamp = 1, Author = "h2" }));

        Deliver(actor, before);
        Assert.Single(Table.ListedEntries);
        Assert.False(Table.Peers.AreInSyncWith(Table.Digest));

        Deliver(actor, before with { ListedHash = null, Stamp = before.Stamp + 1 });
        Assert.True(Table.Peers.AreInSyncWith(Table.Digest));
        Assert.False(Table.Peers.Digests["h2"]!.CanOrder("listed-1"));
    }

    [Fact]
    public void Nodes_agree_on_listed_names_after_their_old_entries_are_removed()
    {
        var (now, peers) = (Services.Time.GetUtcNow(), new AcmePeers([], TimeSpan.Zero, 0));
        var recent = new AcmeRenewal("listed-1", 0, []) { Stamp = now.ToUnixTimeMilliseconds() };
        var other = new AcmeTable(Services.Time) { Peers = peers };
        other.Merge([Account, recent]);
        Table.Peers = peers;
        Table.Merge([Account, recent with { Stamp = 1 }, new AcmeCertificate("listed-1", new("", ""), default, now.AddDays(-10)), recent]);
        Assert.False(Table.Digest.HasEntriesOf(other.Digest));

        Table.RemoveUnused();

        Assert.True(Table.Digest.HasEntriesOf(other.Digest));
    }

    [Fact]
    public void Digest_that_a_peer_sent_before_its_restart_is_ignored()
    {
        var actor = Join(Snapshots.Of(2));
        Deliver(actor, new AcmeDigest("h2/1", Table.Digest.Hash, []));
        Assert.True(Table.Peers.AreInSyncWith(Table.Digest));

        actor.Tell(Snapshots.Of(2).With("h2", node => node with { Incarnation = 2 }));
        Deliver(actor, new AcmeDigest("h2/1", Table.Digest.Hash, []));
        Assert.False(Table.Peers.AreInSyncWith(Table.Digest));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public void Unreachable_node_delays_certificate_orders_only_if_the_other_nodes_lack_a_majority(int nodes, bool waits)
    {
        Deliver(Join(Snapshots.Of(nodes).With("h2", node => node with { Reachable = false })), Account);
        Assert.Equal(waits, Table.Peers.OrderDelay > TimeSpan.Zero);
    }

    [Fact]
    public void Certificate_is_ordered_by_a_node_that_has_it_configured_and_by_a_different_node_after_a_failed_order()
    {
        var peers = new AcmePeers([new("h1", new("", "", [])), new("h2", new("", "", ["id"]))], default, 0);
        var renewal = new AcmeRenewal("id", 0, []);

        Assert.Equal("h2", peers.SelectOrderingNode("h3", renewal));
        Assert.Equal("h3", peers.SelectOrderingNode("h3", renewal with { Failures = 1 }));
        Assert.Equal("h3", peers.SelectOrderingNode("h3", renewal with { IsOrdering = true, Author = "h3" }));
    }

    [Fact]
    public void Acme_table_drops_nothing_and_has_the_same_content_for_any_merge_order()
    {
        var entries = Enumerable.Range(0, 9000)
            .Select(i => new AcmeRenewal($"{i / 2}", 0, []) { Stamp = i / 7, Author = $"h{i % 3}" });
        var other = new AcmeTable(Services.Time);
        Table.Merge(entries);
        foreach (var page in entries.Reverse().Chunk(2001))
            other.Merge(page);

        Assert.Equal((4500, Table.Digest.Hash), (other.Entries.Count(), other.Digest.Hash));
    }

    [Fact]
    public void Digest_has_the_hash_of_release_0_3_and_fits_in_an_entry_with_any_number_of_sites()
    {
        Table.Merge([new AcmeRenewal("a", 0, []) { Stamp = 2, Author = "h1" }, Account]);
        Table.SetWantedCertificates([.. Enumerable.Range(0, 10_000).Select(i => $"{i:x16}")]);

        Assert.Equal("bb1578c52d5107afdade77bbb034a4cb47f2d643e945cd38299a96bd0ada2709", Table.Digest.Hash);
        Assert.InRange(EntryCodec<AcmeEntry>.Encode(Table.Digest).Length, 0, Outbox.MaxEntryBytes - 1000);
        Assert.True(Table.Digest.CanOrder(Table.Wanted[^1]));
    }

    [Theory]
    [InlineData(true, "id own peers recent valid")]
    [InlineData(false, "failed id own peers recent removed valid")]
    public void Only_expired_records_that_no_node_wants_are_removed_once_all_peers_have_reported(bool hasReported, string kept)
    {
        var peer = hasReported ? new AcmeDigest("", "", ["peers"]) : null;
        var table = new AcmeTable(TimeProvider.System) { Peers = new AcmePeers([new("h2", peer)], default, 0) };
        var expired = new AcmeCertificate("removed", new("", ""), default, DateTimeOffset.UnixEpoch);
        var valid = expired with { Id = "valid", NotAfter = DateTimeOffset.MaxValue };
        table.Merge([Account, expired, valid, expired with { Id = "own" }, expired with { Id = "peers" }, table.RenewalOf("failed")]);
        table.Write(table.RenewalOf("recent"), "h1");
        table.SetWantedCertificates(["own"]);

        table.RemoveUnused();

        Assert.Equal(kept.Split(' '), table.Entries.Select(entry => entry.Id).Order());
    }

    private IActorRef Join(ClusterSnapshot snapshot, bool isAuthenticated = true)
    {
        var actor = Start(AcmeActor.Props(Replication, Table, [], isAuthenticated));
        actor.Tell(snapshot);
        return actor;
    }

    private void Deliver(IActorRef actor, AcmeEntry entry)
    {
        actor.Tell(new ReplicationMessages.Page(1, 1, EntryCodec<AcmeEntry>.Encode(entry)));
        Expect<ReplicationMessages.Ack>();
    }

    /// <summary>The peer has no actor at the table's path, so its pages become dead letters.</summary>
    private sealed class PageCatcher : ReceiveActor
    {
        public PageCatcher(TaskCompletionSource<string> text) => Receive<AllDeadLetters>(letter =>
        {
            if (letter.Message is ReplicationMessages.Page page)
                text.TrySetResult(Encoding.UTF8.GetString(page.Entries.Span));
        });
    }
}
