using HaActors.Config;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Config.Tls;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using static HaActors.Host.Rollout.RolloutText;

namespace HaActors.Host.Rollout;

/// <summary>
/// Builds the bundle for a text, with the right values of its variables and versions of its files, and rolls it out. Errors before the
/// first step throw <see cref="RevisionException"/>.
/// </summary>
internal sealed class TextApplier(Reloader reloader, RolloutAgent agent, RolloutCoordinator coordinator)
{
    private RevisionStore Store => agent.Follower.Store;

    /// <summary>Runs <c>config apply</c>, also for <c>haactors edit</c>.</summary>
    public async Task<CommandResult> ApplyAsync(Func<ConfigText> load, RolloutOptions options)
    {
        var history = await coordinator.GetLatestHistoryAsync();
        var text = load();
        RevisionException.ThrowIfAny(text.Errors);
        var isEdit = options.Published.Count == 0 && EditDraft.Matches(text.FullPath, options.Comment);
        // A script that restarts the nodes with a new secret and then applies may be faster than the automatic rotation.
        var rotated = isEdit ? [] : await agent.Follower.Variables.FindRotatedAsync();
        text = await agent.Follower.Variables.AssignAsync(text, options.Variables, rotated);
        var export = ExportedText.Find(text.Text);
        var origin = export?.OriginOf(reloader.Current.Services.Node.Name, text.FullPath);
        var deployment = new Deployment(export?.Number) { Published = options.Published };
        var changes = await agent.Originals.FindChangesAsync(reloader.Loaded, isEdit ? null : deployment);
        var current = ReadHead()?.ListFiles() ?? [];
        var rejected = changes.Rejected.Keys.ToList();
        if (isEdit)
            changes = LeaveOutChangedFiles(changes, current, options);
        var reader = isEdit ? reloader.CreateReader().WithUndecided() : reloader.CreateReader();
        var built = await agent.WithoutPruningAsync(() => origin is null
            ? BuildBundle(text, reader, KeptFiles.Of(Store, ReadChanged(changes), onlyMissing: true))
            : BuildExportedBundle(text, reader, changes, current));
        var root = ConfigTree.Parse(text, [])!;
        if (isEdit && CopiedIncludes.DescribeCopying(text) is { } copying)
        {
            options.Progress(copying);
            var marks = CopiedIncludes.Mark(text, reloader.Current.Services.Node.Name);
            built = built with { Text = ExportedText.WriteShared(root, text, marks) };
        }

        RevisionException.ThrowIfAny(changes.ListRefusalsFor(built));
        if (rejected.Count > 0 || reloader.OwnCertificates.ListRejected().Any())
        {
            var next = await agent.WithoutPruningAsync(() => ReadSettings(built));
            RefuseRejectedCertificates(built, deployment, next);
            AcceptCertificates(changes, rejected, next ?? reloader.Current.Services);
        }

        var files = new AppliedFiles(Store.Versions, current, deployment, isForced: options.AllowsRemoval);
        var bundle = files.Choose(built, changes);
        // A script that applies the same values again changes nothing, even if a generated comment differs.
        if (origin is null && ReadHead() is { } same && same.HasSameContent(bundle))
            bundle = same;
        foreach (var warning in RepeatedKeys.FindWarnings(text).Concat(ReplacedRules.FindWarnings(text, root)))
            options.Progress($"note: {warning}");
        if (bundle.FileSets.Count > 0)
            options.Progress(FormatList("Files", bundle.ListFiles().Keys));

        // With -if-revision, the operator has seen the latest revision.
        var stale = options.IfRevision is null ? await agent.WithoutPruningAsync(() => FindUndone(text, root, bundle, origin)) : null;
        var result = await coordinator.Steps.OfferAsync(bundle, new RolloutChange(history, options)
        {
            StaleFile = files.Refusal ?? stale,
            Origin = origin,
            ExportedAt = isEdit ? null : export?.Number,
            KeepsText = ReadHead() is { } head && head.HasSameText(bundle),
            Supplied = Store.Versions.FindNewFiles(bundle),
            Taken = files.Taken,
            Published = files.Published,
        });
        // JSON has no progress lines, and the REST API has no warnings.
        if (files.Published.Count > 0 && (result.Ok || result.Changed == true))
        {
            var published = FormatList(options.IsDryRun ? "Would publish" : "Published", files.Published);
            result = result with { Text = $"{published}\n{result.Text}" };
        }

        var ignored = agent.Follower.Variables.Differing.Except(options.Variables).Except(rotated).ToList();
        return result.Ok ? AddWarnings(result, files.Warnings.Append(RevisionStatus.DescribeVariables(ignored))) : result;
    }

    /// <summary>Publishes the variables that all members have changed, if there are any.</summary>
    public async Task<CommandResult> RotateAsync(RolloutOptions options)
    {
        if (!agent.Follower.HasRotation)
            return CommandResult.NoChange;
        var history = await coordinator.GetLatestHistoryAsync();
        var names = await agent.Follower.Variables.FindRotatedAsync();
        return names.Count == 0 ? CommandResult.NoChange : await PublishVariablesAsync(history, options with { Variables = names });
    }

    /// <summary>Applies the cluster's text and files again, with this node's values of <see cref="RolloutOptions.Variables"/>.</summary>
    public async Task<CommandResult> PublishVariablesAsync(RevisionHistory history, RolloutOptions options)
    {
        var current = ReadHead()?.ListFiles()
            ?? throw new RevisionException("there is no cluster revision, so each node reads its own variables when it starts");
        var text = await agent.Follower.Variables.AssignAsync(ConfigLoader.FromText("", coordinator.Export()), options.Variables, []);
        var reader = reloader.CreateReader().WithUndecided();
        var bundle = await agent.WithoutPruningAsync(() => BuildExportedBundle(text, reader, new FileChanges(), current));
        var names = string.Join(", ", options.Variables.Select(name => $"${{{name}}}"));
        var change = new RolloutChange(history, options.ForPublication(names)) { Origin = history.Head.Origin, KeepsText = true };
        var result = await coordinator.Steps.OfferAsync(bundle, change);
        return result.Changed == true ? result with { Text = $"Published {names}. {result.Text}" } : result;
    }

    /// <summary>An edit of the text takes only the certificates that are new in a folder, which a new site may need.</summary>
    private static FileChanges LeaveOutChangedFiles(FileChanges changes, Dictionary<string, byte[]> current, RolloutOptions options)
    {
        foreach (var error in changes.Refusals.Values.Append(changes.ConflictMessage).OfType<string>())
            options.Progress($"note: {error}");
        if (changes.Edited.FindAll(file => current.ContainsKey(file.Path)) is [_, ..] pending)
            options.Progress($"note: this change leaves out {FileChanges.NamesOf(pending)}; run haactors reload to publish it");
        var added = new FileChanges();
        added.Edited.AddRange(changes.Publishable.Where(file => !current.ContainsKey(file.Path)));
        return added;
    }

    /// <summary>A certificate that the active configuration rejects may be right for a site that the text renames.</summary>
    private void AcceptCertificates(FileChanges changes, List<OriginalFile> rejected, NodeConfiguration next)
    {
        var copies = TlsCertificate.ListFileBased(reloader.Current.Services).Select(each => each.Origin).OfType<TlsCertificate>()
            .ToLookup(copy => copy.ChainFile);
        foreach (var file in rejected.Where(file => copies[file.Path].Any(copy => CertificateFiles.HasReplacement(copy, next))))
        {
            changes.Rejected.Remove(file);
            changes.Edited.Add(file);
        }
    }

    private StaleFile? FindUndone(ConfigText text, ConfigObject root, ConfigBundle bundle, string? origin)
    {
        var lost = new LostChanges(text, bundle, reloader.Loaded, Store, ReadSettings);
        return ExportedText.Find(text.Text) is { } export
            ? lost.FindSince(export, origin!)
            : lost.FindEditedRefusal() ?? StaleFile.Find(text, root, reloader.Loaded, Store);
    }

    /// <summary>Returns null if the bundle is not valid on this node.</summary>
    /// <param name="bundle">Null for the node's own file.</param>
    private NodeConfiguration? ReadSettings(ConfigBundle? bundle) => reloader.CreateReader().WithUndecided()
        .ReadDocument(reloader.Loaded.Own!, bundle is null ? null : Store.Unpack("", bundle), revision: 1).Settings?.Services;

    /// <summary>The first revision copies the files, and not the earlier certificates that the node has kept in use.</summary>
    private void RefuseRejectedCertificates(ConfigBundle bundle, Deployment deployment, NodeConfiguration? next)
    {
        var named = bundle.ListFiles();
        RevisionException.ThrowIfAny(
            from rejected in reloader.OwnCertificates.ListRejected(next)
            where named.ContainsKey(rejected.File) && !deployment.Publishes(rejected.File)
            select rejected.Message);
    }

    private static Dictionary<string, byte[]?> ReadChanged(FileChanges changes) =>
        FileChanges.Read(changes.Publishable.Concat(changes.Whole.Where(file => file.State != OriginalState.InSync)));

    private ConfigBundle BuildBundle(ConfigText text, HaConfigReader reader, KeptFiles kept) =>
        BundleBuilder.Build(text, reloader.Loaded, reader, kept);

    /// <summary>Validates the text with this node's changed files, and returns it with the cluster's versions.</summary>
    private ConfigBundle BuildExportedBundle(
        ConfigText text, HaConfigReader reader, FileChanges changes, Dictionary<string, byte[]> current)
    {
        var bundle = BuildBundle(text, reader, KeptFiles.Of(Store, ReadChanged(changes)));

        // A new key may name a file that the cluster has already.
        var reread = bundle.FileSets.Values.SelectMany(set => set)
            .Where(file => current.TryGetValue(file.Path, out var content) && !content.AsSpan().SequenceEqual(file.Content));
        return bundle.WithFiles(reread.DistinctBy(file => file.Path).ToDictionary(file => file.Path, byte[]? (file) => current[file.Path]));
    }

    private ConfigBundle? ReadHead() => Store.Versions.TryRead(Store.History.Head.Bundle);
}
