using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Admin.Rollout;

/// <summary>The options that the operator has chosen for one configuration change.</summary>
/// <param name="Issuer">Recorded in the history and in events.</param>
internal sealed record RolloutOptions(string Issuer, Action<string> Progress)
{
    public bool IsDryRun { get; init; }

    /// <summary>True if the operator allows the change to remove VIP addresses or frontends.</summary>
    public bool AllowsRemoval { get; init; }

    /// <summary>True to watch the services and undo the change if one goes down. If false, the change is kept regardless.</summary>
    public bool Watches { get; init; } = true;

    /// <summary>The change is applied only if this is the cluster's current revision. Null means no such condition.</summary>
    public int? IfRevision { get; init; }

    public string Comment { get; init; } = "";
}

/// <summary>A row of <c>config history</c>.</summary>
/// <param name="Running">True for the latest revision whose configuration this node runs.</param>
internal sealed record RevisionRow(int Revision, bool Running, string Time, string Node, string By, string Comment);

/// <summary>
/// Changes the configuration of several nodes. Any node can coordinate a change. The coordinator first reserves all nodes, which locks out
/// a second coordinator. A change continues if the operator disconnects. Errors before the first step throw
/// <see cref="RevisionException"/>.
/// </summary>
internal sealed class RolloutCoordinator(
    Reloader reloader, RolloutAgent agent, IRolloutNetwork network, IRolloutNode node, TimeProvider time)
{
    private const string Unchanged = "Nothing was changed.";

    private static readonly TimeSpan MaxCheckWait = TimeSpan.FromMinutes(1);

    /// <summary>The latest committed revision.</summary>
    public Revision Head => reloader.Current.Admin.Apply is null ? Revision.OwnFiles : agent.Store.History.Head;

    public IReadOnlyList<RevisionRow> GetHistory()
    {
        var revisions = agent.Store.History.Revisions;
        var running = revisions.LastOrDefault(revision => revision.Bundle == agent.Running);
        return
        [
            .. from revision in revisions
               let applied = $"{DateTimeOffset.FromUnixTimeMilliseconds(revision.Stamp):s}Z"
               select new RevisionRow(revision.Number, revision == running, applied, revision.Node, revision.Issuer, revision.Comment),
        ];
    }

    /// <param name="load">Called only if this node accepts <c>config apply</c>.</param>
    public async Task<CommandResult> ApplyAsync(Func<ConfigText> load, RolloutOptions options)
    {
        var history = await GetLatestHistoryAsync();
        var text = load();
        var bundle = BundleBuilder.Build(text, reloader.Loaded.Own!, reloader.CreateReader());
        foreach (var warning in ConfigTree.Parse(text, []) is { } root ? ReplacedRules.FindWarnings(text, root) : [])
            options.Progress($"note: {warning}");
        if (bundle.FileSets.Count > 0)
            options.Progress(FormatList("Files", bundle.FileSets.Values.SelectMany(set => set, (_, file) => file.Path).Distinct()));

        var encoded = RevisionJson.Encode(bundle);
        var id = ConfigBundle.IdOf(encoded);
        if (!agent.Offers.TryAdd(id, encoded))
            throw new RevisionException("a rollout of this configuration is in progress; try again when it has ended");
        try
        {
            return await RollOutAsync(history, id, options);
        }
        finally
        {
            agent.Offers.TryRemove(id, out _);
        }
    }

    /// <summary>Applies the configuration of an earlier revision as a new revision.</summary>
    /// <param name="number">Null for the previous revision; 0 for the nodes' own files.</param>
    public async Task<CommandResult> RollBackAsync(int? number, RolloutOptions options)
    {
        var history = await GetLatestHistoryAsync();
        var target = history.Find(number ?? history.Head.Number - 1)
            ?? throw new RevisionException(
                $"there is no {(number is null ? "previous revision" : $"revision {number}")}; see config history");
        return await RollOutAsync(history, target.Bundle, options with { AllowsRemoval = true, Comment = $"rollback to {target.Number}" });
    }

    /// <summary>Asks nodes to validate their own configuration files. If all files are valid, the nodes reload them.</summary>
    /// <param name="target">A node's name, "all", or empty for this node.</param>
    public async Task<CommandResult> ReloadAsync(string target, RolloutOptions options)
    {
        target = target.Length > 0 ? target : reloader.Current.Services.Node.Name;
        var nodes = network.Members.Where(member => target == "all" || member.Name == target).ToList();
        if (nodes.Count == 0)
            throw new RevisionException($"-node {target}: matches no reachable member of the cluster; see node show");
        var absent = target == "all" ? await FindAbsentNodesAsync(nodes) : [];
        if (target == "all")
            await ReportStoppedSeedsAsync("These nodes are stopped and will read their configuration files when they start", options);
        var run = new RolloutRun(network, nodes, options.Progress, time);
        try
        {
            var differs = await run.ValidateAsync(new RolloutRequest.Reload(IsDryRun: true));
            var outcome = $"The files are valid. {Unchanged}";
            if (!options.IsDryRun)
            {
                await run.ReloadAsync();
                outcome = $"Reloaded {NamesOf(nodes)}.";
                if (differs)
                    node.RecordEvent($"reloaded {NamesOf(nodes)}, by {options.Issuer}");
            }

            return absent.Count > 0
                ? new CommandResult(false, $"{outcome} Not reachable: {string.Join(", ", absent)}.")
                : new CommandResult(true, outcome) { Changed = differs && !options.IsDryRun };
        }
        catch (RevisionException e)
        {
            return new CommandResult(false, $"{e.Message}\n{(run.HasActivated ? "The remaining nodes were not reloaded." : Unchanged)}");
        }
    }

    private async Task<RevisionHistory> GetLatestHistoryAsync()
    {
        await agent.SynchronizeAsync();
        return agent.Store.History;
    }

    private async Task<CommandResult> RollOutAsync(RevisionHistory history, string bundle, RolloutOptions options)
    {
        var head = history.Head;
        if (options.IfRevision is { } expected && expected != head.Number)
            throw new RevisionException($"-if-revision {expected}: the cluster has revision {head.Number}");
        var (self, nodes) = await ParticipantsAsync(options);
        var run = new RolloutRun(network, nodes, options.Progress, time);
        using var reserved = run.StartLeaseRenewal();
        CommandResult result;
        try
        {
            result = await RunStepsAsync(run, self, history, bundle, options);
        }
        catch (Exception e)
        {
            var outcome = run.HasActivated ? $"Rolled back to cluster revision {head.Number}." : Unchanged;
            result = new CommandResult(false, $"{e.Message}\n{outcome}");
            if (run.HasActivated)
                node.RecordEvent($"a change by {options.Issuer} failed and was rolled back to cluster revision {head.Number}");
        }

        var unconfirmed = await run.EndAsync();
        return run.HasActivated && unconfirmed.Count > 0
            ? result with
            {
                Text = $"{result.Text}\n{FormatList("These nodes have not confirmed and keep trying; see status", unconfirmed)}",
            }
            : result;
    }

    private async Task<CommandResult> RunStepsAsync(
        RolloutRun run, RolloutPeer self, RevisionHistory history, string bundle, RolloutOptions options)
    {
        var (head, settings) = (history.Head, reloader.Current.Admin.Apply!);
        var differs = await run.ValidateAsync(new RolloutRequest.Prepare(run.Id, self, head, bundle));
        if (!differs && bundle == head.Bundle)
            return new CommandResult(true, $"Cluster revision {head.Number} is identical. {Unchanged}") { Changed = false };

        var (read, errors) = reloader.Validate(agent.SourceOf(bundle));
        RevisionException.ThrowIfAny(errors);
        var next = read.Settings!.Services;
        options.Progress(FormatList("Address moves", (await node.PredictMovesAsync(next)).DefaultIfEmpty("none")));
        var removed = EntryPointsOf(reloader.Current.Services).Except(EntryPointsOf(next)).ToList();
        if (removed.Count > 0)
            options.Progress(FormatList("Removed", removed));
        if (options.IsDryRun)
            return new CommandResult(true, $"The configuration is valid. {Unchanged}") { Changed = false };
        if (removed.Count > 0 && !options.AllowsRemoval)
            throw new RevisionException("The change removes addresses or frontends. If that is intended, add -allow-removal yes.");

        var stamp = Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), head.Stamp + 1);
        var revision = new Revision(head.Number + 1, stamp, bundle, self.Name, options.Issuer, options.Comment);
        await run.ActivateAsync(options.Watches ? GetWatchDuration(settings, read) : null);
        if (await run.CommitAsync(history.WithRevision(revision, settings.History), self) is { Count: > 0 } behind)
            options.Progress(FormatList("These nodes have not stored the revision and will catch up", behind));
        node.RecordEvent($"applied cluster revision {revision.Number}, by {options.Issuer}");
        return new CommandResult(true, $"Applied cluster revision {revision.Number}.") { Changed = true };
    }

    private async Task<(RolloutPeer Self, IReadOnlyList<RolloutPeer> All)> ParticipantsAsync(RolloutOptions options)
    {
        var nodes = network.Members;
        var self = nodes.FirstOrDefault(member => member.Name == reloader.Current.Services.Node.Name)
            ?? throw new RevisionException("this node is not a member of a cluster now; try again, or use another node");
        var absent = await FindAbsentNodesAsync(nodes);
        // A change needs a majority of the nodes. The exception is a two-node cluster, whose surviving node may continue alone, as it does
        // for VIP placement.
        if (absent.Count > 1 && absent.Count >= nodes.Count)
        {
            throw new RevisionException(
                $"a change needs more than half of the nodes, but {string.Join(", ", absent)} are not reachable; "
                + "use node forget for nodes that will not return");
        }

        if (absent.Count > 0)
            options.Progress(FormatList("These nodes are not reachable and will catch up later", absent));
        await ReportStoppedSeedsAsync("These nodes are stopped and will catch up when they start", options);
        return (self, nodes);
    }

    private async Task<List<string>> FindAbsentNodesAsync(IEnumerable<RolloutPeer> present) =>
        [.. (await node.GetKnownNodesAsync()).Except(present.Select(member => member.Name))];

    /// <summary>
    /// Tells the operator which seed nodes are stopped. A node that was stopped cleanly has left the cluster, so it is not reported as an
    /// unreachable member.
    /// </summary>
    private async Task ReportStoppedSeedsAsync(string title, RolloutOptions options)
    {
        if (await node.GetStoppedSeedsAsync(reloader.Current.Services) is { Count: > 0 } stopped)
            options.Progress(FormatList(title, stopped));
    }

    /// <summary>
    /// Returns how long to watch the services after a node has switched. A server keeps its health state across a reload, so a broken
    /// health check becomes visible only after the server's next probe.
    /// </summary>
    private TimeSpan GetWatchDuration(RolloutSettings settings, ConfigResult next)
    {
        var changed = ConfigChanges.Between(reloader.Loaded.Written, next.Written).BackendsOnly;
        return next.Settings!.Services.Backends.Where(backend => changed?.Contains(backend.Name) != false)
            .SelectMany(backend => backend.Servers.Select(backend.CheckOf)).OfType<CheckSettings>()
            .Select(check => check.Inter + check.EffectiveTimeout)
            .Select(wait => wait < MaxCheckWait ? wait : MaxCheckWait)
            .Append(settings.Watch).Max();
    }

    private static IEnumerable<string> EntryPointsOf(ServiceSettings settings) =>
        settings.Vips.SelectMany(vip => vip.Addresses, (_, prefix) => $"address {prefix.Address}")
            .Concat(settings.Frontends.Select(frontend => $"frontend {frontend.Name}"));

    private static string NamesOf(IEnumerable<RolloutPeer> nodes) => string.Join(", ", nodes.Select(member => member.Name));

    private static string FormatList(string title, IEnumerable<string> lines) => string.Join("\n  ", lines.Prepend($"{title}:"));
}
