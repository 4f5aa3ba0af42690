using System.Text;
using System.Text.Json;
using Akka.Actor;
using HaActors.Actors.Gossip;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Replication;
using HaActors.Actors.Serialization;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Health;
using HaActors.Net.Traffic;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serialization;

public sealed class ClusterMessageSerializerTests : IAsyncLifetime
{
    private readonly ActorSystem _system;
    private readonly ClusterMessageSerializer _serializer;

    public ClusterMessageSerializerTests()
    {
        _system = ActorSystem.Create("serializer");
        _serializer = new ClusterMessageSerializer((ExtendedActorSystem)_system);
    }

    public static TheoryData<string, object> Messages { get; } = new()
    {
        {
            "NR1",
            new ClusterMessages.NodeReport(
                "h1", 7, 8, 1, 2, "akka.tcp://ha@10.0.0.1:4053", 100, true, ["app"], [new("web", 5, "priority")],
                new(3, 4, 5, ["h3"], ["mail"]), ["uplink"])
        },
        {
            "NR1",
            new ClusterMessages.NodeReport("h1", 7, 8, 1, 2, "", 100, true, [], [])
            {
                Seats = [new("web", new NodeRoute("h1", "10.77.0.11", ""), 0x0242_0a4d_000b)],
                Kept = ["mail"],
                Relay = [new("mail", "web", 0x0200_0000_0011, 0x0200_0000_0012, "10.77.0.11")],
            }
        },
        {
            "NR1", new ClusterMessages.NodeReport("h1", 7, 8, 1, 2, "", 100, true, [], [])
            {
                Problems = [new("disk", "/var", true, "full", 5)],
                Observed = new(["10.0.0.1"], ["10.0.0.2"], ["10.0.0.3"], [new("web", "10.0.0.4")]),
                ConfigHash = "a",
                CatalogHash = "b",
                Catalog = ServiceCatalog.From(Samples.Settings("h1", Samples.Vips(2)), _ => true) with { Recent = ["c"] },
            }
        },
        {
            "NR1", new ClusterMessages.NodeReport("h1", 7, 8, 1, 2, "", 100, true, [], [])
            {
                Mailboxes = new(new("ab", 5, "h1"), new(3, "h2", new("cd", 6, "h2"), [new("s1", 9)]), [new("s1", HostHealth.Up, true)])
                {
                    Followers = ["h3"],
                },
            }
        },
        { "GM1", new MailboxMessages.GetRules("ab", 64) },
        { "MR1", new MailboxMessages.RulesPage("ab", 64, 66, "xy"u8.ToArray()) },
        { "PING1", new StatusMessages.Ping() },
        { "PONG1", new StatusMessages.Pong(7) },
        { "GK1", new StatusMessages.GetConfigKeys("a", 64) },
        { "CK1", new StatusMessages.ConfigKeys("a", 64, 65, [new("ha.vips.web.id", -5)]) },
        { "HR1", new ClusterMessages.HealthReport("h1", 7, 8, "app", [new("s1", "up", "L4OK", "", 1.5, 5)]) },
        { "HR1", new ClusterMessages.HealthReport("h1", 7, 8, "app", []) { Piece = new(2, 1) } },
        { "RP1", new ReplicationMessages.Page(7, 8, "{}\n"u8.ToArray()) },
        { "RA1", new ReplicationMessages.Ack(7, 8) },
        { "MU1", new ServerMessages.MoveUdpFlows("app", "s1") },
        { "GR1", new TopMessages.GetRanking(TopSubject.Clients, TopOrder.Errors, "shop.test") },
        { "RK1", new TopMessages.NodeRanking("h1", [new("shop.test", "/cart", new(5, 4, 3, 2, 1))]) },
        { "AC1", new ClusterMessages.AskCluster("10.0.0.1:4053") },
        { "CH1", new ClusterMessages.ClusterHere(["10.0.0.1:4053", "10.0.0.2:4053"]) },
        { "OT1", new OutsideOwnerMessages.Forwarding("web", "h2") },
        { "HO1", new OutsideOwnerMessages.BeginForwarding("web", new NodeRoute("h1", "10.77.0.11", "fe80::1")) },
        { "KE1", new OutsideOwnerMessages.EndForwarding("web", "h1") },
    };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Fact]
    public void Health_of_1000_servers_is_split_into_messages_that_fit_in_a_frame()
    {
        var (name, detail) = (new string('n', 59), new string('"', 235));
        HealthMessages.BackendServer[] servers =
        [
            .. Enumerable.Range(0, 1000).Select(i => new HealthMessages.BackendServer(
                $"{name}{i:D4}",
                $"{new string('h', 253)}:65535",
                256,
                HealthState.GoingDown,
                new ProbeResult(ProbeCode.PROCTOUT, detail, TimeSpan.MaxValue),
                DateTimeOffset.MaxValue)),
        ];

        var snapshot = Snapshots.Of(2);
        foreach (var count in new[] { 1000, 170 })
        {
            var changed = new HealthMessages.BackendChanged(name, true, [.. servers.Take(count)]);
            foreach (var report in LocalNodeState.Initial(Samples.Settings("h2", [])).BuildHealthReports(changed, 1, 2000 - count))
            {
                var bytes = _serializer.ToBinary(report);
                // Akka's maximum-frame-size minus its overhead.
                Assert.InRange(bytes.Length, 1, 120_000);
                snapshot = snapshot.With(Assert.IsType<ClusterMessages.HealthReport>(_serializer.FromBinary(bytes, "HR1")));
            }

            Assert.Equal(count, servers.Count(server => snapshot.Health.Find("h2", name, server.Server)?.Check == "PROCTOUT"));
        }
    }

    [Theory]
    [InlineData("HO1", """{"vip":"web","attempt":0,"route":{"node":"h1","address":"10.77.0.11","linkLocal":""}}""")]
    [InlineData("OT1", """{"vip":"web","taker":"h2"}""")]
    [InlineData("KE1", """{"vip":"web","keeper":"h1","next":null}""")]
    public void Messages_of_hand_over_keep_every_property_that_the_previous_release_requires(string manifest, string json)
    {
        var message = _serializer.FromBinary(Encoding.UTF8.GetBytes(json), manifest);

        Assert.Equal(PropertiesOf(Encoding.UTF8.GetBytes(json)), PropertiesOf(_serializer.ToBinary(message)));

        static string[] PropertiesOf(byte[] body) => [.. JsonElement.Parse(body).EnumerateObject().Select(each => $"{each}").Order()];
    }

    [Fact]
    public void Ranking_with_the_longest_names_fits_in_a_frame()
    {
        var entry = new TopEntry(new string('s', 253), new string('<', 129), new(1L << 40, 1L << 40, 1L << 40, 1L << 50, 1L << 30));
        var ranking = new TopMessages.NodeRanking("h1", [.. Enumerable.Repeat(entry, TopMessages.MaxRows)]);

        Assert.InRange(_serializer.ToBinary(ranking).Length, 1, 120_000);
    }

    [Theory]
    [MemberData(nameof(Messages))]
    public void Message_survives_the_round_trip(string manifest, object message)
    {
        var bytes = _serializer.ToBinary(message);
        var copy = _serializer.FromBinary(bytes, manifest);

        Assert.Equal(manifest, _serializer.Manifest(message));
        Assert.IsType(message.GetType(), copy);
        Assert.Equal(Encoding.UTF8.GetString(bytes), Encoding.UTF8.GetString(_serializer.ToBinary(copy)));
    }

    [Fact]
    public void Plan_survives_the_round_trip()
    {
        var world = PlannerInputs.Of(3, 6) with
        {
            Pins = Plan.None.Pins.Add("v1", "h2"),
            Drains = Plan.None.Drains.Add("h3"),
            Now = DateTimeOffset.UnixEpoch.AddDays(1),
        };
        var made = PlacementPlanner.CreatePlan(world);
        var plan = made with { Rankings = made.Rankings.SetItem("v2", made.Rankings["v2"] with { IsRelief = true }) };

        var copy = Assert.IsType<Plan>(_serializer.FromBinary(_serializer.ToBinary(plan), "PL1"));

        Assert.True(copy.HasSamePlacement(plan));
        Assert.Equal(plan.Stamp, copy.Stamp);
        Assert.Equal(plan.Rankings["v1"].Reason, copy.Rankings["v1"].Reason);
        Assert.Equal("h3", Assert.Single(copy.Drains));
    }

    [Fact]
    public void Plan_and_node_report_of_the_largest_supported_cluster_fit_in_a_frame()
    {
        var (nodes, vips) = (new string('n', 60), new string('v', 59));
        var world = PlannerInputs.Of(0, 0) with
        {
            Nodes = [.. Enumerable.Range(0, 64).Select(i => PlannerInputs.Node($"{nodes}{i:D2}"))],
            Vips = [.. Enumerable.Range(0, 1000).Select(i => Samples.Vip($"{vips}{i:D4}"))],
        };
        var plan = PlacementPlanner.CreatePlan(world);
        var report = new ClusterMessages.NodeReport(
            nodes,
            1,
            1,
            1,
            1,
            "",
            100,
            false,
            [],
            [.. plan.Rankings.Select(pair => new ClusterMessages.OwnedVip(pair.Key, long.MaxValue, pair.Value.Reason))]);

        Assert.True(((Plan)RoundTrip(plan)).HasSamePlacement(plan));
        Assert.Equal(report.Owned.AsEnumerable(), ((ClusterMessages.NodeReport)RoundTrip(report)).Owned);

        object RoundTrip(object message)
        {
            var bytes = _serializer.ToBinary(message);
            // Akka's maximum-frame-size minus its overhead.
            Assert.InRange(bytes.Length, 1, 120_000);
            return _serializer.FromBinary(bytes, _serializer.Manifest(message));
        }
    }

    [Fact]
    public void Compressed_body_that_expands_beyond_the_limit_is_rejected() => Assert.IsType<ClusterMessages.UnreadableMessage>(
        _serializer.FromBinary(BrotliCodec.Compress(new byte[ClusterMessageSerializer.MaxBodyBytes + 1]), "PL2"));

    [Fact]
    public void Messages_of_older_versions_without_newer_fields_are_read()
    {
        const string Report = """{"node":"h1","incarnation":1,"version":1,"revision":1,"epoch":1,"planLeader":"","weight":1,"drained":false,"failedBackends":[],"owned":[]}""";
        const string Body = """{"epoch":1,"leader":"l","nodes":["h1"],"vips":[{"name":"v","ranks":"AA==","reason":""}],"pins":{}}""";

        Assert.Null(Assert.IsType<ClusterMessages.NodeReport>(_serializer.FromBinary(Encoding.UTF8.GetBytes(Report), "NR1")).Load);
        Assert.Empty(Assert.IsType<Plan>(_serializer.FromBinary(Encoding.UTF8.GetBytes(Body), "PL1")).Drains);
    }

    [Theory]
    [InlineData("NR9", "{}")]
    [InlineData("System.String", "\"x\"")]
    [InlineData("NR1", "{}")]
    [InlineData("NR1", "null")]
    [InlineData("NR1", "not json")]
    [InlineData("AC1", """{"asker":null}""")]
    [InlineData("PL1", """{"epoch":1,"leader":"l","nodes":["h1"],"vips":[{"name":"v","ranks":"AQ==","reason":""}],"pins":{}}""")]
    [InlineData("PL1", """{"epoch":0,"leader":"l","nodes":[],"vips":[],"pins":{}}""")]
    [InlineData("PL1", """{"epoch":1,"leader":"l","nodes":[null],"vips":[{"name":"v","ranks":"AA==","reason":""}],"pins":{}}""")]
    [InlineData("PL1", """{"epoch":1,"leader":"l","nodes":["h1"],"vips":[null],"pins":{}}""")]
    [InlineData("PL1", """{"epoch":1,"leader":"l","nodes":["h1"],"vips":[{"name":"v","ranks":"AA==","reason":""}],"pins":{"v":null}}""")]
    [InlineData("PL1", """{"epoch":1,"leader":"l","nodes":["h1"],"vips":[],"pins":{},"drains":[null]}""")]
    [InlineData(
        "NR1",
        """{"node":"h1","incarnation":1,"version":1,"revision":1,"epoch":1,"planLeader":"","weight":1,"drained":false,"failedBackends":[],"owned":[],"load":{"sessions":0,"bytesIn":0,"bytesOut":0,"unreachable":[null],"idle":[]}}""")]
    [InlineData("HR1", """{"node":"h1","incarnation":1,"version":1,"backend":"b","servers":[null]}""")]
    [InlineData("HR1", """{"node":"h1","incarnation":1,"version":1,"backend":"b","servers":null}""")]
    [InlineData("HR1", """{"node":"h1","incarnation":1,"version":1,"backend":"b","servers":[],"piece":{"number":-1,"rest":0}}""")]
    [InlineData(
        "NR1",
        """{"node":"h1","incarnation":1,"version":1,"revision":1,"epoch":1,"planLeader":"","weight":1,"drained":false,"failedBackends":[null],"owned":[]}""")]
    [InlineData(
        "NR1",
        """{"node":"h1","incarnation":1,"version":1,"revision":1,"epoch":1,"planLeader":"","weight":1,"drained":false,"failedBackends":[],"owned":[null]}""")]
    [InlineData(
        "NR1",
        """{"node":"h1","incarnation":1,"version":1,"revision":1,"epoch":1,"planLeader":"","weight":-1,"drained":false,"failedBackends":[],"owned":[]}""")]
    [InlineData("AC1", "{\"asker\":\"\ud800\",\"node\":\"h1\"")]
    public void Invalid_body_is_unreadable_and_does_not_throw(string manifest, string body) =>
        Assert.IsType<ClusterMessages.UnreadableMessage>(_serializer.FromBinary(Encoding.UTF8.GetBytes(body), manifest));

    [Fact]
    public void Oversize_body_is_not_read()
    {
        var padded = """{"asker":"h1"}""".PadRight(ClusterMessageSerializer.MaxBodyBytes + 1);

        Assert.IsType<ClusterMessages.UnreadableMessage>(_serializer.FromBinary(Encoding.UTF8.GetBytes(padded), "AC1"));
        Assert.IsType<ClusterMessages.AskCluster>(_serializer.FromBinary(Encoding.UTF8.GetBytes(padded[..^1]), "AC1"));
    }

    [Theory]
    [MemberData(nameof(Messages))]
    public void Corrupted_message_never_throws(string manifest, object message)
    {
        var random = new Random(4711);
        for (var i = 0; i < 5000; i++)
        {
            var bytes = _serializer.ToBinary(message);
            for (var damage = random.Next(1, 5); damage > 0; damage--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);

            Assert.NotNull(_serializer.FromBinary(bytes, manifest));
        }
    }

    [Theory]
    [MemberData(nameof(Messages))]
    public void Truncated_message_is_unreadable_and_does_not_throw(string manifest, object message)
    {
        var bytes = _serializer.ToBinary(message);

        Assert.All(
            Enumerable.Range(0, bytes.Length),
            length => Assert.IsType<ClusterMessages.UnreadableMessage>(_serializer.FromBinary(bytes[..length], manifest)));
    }
}
