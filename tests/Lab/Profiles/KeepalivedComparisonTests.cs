using HaActors.Lab.Network;
using HaActors.Lab.Tests.Handover;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Profiles;

/// <summary>The same faults on the same network, behind HaActors and behind keepalived with HAProxy.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class KeepalivedComparisonTests(ITestOutputHelper output)
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    public static TheoryData<NetworkProfile> Profiles => [.. Enum.GetValues<NetworkProfile>()];

    [Theory]
    [MemberData(nameof(Profiles))]
    public async Task No_fault_costs_more_than_behind_keepalived_and_no_connection_hangs(NetworkProfile profile)
    {
        Assert.SkipUnless(
            LabKeepalived.IsInstalled && File.Exists("/usr/sbin/haproxy"), "needs the Debian packages keepalived and haproxy");

        var control = await MeasureAsync(profile, ProfilePairs.StartKeepalived);
        var own = await MeasureAsync(profile, ProfilePairs.StartHaActors);

        foreach (var (fault, cost) in own)
            output.WriteLine($"{profile}, {fault}: HaActors {cost}, keepalived {control[fault]}");
        Assert.NotEqual(0, control["lost owner"].Failed);
        Assert.All(own.Keys, fault =>
        {
            Assert.InRange(own[fault].Failed, 0, control[fault].Failed);
            Assert.InRange(own[fault].Lost, 0, control[fault].Lost + control[fault].Hung);
            Assert.Equal(0, own[fault].Hung);
        });
        Assert.Equal(profile == NetworkProfile.SourceFilter ? EchoTraffic.OpenConnections : 0, own["planned move"].Lost);
    }

    [Theory]
    [InlineData("HaActors")]
    [InlineData("keepalived")]
    public void Client_on_the_segment_is_served_after_a_backup_that_was_cut_off_is_lost(string product)
    {
        Assert.SkipUnless(
            LabKeepalived.IsInstalled && File.Exists("/usr/sbin/haproxy"), "needs the Debian packages keepalived and haproxy");
        using var network = new ProfileNetwork(NetworkProfile.Forwarding);
        using var traffic = new EchoTraffic(network);
        HandoverSite.Run(network.ClientHost, "sysctl", "-qw", "net.ipv4.neigh.eth0.delay_first_probe_time=1200");
        _ = product == "keepalived" ? ProfilePairs.StartKeepalived(network) : ProfilePairs.StartHaActors(network);
        Poll.Until(() => network.IsOwner("h1") && traffic.IsServed(), StartTimeout, "h1 serves");

        // The second burst of announcements must be over.
        Thread.Sleep(TimeSpan.FromSeconds(6));
        ProfileNetwork.Split();
        Thread.Sleep(TimeSpan.FromSeconds(1));
        ProfileNetwork.Lose("h2");

        Poll.Until(traffic.IsServed, LabFixture.ResponseTimeout, "h1 serves again");
    }

    private static async Task<Dictionary<string, FaultCost>> MeasureAsync(NetworkProfile profile, Func<ProfileNetwork, Action> start)
    {
        using var network = new ProfileNetwork(profile);
        using var traffic = new EchoTraffic(network);
        var move = start(network);
        Dictionary<string, FaultCost> costs = [];

        AwaitOwner("h1");
        costs["lost backup"] = await traffic.MeasureAsync(() => LabNetwork.SetCable("h2", plugged: false));
        LabNetwork.SetCable("h2", plugged: true);
        AwaitOwner("h1");
        costs["planned move"] = await traffic.MeasureAsync(move);
        AwaitOwner("h2");
        costs["lost owner"] = await traffic.MeasureAsync(() => ProfileNetwork.Lose("h2"));
        return costs;

        void AwaitOwner(string host) => Poll.Until(
            () => ProfileNetwork.Pair.Where(network.IsOwner).SequenceEqual([host]) && traffic.IsServed(), StartTimeout, $"{host} serves");
    }
}
