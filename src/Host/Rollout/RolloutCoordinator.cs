using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using static HaActors.Host.Rollout.RolloutText;

namespace HaActors.Host.Rollout;

/// <summary>
/// The commands that change the configuration of several nodes. Any node can coordinate a change, which continues if the operator
/// disconnects. Errors before the first step throw <see cref="RevisionException"/>.
/// </summary>
internal sealed class RolloutCoordinator(
    Reloader reloader, RolloutAgent agent, IRolloutNetwork network, IRolloutNode node, TimeProvider time)
{
    /// <summary>For <see cref="ResolveAsync"/>: this node's latest revision.</summary>
    public const string Current = "current";

    public FilePublisher Files => field ??= new(reloader, agent, this, network, time);

    public ClusterCopies Copies => field ??= new(reloader, agent, this);

    public TextApplier Texts => field ??= new(reloader, agent, this);

    public RolloutSteps Steps => field ??= new(reloader, agent, network, node, time);

    public MemberWait MemberWait => new(network, time);

    private RevisionStore Store => agent.Follower.Store;

    public IReadOnlyList<RevisionRow> GetHistory() => RevisionRow.List(Store.History, agent.Follower.Running);

    /// <summary>Without <c>config apply</c>, an administrator of pbm is not root, and may not read the secrets in the file.</summary>
    public string Export()
    {
        var loaded = reloader.Loaded;
        var needsStore = reloader.Current.Admin.Apply is not null || !Secrets.Hide(loaded.Written).SequenceEqual(loaded.Written);
        return ExportedText.Write(loaded, needsStore ? Store : null);
    }

    /// <param name="load">Called only if this node accepts <c>config apply</c>.</param>
    public Task<CommandResult> ApplyAsync(Func<ConfigText> load, RolloutOptions options) =>
        Files.BetweenPublicationsAsync(() => Texts.ApplyAsync(load, options));

    /// <summary>Gives the cluster this node's values of <see cref="RolloutOptions.Variables"/>.</summary>
    public Task<CommandResult> PublishVariablesAsync(RolloutOptions options) =>
        Files.BetweenPublicationsAsync(async () => await Texts.PublishVariablesAsync(await GetLatestHistoryAsync(), options));

    /// <summary>Applies a bundle that differs from the head of a history only in its files.</summary>
    /// <param name="names">Lists the changed files.</param>
    /// <param name="areOriginals">True if they were read from their own paths on this machine.</param>
    /// <param name="changed">Those of them that were found changed, rather than named by the operator.</param>
    public async Task<CommandResult> ApplyFilesAsync(
        RevisionHistory history, ConfigBundle bundle, string names, bool areOriginals, RolloutOptions options,
        params IReadOnlyList<OriginalFile> changed)
    {
        await RefuseNewFileErrorsAsync(bundle);
        var result = await Steps.OfferAsync(bundle, new RolloutChange(history, options.ForPublication(names))
        {
            Origin = history.Head.Origin,
            KeepsText = true,
            Supplied = areOriginals ? Store.Versions.FindNewFiles(bundle) : [],
            Taken = changed,
        });
        return result.Changed == true ? result with { Text = $"Published {names}. {result.Text}" } : result;
    }

    // The nodes accept the undecided settings of a revision, so only the node that makes it can refuse a new one.
    private async Task RefuseNewFileErrorsAsync(ConfigBundle bundle)
    {
        var running = reloader.Loaded;
        if (running.Own is not { } own)
            return;
        var reader = reloader.CreateReader().WithUndecided();
        var read = await agent.WithoutPruningAsync(() => reader.ReadDocument(own, Store.Unpack("", bundle), revision: 1));
        RevisionException.ThrowIfAny(read.Undecided.Where(setting => !running.HasUndecided(setting)));
    }

    /// <summary>Applies the configuration of an earlier revision as a new revision.</summary>
    /// <param name="number">Null to undo the last change; 0 for the nodes' own files.</param>
    public Task<CommandResult> RollBackAsync(int? number, RolloutOptions options, RollbackFiles files = RollbackFiles.Default) =>
        Files.BetweenPublicationsAsync(
            async () => await new Rollbacks(agent, Steps, network, await GetLatestHistoryAsync(), options).RunAsync(number, files));

    /// <summary>Ends a conflict with a revision that descends from all forks and has the configuration of one side.</summary>
    /// <param name="keep">The id of that side's latest revision, or <see cref="Current"/>.</param>
    public async Task<CommandResult> ResolveAsync(string keep, RolloutOptions options)
    {
        var comparison = await agent.CatchUpAsync();
        var history = Store.History;
        if (history.Forks.IsEmpty && !comparison.FindRivals(history).Any())
            return CommandResult.NoChange with { Text = $"There is no conflict. {Unchanged}" };

        var sides = history.Forks.Select(fork => fork.Head).Prepend(history.Head).Where(side => side.Number > 0).ToList();
        var kept = (keep == Current ? history.Head : sides.Find(side => side.Id == keep))
            ?? throw new RevisionException($"-keep {keep}: must be {string.Join(", ", sides.Select(side => side.Id))} or {Current}");
        var discarded = string.Join(", ", sides.Where(side => side != kept).Select(side => side.Id).DefaultIfEmpty("own files"));
        var comment = $"kept {(kept.Number > 0 ? kept.Id : "own files")}, discarded {discarded}";
        return await Steps.RollOutAsync(new RolloutChange(history, options with { Comment = comment })
        {
            Bundle = kept.Bundle,
            Resolves = [Revision.OwnFiles.Id, .. history.Lineage, .. history.Forks.SelectMany(fork => fork.Lineage)],
        });
    }

    /// <summary>Asks nodes to validate their own configuration files. If all files are valid, the nodes reload them.</summary>
    /// <param name="target">A node's name, "all", or empty for this node.</param>
    public async Task<CommandResult> ReloadAsync(string target, RolloutOptions options)
    {
        target = target.Length > 0 ? target : reloader.Current.Services.Node.Name;
        var nodes = network.Members.Where(member => target == "all" || member.Name == target).ToList();
        if (nodes.Count == 0)
            throw new RevisionException($"-node {target}: matches no reachable member of the cluster; see node show");
        var roster = target == "all" ? await node.GetRosterAsync(reloader.Current.Services) : new ClusterRoster([], [], []);
        var absent = roster.Expected.Except(nodes).Select(each => each.Name).ToList();
        ReportNodes("These nodes are stopped and will read their configuration files when they start", roster.Stopped, options);
        var run = new RolloutRun(network, nodes, options.Progress, time);
        try
        {
            var differs = await run.ValidateAsync(new RolloutRequest.Reload(IsDryRun: true) { AllowsRemoval = options.AllowsRemoval });
            var outcome = $"The files are valid. {Unchanged}";
            if (!options.IsDryRun)
            {
                await run.ReloadAsync(options.AllowsRemoval);
                outcome = $"Reloaded {NamesOf(nodes)}.";
                if (differs)
                    node.RecordEvent($"reloaded {NamesOf(nodes)}, by {options.Issuer}");
            }

            return absent.Count > 0
                ? new CommandResult(false, $"{outcome} Not reachable: {string.Join(", ", absent)}.") { Unreached = [.. absent] }
                : new CommandResult(true, outcome) { Changed = differs && !options.IsDryRun, Differs = differs };
        }
        catch (RevisionException e)
        {
            return new CommandResult(false, $"{e.Message}\n{(run.HasActivated ? "The remaining nodes were not reloaded." : Unchanged)}");
        }
    }

    /// <summary>Catches up with the members, and throws if their revisions are in conflict.</summary>
    public async Task<RevisionHistory> GetLatestHistoryAsync()
    {
        var comparison = await agent.CatchUpAsync();
        var history = Store.History;
        // A peer that is ahead is not in conflict: this node has yet to leave a rollout or to download the revision.
        if (comparison.FindRivals(comparison.Follow(history)).Select(rival => rival.Node).ToList() is [_, ..] rivals)
            throw new RevisionException($"this node's revision conflicts with that of {NamesOf(rivals)}; run config resolve first");
        return history;
    }
}
