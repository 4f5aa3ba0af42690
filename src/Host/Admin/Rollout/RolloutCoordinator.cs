using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;
using HaActors.Net.Model.Checks;
using HaActors.PbmProtocol;

namespace HaActors.Host.Admin.Rollout;

/// <summary>
/// Changes the configuration of several nodes. Any node can coordinate a change. The coordinator first reserves all nodes, which locks out
/// a second coordinator. A change continues if the operator disconnects. Errors before the first step throw
/// <see cref="RevisionException"/>.
/// </summary>
internal sealed class RolloutCoordinator(
    Reloader reloader, RolloutAgent agent, IRolloutNetwork network, IRolloutNode node, TimeProvider time)
{
    /// <summary>For <see cref="ResolveAsync"/>: this node's latest revision.</summary>
    public const string Current = "current";

    private const string Unchanged = "Nothing was changed.";

    private const int MaxListed = 10;

    private static readonly TimeSpan MaxCheckWait = TimeSpan.FromMinutes(1);

    public FilePublisher Files => field ??= new(reloader, agent, this, network, time);

    public ClusterCopies Copies => field ??= new(reloader, agent, this);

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
        Files.BetweenPublicationsAsync(() => ApplyOnceAsync(load, options));

    /// <summary>Applies a bundle that differs from the head of a history only in its files.</summary>
    /// <param name="names">Lists the changed files.</param>
    /// <param name="areOriginals">True if they were read from their own paths on this machine.</param>
    /// <param name="changed">Those of them that were found changed, rather than named by the operator.</param>
    public async Task<CommandResult> ApplyFilesAsync(
        RevisionHistory history, ConfigBundle bundle, string names, bool areOriginals, RolloutOptions options,
        params IReadOnlyList<OriginalFile> changed)
    {
        // There is no watch, as for a reload of a single node. An unrelated failure of a server must not bring a deleted user back.
        options = options with
        {
            Watches = false,
            IsPublication = true,
            Comment = names[..Math.Min(names.Length, RolloutOptions.MaxCommentLength)],
        };
        var result = await OfferAsync(bundle, new Change(history, "", options)
        {
            Origin = history.Head.Origin,
            KeepsText = true,
            Supplied = areOriginals ? WithOwnDigests(FindNewFiles(bundle), changed) : [],
            Taken = changed,
            UndoneFiles = options.Issuer == Revision.RenewalIssuer ? null : DescribeUndone(changed),
        });
        return result.Changed == true ? result with { Text = $"Published {names}. {result.Text}" } : result;
    }

    /// <summary>Applies the configuration of an earlier revision as a new revision.</summary>
    /// <param name="number">Null for the previous revision; 0 for the nodes' own files.</param>
    public Task<CommandResult> RollBackAsync(int? number, RolloutOptions options, RollbackFiles files = RollbackFiles.Default) =>
        Files.BetweenPublicationsAsync(() => RollBackOnceAsync(number, files, options));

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
        return await RollOutAsync(new Change(history, kept.Bundle, options with { Comment = comment })
        {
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
        Report("These nodes are stopped and will read their configuration files when they start", roster.Stopped, options);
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

    private async Task<CommandResult> ApplyOnceAsync(Func<ConfigText> load, RolloutOptions options)
    {
        var history = await GetLatestHistoryAsync();
        var text = load();
        var export = ExportedText.Find(text.Text);
        if (export is not null)
            text = TextVariables.Choose(text, export, Store, options.Progress);
        var origin = export?.OriginOf(reloader.Current.Services.Node.Name, text.FullPath);
        var isEdit = options.Published.Count == 0 && EditDraft.Matches(text.FullPath, options.Comment);
        var deployment = new Deployment(export?.Number) { Published = options.Published };
        var changes = await agent.Originals.FindChangesAsync(reloader.Loaded, isEdit ? null : deployment);
        var current = ReadHead()?.ListFiles() ?? [];
        if (isEdit)
            changes = LeaveOutChangedFiles(changes, current, options);
        var reader = isEdit ? reloader.CreateReader().WithUndecided() : reloader.CreateReader();
        var built = await agent.WithoutPruningAsync(
            () => origin is null ? BuildBundle(text, reader) : BuildExportedBundle(text, reader, changes, current));
        var root = ConfigTree.Parse(text, [])!;
        if (isEdit && CopiedIncludes.DescribeCopying(text) is { } copying)
        {
            options.Progress(copying);
            var marks = CopiedIncludes.Mark(text, reloader.Current.Services.Node.Name);
            built = built with { Text = ExportedText.WriteShared(root, text, marks) };
        }

        // Any other text has just been validated with this node's own files.
        if (origin is not null)
            RevisionException.ThrowIfAny(changes.ListRefusalsFor(built));
        var files = new AppliedFiles(Store.Versions, current, deployment, isForced: options.AllowsRemoval);
        var bundle = files.Choose(built, changes);
        // A script that applies the same values again changes nothing, even if a generated comment differs.
        if (origin is null && ReadHead() is { } same && same.HasSameContent(bundle))
            bundle = same;
        foreach (var warning in RepeatedKeys.FindWarnings(text).Concat(ReplacedRules.FindWarnings(text, root)))
            options.Progress($"note: {warning}");
        if (bundle.FileSets.Count > 0)
            options.Progress(FormatList("Files", bundle.FileSets.Values.SelectMany(set => set, (_, file) => file.Path).Distinct()));

        // With -if-revision, the operator has seen the latest revision.
        var stale = options.IfRevision is null ? StaleFile.Find(text, root, origin, reloader.Loaded, Store) : null;
        var result = await OfferAsync(bundle, new Change(history, "", options)
        {
            StaleFile = files.Refusal ?? stale,
            Origin = origin,
            KeepsText = ReadHead() is { } head && head.HasSameText(bundle),
            Supplied = WithOwnDigests(origin is null ? built.ListDigests() : FindNewFiles(bundle), files.Taken),
            Taken = files.Taken,
            UndoneFiles = DescribeUndone(files.Taken),
            Published = files.Published,
        });
        // JSON has no progress lines, and the REST API has no warnings.
        if (files.Published.Count > 0 && (result.Ok || result.Changed == true))
        {
            var published = FormatList(options.IsDryRun ? "Would publish" : "Published", files.Published);
            result = result with { Text = $"{published}\n{result.Text}" };
        }

        return result.Ok ? AddWarnings(result, files.Warning) : result;
    }

    private async Task<CommandResult> RollBackOnceAsync(int? number, RollbackFiles files, RolloutOptions options)
    {
        var history = await GetLatestHistoryAsync();
        var target = (number is { } given ? history.Find(given) : history.Previous)
            ?? throw new RevisionException(
                $"there is no {(number is null ? "previous revision" : $"revision {number}")}; see config history");
        if (number is null && target.Bundle == history.Head.Bundle)
        {
            throw new RevisionException(
                $"the previous revision, {target.Number}, has the current configuration; see config history and choose one with -to");
        }

        var plan = RollbackPlan.Create(Store, history, target, files);
        options.Progress(target.Bundle.Length == 0
            ? "Restoring each node's own file, and its own versions of the files that it names"
            : $"Restoring cluster revision {target.Number}");
        if (plan.Restored.Count > 0)
            options.Progress(FormatList("These files return to their earlier content", plan.Restored));
        if (plan.Kept.Count > 0)
            options.Progress(FormatList("These files were published since and are kept; --files restores them too", plan.Kept));
        if (plan.DeletedUsers.Count > 0)
        {
            var advice = $"config rollback --to {target.Number} --files restores them";
            options.Progress(FormatList($"These users were deleted since and stay deleted; {advice}", plan.DeletedUsers));
        }

        var comment = $"{Revision.RollbackComment}{target.Number}";
        var change = new Change(history, target.Bundle, options with { AllowsRemoval = true, Comment = comment }) { IsRollback = true };
        return await (plan.Bundle is null ? RollOutAsync(change) : OfferAsync(plan.Bundle, change));
    }

    /// <summary>An edit of the text takes only the certificates that are new in a folder, which a new site may need.</summary>
    private static FileChanges LeaveOutChangedFiles(FileChanges changes, Dictionary<string, byte[]> current, RolloutOptions options)
    {
        foreach (var error in changes.Errors)
            options.Progress($"note: {error}");
        if (changes.Edited.FindAll(file => current.ContainsKey(file.Path)) is [_, ..] pending)
            options.Progress($"note: this change leaves out {FileChanges.NamesOf(pending)}; run haactors reload to publish it");
        var added = new FileChanges();
        added.Edited.AddRange(changes.Publishable.Where(file => !current.ContainsKey(file.Path)));
        return added;
    }

    /// <summary>What the cluster has received of a merged file is not what this machine has.</summary>
    private static Dictionary<string, string> WithOwnDigests(Dictionary<string, string> digests, IEnumerable<OriginalFile> files)
    {
        foreach (var file in files.Where(file => file.Merged is not null))
            digests[file.Path] = file.Digest;
        return digests;
    }

    private static CommandResult AddWarnings(CommandResult result, params string?[] warnings) =>
        warnings.Prepend(result.Warning).OfType<string>().ToList() is [_, ..] lines
            ? result with { Warning = string.Join('\n', lines) }
            : result;

    private string? DescribeUndone(IEnumerable<OriginalFile> files) =>
        FileChanges.DescribeUndone(files, ReadHead()?.ListFiles() ?? [], Store.Versions);

    private ConfigBundle BuildBundle(ConfigText text, HaConfigReader reader, KeptFiles? kept = null) =>
        BundleBuilder.Build(text, reloader.Loaded, reader, kept ?? KeptFiles.None);

    /// <summary>Validates the text with this node's changed files, and returns it with the cluster's versions.</summary>
    private ConfigBundle BuildExportedBundle(
        ConfigText text, HaConfigReader reader, FileChanges changes, Dictionary<string, byte[]> current)
    {
        var whole = changes.Whole.Where(file => file.State != OriginalState.InSync);
        var bundle = BuildBundle(text, reader, KeptFiles.Of(Store, changes.Publishable.Concat(whole)));

        // A new key may name a file that the cluster has already.
        var reread = bundle.FileSets.Values.SelectMany(set => set)
            .Where(file => current.TryGetValue(file.Path, out var content) && !content.AsSpan().SequenceEqual(file.Content));
        return bundle.WithFiles(reread.DistinctBy(file => file.Path).ToDictionary(file => file.Path, byte[]? (file) => current[file.Path]));
    }

    private Dictionary<string, string> FindNewFiles(ConfigBundle bundle) =>
        bundle.ListDigests().Except(ReadHead()?.ListDigests() ?? []).ToDictionary();

    private ConfigBundle? ReadHead() => Store.Versions.TryRead(Store.History.Head.Bundle);

    private async Task<CommandResult> OfferAsync(ConfigBundle bundle, Change change)
    {
        var deployed = change.IsRollback || change.Options.IsPublication ? null : change.Supplied;
        var encoded = RevisionJson.Encode(new FileLogBuilder(Store.Versions, change.Base).AddLogs(bundle, change.IsRollback, deployed));
        var id = ConfigBundle.IdOf(encoded);
        if (!agent.Offers.TryAdd(id, encoded))
        {
            return Files.Renewal.IsCompleted
                ? throw new RevisionException("a rollout of this configuration is in progress; try again when it has ended", Retry.Later)
                : new CommandResult(false, $"this node {FilePublisher.Busy}") { Retry = Retry.AfterPublication };
        }

        try
        {
            var result = await RollOutAsync(change with { Bundle = id });
            if (result.Changed == true)
                await agent.RecordOriginalsAsync(change.Supplied);
            else if (result.Ok && !change.Options.IsDryRun && change.Taken.Count > 0)
                await agent.RecordOriginalsAsync(WithOwnDigests([], change.Taken));
            var undone = change.UndoneFiles is null ? null : $"Warning: the change {change.UndoneFiles}.";
            return result.Ok ? AddWarnings(result, undone, FileChanges.DescribeLeftOut(change.Taken)) : result;
        }
        finally
        {
            agent.Offers.TryRemove(id, out _);
        }
    }

    private async Task<CommandResult> RollOutAsync(Change change)
    {
        var options = change.Options;
        var head = change.Base.Head;
        if (options.IfRevision is { } expected && (expected < change.Base.LastCommanded || expected > head.Number))
            throw new RevisionException($"-if-revision {expected}: the cluster has revision {head.Number}");
        var nodes = network.Members;
        var self = nodes.FirstOrDefault(member => member.Name == reloader.Current.Services.Node.Name)
            ?? throw new RevisionException("this node is not a member of a cluster now; try again, or use another node", Retry.Later);
        var (quorum, minority) = await RequireQuorumAsync(nodes, change);
        var run = new RolloutRun(network, nodes, options.Progress, time);
        using var reserved = run.StartLeaseRenewal();
        CommandResult result;
        try
        {
            result = await RunStepsAsync(run, self, quorum, change);
        }
        catch (Exception e)
        {
            var outcome = run.HasActivated ? $"Rolled back to cluster revision {head.Number}." : Unchanged;
            result = new CommandResult(false, $"{e.Message}\n{outcome}") { Retry = RolloutAgent.RetryAfter(e) };
            result = result with { IsRolledBack = run.HasActivated };
            if (run.Rejection is not null && options.IsInteractive)
                result = WithQuestion(result, "Apply it although every request is rejected?", "-watch", "no", change);
            if (run.HasActivated)
                node.RecordEvent($"a change by {options.Issuer} failed and was rolled back to cluster revision {head.Number}");
        }

        var unconfirmed = await run.EndAsync();
        result = result with { Changes = run.Changes, Removed = run.Removed };
        result = result with { Unreached = [.. quorum.Nodes.Except(nodes).Select(each => each.Name).Union(run.Unconfirmed)] };
        if (result.Ok && minority is not null)
            result = result with { Warning = $"{result.Warning}\nIt cannot be applied now: {minority}".TrimStart() };
        return run.HasActivated && unconfirmed.Count > 0
            ? result with
            {
                Text = $"{result.Text}\n{FormatList("These nodes have not confirmed and keep trying; see status", unconfirmed)}",
            }
            : result;
    }

    private async Task<CommandResult> RunStepsAsync(RolloutRun run, ClusterNode self, ClusterQuorum quorum, Change change)
    {
        var (history, bundle, options) = change;
        var (head, settings) = (history.Head, reloader.Current.Admin.Apply!);
        var differs = await run.ValidateAsync(new RolloutRequest.Prepare(run.Id, self, head, bundle)
        {
            Resolves = change.Resolves,
            IsPublication = options.IsPublication,
        });
        if (!differs && bundle == head.Bundle && change.Resolves is [])
            return CommandResult.NoChange with { Text = $"Cluster revision {head.Number} is identical. {Unchanged}" };

        var (read, errors) = reloader.Validate(agent.Follower.SourceOf(bundle));
        RevisionException.ThrowIfAny(errors);
        foreach (var note in PreviewNotes.List(reloader.Loaded, read))
            options.Progress(note);
        var next = read.Settings!.Services;
        options.Progress(FormatList("Address moves", (await node.PredictMovesAsync(next)).DefaultIfEmpty("none")));
        var vips = new VipChanges(reloader.Current.Services.Vips, next.Vips);
        if (vips.ListRouting().ToList() is { Count: > 0 } routing)
            options.Progress(FormatList("Routes and rules", routing));
        foreach (var warning in vips.ListRoutingWarnings().Concat(quorum.Nodes.Length > 1 ? vips.ListSplits() : []))
            options.Progress($"warning: {warning}");
        if (node.PredictOrphanedCommands(reloader.Current.Services, next).ToList() is { Count: > 0 } orphaned)
            options.Progress(FormatList("These operator commands lose their effect", orphaned));
        var removed = RemovedServices.Between(reloader.Current.Services, next);
        run.Removed = removed.All;
        if (removed.All.Count > 0)
            options.Progress(FormatList("Removed", removed.All));
        var undone = change.StaleFile?.Description;
        if (options.IsDryRun)
            return new(true, $"The configuration is valid. {Unchanged}") { Changed = false, Differs = true, Warning = undone };
        if (FindRefusal(removed, change) is { } refusal)
            return WithQuestion(new CommandResult(false, $"{refusal}\n{Unchanged}"), "Apply it anyway?", "-allow-removal", "yes", change);
        if (!options.AllowsMinority && !quorum.IsReachedBy(run.Saved))
        {
            throw new RevisionException(
                $"A revision must be stored by {quorum.Requirement}. Repair the state folders (see status), or add --allow-minority.");
        }

        var changes = ConfigChanges.Between(reloader.Loaded.Written, read.Written);
        var watch = options.Watches ? GetWatchDuration(settings, read, changes) : (TimeSpan?)null;
        await run.ActivateAsync(watch, toleratesRejection: changes.ChangesAccess && !options.IsInteractive, isUrgent: change.IsRollback);
        var conflicts = watch is null ? [] : await node.FindVipConflictsAsync();
        var result = await CommitAsync(run, self, quorum, change, settings.History);
        var losses = options.AllowsRemoval
            ? DescribeLosses([], null, run.Rejection, conflicts)
            : DescribeLosses(removed.Noted, undone, run.Rejection, conflicts);
        return AddWarnings(result, losses, run.Monitors.Warning);
    }

    /// <summary>Returns why the change needs <c>-allow-removal</c>, or null.</summary>
    private static string? FindRefusal(RemovedServices removed, Change change)
    {
        const string Consent = "If that is intended, add --allow-removal.";
        if (change.Options.AllowsRemoval)
            return null;
        if (change.StaleFile is { } stale && (stale.IsCertain || change.Options.IsInteractive))
            return $"{stale.Description}\n{stale.Advice} To undo the change, add --allow-removal.";
        if (removed.Guarded.Count > 0)
            return $"The change removes addresses or frontends. {Consent}";
        return removed.Noted.Count > 0 && change.Options.IsInteractive ? $"The change removes ports or sites. {Consent}" : null;
    }

    /// <summary>Offers to repeat the command with a switch, unless another revision is applied while the operator decides.</summary>
    private static CommandResult WithQuestion(CommandResult refusal, string question, string name, string value, Change change) =>
        refusal with { Confirmation = new Confirmation(question, [name, value, "-if-revision", $"{change.Base.Head.Number}"]) };

    private static string? DescribeLosses(IReadOnlyList<string> removed, string? undone, string? rejection, IEnumerable<string> conflicts)
    {
        List<string> losses = [.. conflicts];
        if (removed.Count > 0)
            losses.Add($"The change removed {NameList.Format(removed, MaxListed)}.");
        if (undone is not null)
            losses.Add(undone);
        if (rejection is not null)
            losses.Add($"All {rejection} are rejected now.");
        return losses.Count == 0 ? null : $"Warning: {string.Join(' ', losses)} If that is not intended, run config rollback.";
    }

    private async Task<CommandResult> CommitAsync(RolloutRun run, ClusterNode self, ClusterQuorum quorum, Change change, int keep)
    {
        var (history, bundle, options) = change;
        var draft = new Revision(0, time.GetUtcNow().ToUnixTimeMilliseconds(), bundle, self.Name, options.Issuer, options.Comment)
        {
            Origin = change.Origin,
            TextId = change.KeepsText ? history.Head.TextId ?? history.Head.Id : null,
            IsDeployment = change.KeepsText && !options.IsPublication,
        };
        var next = history.Append(draft, change.Resolves is [] ? [] : history.Forks, keep) with { Nodes = quorum.Nodes };
        if (await run.CommitAsync(next, self) is { Count: > 0 } behind)
            options.Progress(FormatList("These nodes have not stored the revision and will catch up", behind));
        var undone = change.UndoneFiles is null ? "" : $"; it {change.UndoneFiles}";
        var published = change.Published.Count == 0 ? "" : $"; it publishes {NameList.Format(change.Published)}";
        var rollback = change.IsRollback ? $"; it is a {options.Comment}" : "";
        node.RecordEvent($"applied cluster revision {next.Head.Number}, by {options.Issuer}{rollback}{undone}{published}");
        var isSafe = options.AllowsMinority ? run.Saved.Count > 0 : quorum.IsReachedBy(run.Saved);
        var text = isSafe
            ? $"Applied cluster revision {next.Head.Number}."
            : $"Cluster revision {next.Head.Number} is active, but may be lost until it is stored by {quorum.Requirement}; see status.";
        return new CommandResult(isSafe, text) { Changed = true, Differs = true };
    }

    /// <returns>For a dry run, also why the change would be refused, or null.</returns>
    private async Task<(ClusterQuorum Quorum, string? Minority)> RequireQuorumAsync(IReadOnlyList<ClusterNode> present, Change change)
    {
        var roster = await node.GetRosterAsync(reloader.Current.Services);
        // The history remembers stopped nodes across a restart of all nodes. The override drops those that nothing else knows of, which
        // node forget cannot name.
        var remembered = change.Options.AllowsMinority
            ? []
            : change.Base.Nodes.ExceptBy(roster.Forgotten, each => each.Endpoint).ExceptBy(roster.Forgotten, each => each.Name);
        var quorum = new ClusterQuorum([.. present, .. roster.Expected, .. roster.Stopped, .. remembered]);
        var missing = quorum.Nodes.Except(present).ToList();
        if (!change.Options.AllowsMinority && !quorum.IsReachedBy(present.Select(member => member.Name)))
        {
            var minority = $"a change needs {quorum.Requirement}; stopped or not reachable: {NamesOf(missing)}. "
                + "Use node forget for nodes that will not return, or add --allow-minority if no change is made on the missing nodes";
            return change.Options.IsDryRun ? (quorum, minority) : throw new RevisionException(minority);
        }

        Report("These nodes are not reachable and will catch up later", missing.Intersect(roster.Expected), change.Options);
        Report("These nodes are stopped and will catch up when they start", missing.Except(roster.Expected), change.Options);
        return (quorum, null);
    }

    private static void Report(string title, IEnumerable<ClusterNode> nodes, RolloutOptions options)
    {
        if (nodes.Select(each => each.Name).ToList() is [_, ..] names)
            options.Progress(FormatList(title, names));
    }

    /// <summary>
    /// Returns how long to watch the services after a node has switched. A server keeps its health state across a reload, so a broken
    /// health check becomes visible only after the server's next probe.
    /// </summary>
    private static TimeSpan GetWatchDuration(RolloutSettings settings, ConfigResult next, ConfigChanges changes)
    {
        var changed = changes.BackendsOnly;
        return next.Settings!.Services.Backends.Where(backend => changed?.Contains(backend.Name) != false)
            .SelectMany(backend => backend.Servers.Select(backend.CheckOf)).OfType<CheckSettings>()
            .Select(check => check.Inter + check.EffectiveTimeout)
            .Select(wait => wait < MaxCheckWait ? wait : MaxCheckWait)
            .Append(settings.Watch).Max();
    }

    private static string NamesOf(IEnumerable<ClusterNode> nodes) => string.Join(", ", nodes.Select(member => member.Name));

    private static string FormatList(string title, IEnumerable<string> lines) => string.Join("\n  ", lines.Prepend($"{title}:"));

    private sealed record Change(RevisionHistory Base, string Bundle, RolloutOptions Options)
    {
        /// <inheritdoc cref="RolloutRequest.Prepare.Resolves"/>
        public string[] Resolves { get; init; } = [];

        /// <summary>Describes what the file would undo because it is out of date, or null.</summary>
        public StaleFile? StaleFile { get; init; }

        /// <summary>See <see cref="FileChanges.DescribeUndone"/>.</summary>
        public string? UndoneFiles { get; init; }

        /// <inheritdoc cref="Revision.Origin"/>
        public string? Origin { get; init; }

        /// <summary>The files of this machine that the change publishes.</summary>
        public IReadOnlyList<OriginalFile> Taken { get; init; } = [];

        /// <inheritdoc cref="AppliedFiles.Published"/>
        public List<string> Published { get; init; } = [];

        public bool IsRollback { get; init; }

        /// <summary>True if only files change.</summary>
        public bool KeepsText { get; init; }

        /// <summary>The digests of the files that were read on this machine, by path.</summary>
        public Dictionary<string, string> Supplied { get; init; } = [];
    }
}
