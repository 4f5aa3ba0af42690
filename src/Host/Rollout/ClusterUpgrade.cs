using HaActors.Host.Revisions;
using HaActors.Net.Model;

namespace HaActors.Host.Rollout;

/// <summary>
/// The steps of <c>haactors upgrade --all</c> on the other members. A failed step throws <see cref="RevisionException"/>. Nothing is
/// stored: each node finishes its own upgrade, and another run skips the nodes that are done.
/// </summary>
/// <param name="reportAsync">Throws if the operator has left, which ends the run before the next node.</param>
internal sealed class ClusterUpgrade(
    IRolloutNetwork network, IReadOnlyList<ClusterNode> members, string release, Func<string, Task> reportAsync, TimeProvider time)
{
    // These follow a node's name in the progress. The command of every later release reads them, so they must not change.
    public const string Upgrading = ": upgrading", Current = ": already upgraded", Pending = ": would be upgraded";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // As long as the other nodes wait for a paused one.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan MaxAttemptTime = TimeSpan.FromMinutes(9);
    private static readonly TimeSpan MinWatch = TimeSpan.FromSeconds(2);

    // These have no servers, so every release lists them as not served. They can be new, because an upgrade reloads the configuration.
    private static readonly string[] BuiltIn = [$"backend {SiteSettings.RedirectBackend}", $"backend {SiteSettings.UnknownBackend}"];

    /// <summary>True to report what the trials have found, and upgrade nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Reports the next step for a node. Returns true if the node is to be upgraded now.</summary>
    public async Task<bool> AnnounceAsync(string node, UpgradeState trial)
    {
        var step = IsDryRun ? Pending : Upgrading;
        await reportAsync(node + (trial.IsCurrent ? Current : step));
        return !trial.IsCurrent && !IsDryRun;
    }

    /// <summary>Tests the program on all peers, then upgrades them one at a time, beginning with those that have the fewest VIPs.</summary>
    public async Task UpgradePeersAsync(string self)
    {
        var peers = members.Where(member => member.Name != self).ToList();
        var trials = await Task.WhenAll(peers.Select(peer => AttemptAsync(peer, id => new UpgradeRequest.Try(id, release))));
        RevisionException.ThrowIfAny(
            peers.Zip(trials).Where(each => each.Second.Failure is not null).Select(each => $"{each.First.Name}: {each.Second.Failure}"));

        var before = await InspectAsync();
        foreach (var (peer, trial) in peers.Zip(trials).OrderBy(each => before[each.First].Vips))
        {
            if (!await AnnounceAsync(peer.Name, trial))
                continue;
            if ((await AttemptAsync(peer, id => new UpgradeRequest.Run(id, release))).Failure is { } failure)
                throw new RevisionException($"{peer.Name}: {failure}");
            await reportAsync($"{peer.Name}: upgraded");
            await WatchServicesAsync(before);
        }
    }

    private async Task<UpgradeState> AttemptAsync(ClusterNode peer, Func<Guid, UpgradeRequest> createRequest)
    {
        var id = Guid.NewGuid();
        var state = await RequireAsync(peer, createRequest(id));
        var start = time.GetTimestamp();
        var lastReply = start;
        while (state.IsBusy && state.Attempt == id)
        {
            if (time.GetElapsedTime(lastReply) > MaxSilence || time.GetElapsedTime(start) > MaxAttemptTime)
                return new UpgradeState { Failure = "has not finished in time; see its log" };
            await Task.Delay(PollInterval, time);

            // A failed connection would delay the node's return, because Akka does not retry for a while.
            if (!network.Members.Contains(peer) || (await network.SendAsync(peer, new UpgradeRequest.GetResult())).Upgrade is not { } next)
                continue;
            state = next;
            lastReply = time.GetTimestamp();
        }

        if (state.Attempt == id)
            return state;
        return new UpgradeState { Failure = state.IsBusy ? "another upgrade is in progress" : "has restarted; see its log" };
    }

    private async Task WatchServicesAsync(Dictionary<ClusterNode, UpgradeState> before)
    {
        await Task.Delay(MinWatch, time);
        var start = time.GetTimestamp();
        while (FindLosses(await InspectAsync()) is [_, ..] losses)
        {
            if (time.GetElapsedTime(start) > RolloutRun.DecisionTimeout)
                RevisionException.ThrowIfAny(losses);
            await Task.Delay(PollInterval, time);
        }

        List<string> FindLosses(Dictionary<ClusterNode, UpgradeState> now) =>
        [
            .. from node in members
               let lost = string.Join(", ", now[node].Unserved.Except(before[node].Unserved).Except(BuiltIn))
               where lost.Length > 0
               select $"{node.Name}: no longer served: {lost}",
        ];
    }

    private async Task<Dictionary<ClusterNode, UpgradeState>> InspectAsync() =>
        members.Zip(await Task.WhenAll(members.Select(node => RequireAsync(node, new UpgradeRequest.Inspect())))).ToDictionary();

    private async Task<UpgradeState> RequireAsync(ClusterNode node, UpgradeRequest request)
    {
        var response = await network.SendAsync(node, request);
        return response.Upgrade ?? throw new RevisionException($"{node.Name}: {response.Error ?? "is still starting; try again later"}");
    }
}
