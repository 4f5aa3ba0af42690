using HaActors.Host.Cli;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Rollout;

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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Result_names_the_outdated_node_and_only_a_real_run_upgrades_it(bool isDryRun)
    {
        var pair = new Pair("backend sites-unknown");
        var progress = new StringWriter();
        var upgrade = new ClusterUpgrade(pair, pair.Members, "haactors 0.9.0", progress.WriteLineAsync, new ManualClock(DelayMode.Jump))
        {
            IsDryRun = isDryRun,
        };

        await upgrade.UpgradePeersAsync("lb1");
        Assert.False(await upgrade.AnnounceAsync("lb1", new UpgradeState { IsCurrent = true }));

        var result = UpgradeResult.From(progress.ToString(), failure: "");
        Assert.Equal((true, true, "lb2", !isDryRun), (result.Ok, result.Differs, Assert.Single(result.Nodes), pair.WasUpgraded));
    }

    // The words of release 0.10.
    [Theory]
    [InlineData("lb2: clients would be interrupted, because all nodes serve main (spread). To upgrade anyway, run", true)]
    [InlineData("not reachable: lb2. Use haactors node forget for a node that will not return.", false)]
    public void Result_of_a_refusal_says_whether_a_drain_helps(string failure, bool needsDrain)
    {
        var result = UpgradeResult.From("Testing haactors 0.11.0 on lb1, lb2.\n", failure);

        Assert.Equal((false, failure, needsDrain), (result.Ok, result.Message, result.NeedsDrain));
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

        public bool WasUpgraded => _peer.Unserved.Length > 0;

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
