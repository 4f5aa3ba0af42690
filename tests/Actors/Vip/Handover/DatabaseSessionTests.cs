using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Relay;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Actors.Tests.Vip.Handover;

/// <summary>The relay of one node of a pair, whose VIP another program serves, in virtual time.</summary>
public sealed class DatabaseSessionTests : IDisposable
{
    private static readonly VipSettings Vip = Samples.Vips(1)[0] with { HasDefaultDrain = true };
    private static readonly RelayMember Member = new("h2", [new("v1", "v1", 12, 12, "10.77.0.12")], true, false, TimeSpan.Zero);

    private readonly FakeLan _lan = new();
    private readonly FakeRedundancyEngine _engine;
    private readonly FakeHandover _kernel = new() { Connections = 1 };
    private readonly ManualClock _clock = new();
    private readonly ConnectionRelay _relay;

    public DatabaseSessionTests()
    {
        _engine = _lan.Join("h1");
        _relay = new ConnectionRelay(_engine, _kernel, new NodeProblems(_clock), _clock, NullLogger.Instance);
        _relay.SetDatabasePorts(DatabasePorts.Of(Samples.Settings("h1", [Vip])));
        _relay.Configure([Vip], TimeSpan.FromSeconds(3));
        Report(Member);
    }

    private TakeoverReason Takeover => TakeoverPolicy.Decide(Vip, new(_engine.RelayProofs["v1"].EvidenceFor(default)));

    [Theory]
    [InlineData(5432, true)]
    [InlineData(443, false)]
    public void Only_the_sessions_of_a_database_are_reset_when_another_node_preempts(int port, bool isReset)
    {
        _kernel.OtherPort = port;
        _engine.Open(Vip, 100);
        _clock.AdvanceSeconds(2);
        Assert.Empty(_kernel.Calls);

        _lan.Join("h2").Open(Vip, 200);

        Assert.Equal(isReset ? ["abort database v1"] : [], _kernel.Calls);
        Assert.True(_relay.Serves("v1"));
    }

    [Fact]
    public void Sessions_of_a_released_vip_are_reset_only_once_another_node_owns_it()
    {
        _kernel.OtherPort = 5432;
        _engine.Open(Vip, 100);
        _engine.Close("v1", "test");
        _clock.AdvanceSeconds(2);
        Assert.Empty(_kernel.Calls);

        Report(Member with { Owned = ["v1"] });

        Assert.Equal(["abort database v1"], _kernel.Calls);
    }

    [Fact]
    public void Owner_reports_its_sessions_until_shortly_after_the_last_one()
    {
        _engine.Open(Vip, 100);
        _clock.AdvanceSeconds(2);
        Assert.Empty(_relay.DatabaseVips);

        _kernel.OtherPort = 3306;
        _clock.AdvanceSeconds(1);
        _kernel.OtherPort = 0;
        _clock.AdvanceSeconds(9);
        Assert.Equal("v1", Assert.Single(_relay.DatabaseVips));
        Assert.Equal(TakeoverReason.Database, Takeover);

        _clock.AdvanceSeconds(3);
        Assert.Empty(_relay.DatabaseVips);
        Assert.NotEqual(TakeoverReason.Database, Takeover);
    }

    [Fact]
    public void Backup_waits_for_the_protocols_timeout_while_the_owner_reports_sessions()
    {
        Report(Member with { Databases = ["v1"] });
        Assert.Equal(TakeoverReason.Database, Takeover);
        Assert.True(Takeover.IsHarmful());

        Report(Member);
        Assert.NotEqual(TakeoverReason.Database, Takeover);
    }

    [Fact]
    public void Vip_is_reserved_while_its_owner_is_paused_even_outside_the_cluster()
    {
        Report(Member with { IsPaused = true, Stays = ["v1"] });
        _relay.SetCluster(RelayCluster.Empty);
        Assert.True(_engine.RelayProofs["v1"].IsReserved);
        Assert.Equal(new ReservedVip("v1", "h2"), Assert.Single(_relay.Reserved));

        _clock.AdvanceSeconds(200);
        _relay.SetCluster(RelayCluster.Empty);
        Assert.False(_engine.RelayProofs["v1"].IsReserved);
    }

    public void Dispose() => _relay.Dispose();

    private void Report(RelayMember member) => _relay.SetCluster(new RelayCluster([member], [], []));
}
