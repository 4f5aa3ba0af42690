using HaActors.Host.Admin.Rollout;
using HaActors.Host.Revisions;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Rollout;

public sealed class UpgradeWatchTests
{
    [Theory]
    [InlineData("backend sites-redirect")]
    [InlineData("backend sites-unknown")]
    public async Task New_backend_without_servers_does_not_stop_the_upgrade(string backend) =>
        Assert.Null(await Record.ExceptionAsync(() => UpgradeAsync(backend)));

    [Fact]
    public async Task Lost_backend_stops_the_upgrade()
    {
        var failure = await Assert.ThrowsAsync<RevisionException>(() => UpgradeAsync("backend app"));

        Assert.Equal("lb2: no longer served: backend app", failure.Message);
    }

    private static Task UpgradeAsync(string unserved)
    {
        var pair = new Pair(unserved);
        var upgrade = new ClusterUpgrade(pair, pair.Members, "haactors 0.9.0", _ => Task.CompletedTask, new ManualClock(DelayMode.Jump));
        return upgrade.UpgradePeersAsync("lb1");
    }

    private sealed class Pair(string unserved) : IRolloutNetwork
    {
        private UpgradeState _peer = new();

        public IReadOnlyList<ClusterNode> Members { get; } = [new("lb1", "10.0.0.11:4053"), new("lb2", "10.0.0.12:4053")];

        public Task<RolloutResponse> SendAsync(ClusterNode peer, RolloutRequest request)
        {
            if (request is UpgradeRequest.Try trial)
                _peer = new() { Attempt = trial.Attempt };
            if (request is UpgradeRequest.Run run)
                _peer = new() { Attempt = run.Attempt, Unserved = [unserved] };
            return Task.FromResult(new RolloutResponse { Upgrade = peer.Name == "lb2" ? _peer : new UpgradeState() });
        }
    }
}
