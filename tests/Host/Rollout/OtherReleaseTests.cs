using HaActors.Host.Common;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;

namespace HaActors.Host.Tests.Rollout;

public sealed class OtherReleaseTests
{
    private static readonly RolloutResponse Refusal = new() { Error = "unknown key", Retry = Retry.Never, Release = "0.13.0" };

    [Fact]
    public async Task Refusal_by_an_older_node_names_its_release() =>
        Assert.StartsWith("lb2: unknown key\nlb2 runs release 0.13.0", await ValidateAsync(RolloutResponse.Done, Refusal));

    [Fact]
    public async Task Other_failures_do_not_blame_the_release()
    {
        var current = Refusal with { Release = VersionInfo.Product };

        Assert.Equal("lb2: unknown key", await ValidateAsync(RolloutResponse.Done, current));
        Assert.Equal("lb1, lb2: unknown key", await ValidateAsync(current, Refusal));
        Assert.Equal("lb2: no response", await ValidateAsync(RolloutResponse.Done, new RolloutResponse { Error = "no response" }));
    }

    private static async Task<string> ValidateAsync(RolloutResponse own, RolloutResponse other)
    {
        var network = new Pair(own, other);
        var run = new RolloutRun(network, network.Members, _ => { }, TimeProvider.System);
        var request = new RolloutRequest.Prepare(run.Id, network.Members[0], null!, "");
        return (await Assert.ThrowsAsync<RevisionException>(() => run.ValidateAsync(request))).Message;
    }

    private sealed class Pair(RolloutResponse own, RolloutResponse other) : IRolloutNetwork
    {
        public IReadOnlyList<ClusterNode> Members { get; } = [new("lb1", "10.0.0.11:4053"), new("lb2", "10.0.0.12:4053")];

        public Task<RolloutResponse> SendAsync(ClusterNode peer, RolloutRequest request)
        {
            if (request is RolloutRequest.Ping)
                return Task.FromResult(RolloutResponse.Done);
            return Task.FromResult(peer == Members[0] ? own : other);
        }
    }
}
