using HaActors.Host.Commands;
using HaActors.Host.Common;
using HaActors.Host.Revisions;
using static HaActors.Host.Rollout.RolloutRequest;

namespace HaActors.Host.Rollout;

/// <summary>The steps of one change on several nodes. A failed step throws <see cref="RevisionException"/>.</summary>
internal sealed class RolloutRun(IRolloutNetwork network, IReadOnlyList<ClusterNode> nodes, Action<string> progress, TimeProvider time)
{
    /// <summary>
    /// After the watch time has ended, how much longer to wait for a VIP to get an owner or for a backend to get a health check result.
    /// </summary>
    public static readonly TimeSpan DecisionTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ObserveInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(2);

    public Guid Id { get; } = Guid.NewGuid();

    /// <summary>Whether any node was asked to run the new configuration.</summary>
    public bool HasActivated { get; private set; }

    /// <summary>The nodes that have written the bundle to disk or, after the commit, the revision.</summary>
    public IReadOnlyList<string> Saved { get; private set; } = [];

    /// <summary>The names of the nodes that did not confirm the end.</summary>
    public IReadOnlyList<string> Unconfirmed { get; private set; } = [];

    /// <summary>Names the services that rejected every request after the change. Null if there were none.</summary>
    public string? Rejection { get; private set; }

    /// <summary>The differences that the nodes have reported, each once.</summary>
    public IReadOnlyList<string> Changes { get; private set; } = [];

    /// <summary>The addresses, frontends, ports and sites that the change removes.</summary>
    public IReadOnlyList<string> Removed { get; set; } = [];

    public MonitorWatch Monitors { get; } = new(progress);

    /// <summary>Keeps renewing the nodes' reservations for this rollout until the returned timer is disposed.</summary>
    public ITimer StartLeaseRenewal() => time.CreateTimer(_ => _ = SendAsync(nodes, new Renew(Id)), null, RenewInterval, RenewInterval);

    /// <summary>Has every node validate the change and reports the differences. Returns true if there are any differences.</summary>
    public async Task<bool> ValidateAsync(RolloutRequest request)
    {
        progress($"Validating on {string.Join(", ", nodes.Select(node => node.Name))}");
        await RequireAsync(nodes, new Ping());
        var results = await RequireAsync(nodes, request);
        RecordSaved(results);
        var changed = results.Where(each => each.Response.Text.Length > 0).ToList();
        Changes = [.. changed.SelectMany(each => each.Response.Text.Split('\n')).Distinct()];
        foreach (var same in changed.GroupBy(each => each.Response.Text, each => each.Node))
            progress($"Changes on {string.Join(", ", same)}:\n  {same.Key.ReplaceLineEndings("\n  ")}");
        if (changed.FindAll(each => each.Response.MailClosures is not null) is [_, ..] counted)
            progress(DescribeClosures(counted));
        return changed.Count > 0;
    }

    /// <summary>Reloads one node after the other, and stops at the first failure.</summary>
    public async Task ReloadAsync(bool allowsRemoval)
    {
        foreach (var node in nodes)
        {
            HasActivated = true;
            var request = new Reload(IsDryRun: false) { AllowsRemoval = allowsRemoval };
            progress($"{node.Name}: {(await RequireAsync([node], request))[0].Response.Text}");
        }
    }

    /// <summary>
    /// Activates the new configuration on one node at a time. After each activation, watches all nodes for services that go down.
    /// </summary>
    /// <param name="watch">Null skips the watch.</param>
    /// <param name="toleratesRejection">True to continue if a service rejects every request, but has no other fault.</param>
    /// <param name="isUrgent">True to await the monitors' turns only after the last node, because any node may have the clients.</param>
    public async Task ActivateAsync(TimeSpan? watch, bool toleratesRejection, bool isUrgent)
    {
        foreach (var (index, node) in nodes.Index())
        {
            HasActivated = true;
            await RequireAsync([node], new Activate(Id));
            progress($"{node.Name}: activated ({index + 1} of {nodes.Count})");
            if (watch is { } duration)
                await WatchServicesAsync(duration, toleratesRejection, awaitsTurns: !isUrgent || index == nodes.Count - 1);
        }
    }

    /// <summary>
    /// Asks the nodes to store the revision. It takes effect if at least one node accepts it, because the others copy it from that node.
    /// </summary>
    /// <returns>The nodes that did not confirm.</returns>
    public async Task<IReadOnlyList<string>> CommitAsync(RevisionHistory history, ClusterNode self)
    {
        await RequireAsync(nodes, new Renew(Id));
        progress("Committing");
        // The coordinator commits last. If it stored the revision first and then crashed, the change would appear to have failed but would
        // take effect when that node restarted.
        var commit = new Commit(Id, history);
        var results = await SendAsync(nodes.Where(node => node != self), commit);
        if (results.Length == 0 || results.Any(each => each.Response.Error is null))
            results = [.. results, .. await SendAsync([self], commit)];
        if (results.All(each => each.Response.Error is not null))
            RevisionException.ThrowIfAny([.. ErrorsOf(results), "If any node stored the revision, all will adopt it; see config history."]);
        RecordSaved(results);
        var unsaved = results.Where(each => each.Response.IsUnsaved).Select(each => $"{each.Node}: cannot write to its state folder");
        return [.. ErrorsOf(results), .. unsaved];
    }

    /// <summary>Releases the nodes. Without a commit, they return to the previous revision.</summary>
    /// <returns>The nodes that did not confirm.</returns>
    public async Task<IReadOnlyList<string>> EndAsync()
    {
        var results = await SendAsync(nodes, new End(Id));
        Unconfirmed = [.. results.Where(each => each.Response.Error is not null).Select(each => each.Node)];
        return [.. ErrorsOf(results)];
    }

    private async Task WatchServicesAsync(TimeSpan duration, bool toleratesRejection, bool awaitsTurns)
    {
        var start = time.GetTimestamp();
        var end = duration;
        while (true)
        {
            await Task.Delay(ObserveInterval, time);
            var elapsed = time.GetElapsedTime(start);
            var request = new Observe(Id) { IgnoresRejections = Rejection is not null };
            var results = await RequireAsync(nodes, request);
            Monitors.Add(results);
            var (node, worst) = results.MaxBy(each => each.Response.State);
            if (worst.State == ServiceState.Served)
            {
                if (elapsed < duration)
                    continue;
                if (!Monitors.Extends(elapsed, awaitsTurns))
                    return;
                end = elapsed;
                continue;
            }

            if (worst.State != ServiceState.Down && elapsed < end + DecisionTimeout)
                continue;
            Rejection = worst.IsRejection ? worst.Text : null;
            if (!worst.IsRejection || !toleratesRejection)
                throw new RevisionException($"{node}: no longer served: {worst.Text}");
        }
    }

    // All nodes follow the new rules of one, but only those that have read them can count.
    private string DescribeClosures(List<(string Node, RolloutResponse Response)> counted)
    {
        var uncounted = network.Members.Select(member => member.Name).Except(counted.Select(each => each.Node)).ToList();
        var sessions = MoveWatch.FormatSessions(counted.Sum(each => (long)(each.Response.MailClosures ?? 0)));
        return $"The change closes {sessions}{(uncounted.Count == 0 ? "" : $", not counting {string.Join(", ", uncounted)}")}.";
    }

    private void RecordSaved(IEnumerable<(string Node, RolloutResponse Response)> results) =>
        Saved = [.. results.Where(each => each.Response is { Error: null, IsUnsaved: false }).Select(each => each.Node)];

    private async Task<(string Node, RolloutResponse Response)[]> RequireAsync(IEnumerable<ClusterNode> peers, RolloutRequest request)
    {
        var results = await SendAsync(peers, request);
        var errors = ErrorsOf(results).Concat(request is Prepare ? DescribeOtherReleases(results) : []);
        RevisionException.ThrowIfAny(errors, results.Select(each => each.Response.Retry ?? Retry.Never).DefaultIfEmpty().Max());
        return results;
    }

    private Task<(string Node, RolloutResponse Response)[]> SendAsync(IEnumerable<ClusterNode> peers, RolloutRequest request) =>
        Task.WhenAll(peers.Select(async peer => (peer.Name, await network.SendAsync(peer, request))));

    // An older node reports a new key like a typo. A timeout has no Retry, and says nothing about the release.
    private static IEnumerable<string> DescribeOtherReleases((string Node, RolloutResponse Response)[] results) =>
        from result in results
        where result.Response is { Error: not null, Retry: Retry.Never } && result.Response.Release != VersionInfo.Product
        where results.Any(other => other.Response.Error is null)
        select $"{result.Node} runs release {result.Response.Release}, and this node {VersionInfo.Product}. "
            + "Upgrade all nodes before you use new settings.";

    private static IEnumerable<string> ErrorsOf(IEnumerable<(string Node, RolloutResponse Response)> results) =>
        from result in results
        where result.Response.Error is not null
        group result.Node by result.Response.Error into same
        select $"{string.Join(", ", same)}: {same.Key}";
}
