using System.Buffers.Text;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>The <c>config</c> commands that change the configuration or show its history.</summary>
internal static class ConfigPalette
{
    /// <summary>The value of <c>config fetch -into</c> that sends the file to the client, as lines of base64.</summary>
    public const string IntoResponse = "-";

    private const int MaxAwaitedNodes = 64;
    private const int MaxBytesPerLine = 1 << 20;

    private static readonly Argument File =
        WithShortSwitch("file", "The configuration, as a file on this node, or - for standard input.") with { IsPositional = true };
    private static readonly Argument Content = Optional("content", "The configuration as text without includes, instead of a file.");
    private static readonly Argument Publish =
        Optional("publish", "Take this file or folder whole from this node. Can be repeated.") with { IsRepeatable = true };
    private static readonly Argument DryRun = Optional("dry-run", "yes: only validate and show the differences.", "no", "yes");
    private static readonly Argument Watch = Optional("watch", "no: keep the change even if a service goes down.", "yes", "no");
    private static readonly Argument IfRevision = Optional("if-revision", "Fail unless the cluster has this revision.");
    private static readonly Argument AllowRemoval =
        Optional("allow-removal", "yes: remove services, empty a list, or undo an edit from another node, without asking.", "no", "yes");
    private static readonly Argument AllowEmptying =
        Optional(AllowRemoval.Name, "yes: also empty a list or map of ten or more entries.", "no", "yes");
    private static readonly Argument Variable =
        Optional("variable", "Take this environment variable from this node. Can be repeated.") with { IsRepeatable = true };
    private static readonly Argument AllowMinority =
        Optional("allow-minority", "yes: continue without a majority of the nodes, at the risk of a conflict.", "no", "yes");
    private static readonly Argument WaitForNodes =
        Optional("wait-for-nodes", "First wait until this many nodes are members, and fail after two minutes.");
    private static readonly Argument NamedFile =
        WithShortSwitch("file", "A file or folder that the configuration names.") with { IsPositional = true };
    private static readonly Argument Into = Optional("into", "Write it to this path on the node instead; - prints it in base64.");
    private static readonly Argument Files =
        Optional("files", "yes: restore all files of that revision, even if they admit someone again.", "no", "yes");
    private static readonly Argument KeepFiles =
        Optional("keep-files", "yes: restore only the text, and keep the current version of every file.", "no", "yes");
    private static readonly Argument RestoreVariables =
        Optional("variables", "yes: also give the environment variables their earlier values.", "no", "yes");
    private static readonly Argument Base = ForEdit("base", "The digest of the version from which the draft began.");
    private static readonly Argument Draft = ForEdit("draft", "A file to read in place of another.");
    private static readonly Argument DraftContent = ForEdit("draft-content", "The draft in base64, if the node may not read its file.");
    private static readonly Argument Replaces = ForEdit("replaces", "The full path of that other file.");
    private static readonly Argument AllowRestart =
        ForEdit("allow-restart", "yes: accept a draft that needs a restart, without activating it.", "no", "yes");

    public static readonly PbmCommand[] Commands =
    [
        new("config", "reload", PbmLevel.Admin, "Reloads the configuration file and the files that it names. An error changes nothing.",
            [
                WithShortSwitch("node", "Another node, or all: validate on all nodes, then reload each."),
                DryRun,
                AllowEmptying,
                AllowMinority,
                Draft,
                DraftContent,
                Replaces,
                AllowRestart,
            ],
            ReloadAsync)
        {
            ReplacesSettings = true,
        },
        new("config", "publish", PbmLevel.Admin,
            "Sends this node's changed files to all nodes, as a reload does. With FILE, replaces the cluster's version whatever it is.",
            [NamedFile, Variable, DryRun, AllowEmptying, AllowMinority, Draft, DraftContent, Base],
            PublishAsync),
        new("config", "fetch", PbmLevel.Admin, "Writes the cluster's version of a file, such as a password file, to its path on this node.",
            [NamedFile with { IsRequired = true, IsPositional = false }, Into],
            FetchAsync)
        {
            NeedsAuthentication = true,
        },
        new("config", "diff", PbmLevel.Admin, "Validates a configuration on all nodes, and shows the differences and the address moves.",
            [File, Content, Publish, Variable],
            run => CreateCoordinator(run).ApplyAsync(
                () => LoadConfigText(run),
                ReadOptions(run) with { IsDryRun = true, Published = ReadPublished(run), Variables = ReadVariables(run) }))
        {
            NeedsAuthentication = true,
        },
        new("config", "apply", PbmLevel.Admin, "Applies a configuration to all nodes, and rolls it back if a service goes down.",
            [
                File,
                Content,
                Publish,
                Variable,
                DryRun,
                Watch,
                IfRevision,
                AllowRemoval,
                AllowMinority,
                Optional("comment", "Shown in the history."),
                WaitForNodes,
                DraftContent,
            ],
            ApplyAsync)
        {
            ReplacesSettings = true,
            NeedsAuthentication = true,
        },
        new("config", "rollback", PbmLevel.Admin, "Reverts all nodes to an earlier revision, to undo a change.",
            [
                Optional("to", "The revision; 0 for each node's own file. Default: the one before the last change."),
                Files,
                KeepFiles,
                RestoreVariables,
                DryRun,
                Watch,
                IfRevision,
                AllowMinority,
            ],
            run => CreateCoordinator(run).RollBackAsync(
                RevisionOf(run, "to"),
                ReadChangeOptions(run) with { RestoresVariables = IsYes(run, RestoreVariables.Name) },
                ReadRollbackFiles(run)))
        {
            ReplacesSettings = true,
            NeedsAuthentication = true,
        },
        new("config", "resolve", PbmLevel.Admin, "Ends a conflict between revisions: applies one to all nodes and discards the others.",
            [
                Required("keep", $"The id of the revision from config history, or {RolloutCoordinator.Current} for that of this node."),
                DryRun,
                Watch,
                IfRevision,
                AllowRemoval,
                AllowMinority,
            ],
            run => CreateCoordinator(run).ResolveAsync(
                run["keep"], ReadChangeOptions(run) with { AllowsRemoval = IsYes(run, AllowRemoval.Name) }))
        {
            ReplacesSettings = true,
            NeedsAuthentication = true,
        },
        new("config", "export", PbmLevel.Admin, "Prints the cluster's configuration, with its secrets, as a file for config apply.",
            [],
            run => Task.FromResult(new CommandResult(true, CreateCoordinator(run).Export().TrimEnd('\n')) { Changed = false }))
        {
            NeedsAuthentication = true,
        },
        new("config", "history", PbmLevel.Operator, "Shows the revisions that were applied, oldest first.",
            [Output],
            run => Task.FromResult(Rows.ToResult(CreateCoordinator(run).GetHistory(), FormatOf(run))))
        { RowType = typeof(RevisionRow) },
    ];

    private static Argument ForEdit(string name, string description, params string[] values) =>
        Optional(name, $"For haactors edit. {description}", values) with { IsHidden = true };

    private static async Task<CommandResult> ApplyAsync(Invocation run)
    {
        var options = ReadChangeOptions(run) with
        {
            AllowsRemoval = IsYes(run, AllowRemoval.Name),
            Comment = CommentOf(run),
            Published = ReadPublished(run),
            Variables = ReadVariables(run),
        };
        if (run[WaitForNodes.Name] is { Length: > 0 } nodes)
        {
            if (!Endpoints.TryParseNumber(nodes, 1, MaxAwaitedNodes, out var count))
                throw new RevisionException($"-{WaitForNodes.Name} {nodes}: must be a number from 1 to {MaxAwaitedNodes}");
            await CreateCoordinator(run).MemberWait.RunAsync(count, run.Progress, run.Disconnected);
        }

        return await CreateCoordinator(run).ApplyAsync(() => LoadConfigText(run), options);
    }

    private static Task<CommandResult> ReloadAsync(Invocation run)
    {
        var options = ReadPublishOptions(run) with { AllowsRemoval = IsYes(run, AllowRemoval.Name) };
        if (run[Draft.Name].Length > 0 || run[Replaces.Name].Length > 0 || IsYes(run, AllowRestart.Name))
            return ReloadDraftAsync(run);
        if (run["node"].Length > 0 && options.AllowsMinority)
            throw new RevisionException("-allow-minority: cannot be combined with -node; reload on the node that has the changed file");
        if (run["node"].Length > 0 || options.IsDryRun)
            return CreateCoordinator(run).ReloadAsync(run["node"], options);
        return run.Node.Rollouts?.Files.ReloadAsync(ReloadOwnFileAsync, options) ?? ReloadOwnFileAsync();

        Task<CommandResult> ReloadOwnFileAsync() =>
            run.Console.ReloadAsync(reloader => reloader.ReloadAsync(consent: new FileConsent(options.AllowsRemoval)));
    }

    private static Task<CommandResult> ReloadDraftAsync(Invocation run)
    {
        // A draft can run programs as root, even where config apply is off.
        if (!run.Node.Origin.IsOwner)
            throw new RevisionException("-draft: requires root or the node's account, using ha.admin.pbm.socket");
        var draft = new ConfigDraft(run[Draft.Name], run[Replaces.Name]) { Content = ReadDraftContent(run, ConfigLoader.MaxLength) };
        if (!Path.IsPathRooted(draft.File) || !Path.IsPathRooted(draft.Replaces) || run["node"].Length > 0)
            throw new RevisionException("-draft and -replaces: must both be full paths, and cannot be combined with -node");
        return run.Console.ReloadAsync(reloader => new DraftReload(reloader, draft, run.Progress)
        {
            IsDryRun = IsYes(run, DryRun.Name),
            AllowsRestart = IsYes(run, AllowRestart.Name),
            CountClosures = next => MailboxConsole.CountClosuresAsync(run.Console.Ask<MailboxMessages.SessionCount>, next),
        }.RunAsync());
    }

    private static Task<CommandResult> PublishAsync(Invocation run)
    {
        var coordinator = CreateCoordinator(run);
        var options = ReadPublishOptions(run) with { AllowsRemoval = IsYes(run, AllowRemoval.Name), Variables = ReadVariables(run) };
        var hasFile = run[NamedFile.Name].Length > 0 || run[Draft.Name].Length > 0;
        if (!hasFile && options.Variables.Count == 0)
            return coordinator.Files.PublishAsync(options);
        // As for a rollback, an old file can bring deleted users back.
        if (!run.Node.Origin.IsAuthenticated)
        {
            throw new RevisionException(
                $"{(hasFile ? "-file" : "-variable")}: requires root or a member of ha.admin.pbm.group, using ha.admin.pbm.socket");
        }

        if (options.Variables.Count > 0)
        {
            return hasFile
                ? throw new RevisionException("-variable: cannot be combined with a file")
                : coordinator.PublishVariablesAsync(options);
        }

        if (run[Draft.Name].Length == 0)
            return coordinator.Copies.ReplaceAsync(PathOf(run, NamedFile), options);
        var content = ReadDraftContent(run, ConfigBundle.MaxFileBytes);
        return coordinator.Copies.ReplaceWithDraftAsync(PathOf(run, NamedFile), PathOf(run, Draft), run[Base.Name], options, content);
    }

    private static async Task<CommandResult> FetchAsync(Invocation run)
    {
        var (copies, path) = (CreateCoordinator(run).Copies, PathOf(run, NamedFile));
        if (run[Into.Name].Length == 0)
            return await copies.FetchAsync(path, run.Progress);
        if (run[Into.Name] != IntoResponse)
            return await copies.FetchIntoAsync(path, PathOf(run, Into), run.Progress);
        foreach (var chunk in (await copies.ReadAsync(path)).Chunk(MaxBytesPerLine))
            run.Progress(Convert.ToBase64String(chunk));
        return new CommandResult(true, "") { Changed = false };
    }

    /// <summary>Returns null if the node has to read the draft's file. White space stands for an empty draft.</summary>
    private static byte[]? ReadDraftContent(Invocation run, int maxBytes)
    {
        var text = run[DraftContent.Name];
        if (text.Length == 0)
            return null;
        return Base64.IsValid(text, out var length) && length <= maxBytes
            ? Convert.FromBase64String(text)
            : throw new RevisionException($"the draft must have at most {maxBytes >> 20} MB, and be sent in base64");
    }

    private static string[] ReadPublished(Invocation run) => [.. run.Repeated[Publish.Name].Select(path => PathOf(run, Publish, path))];

    private static string[] ReadVariables(Invocation run) => [.. run.Repeated[Variable.Name]];

    private static string PathOf(Invocation run, Argument file) => PathOf(run, file, run[file.Name]);

    private static string PathOf(Invocation run, Argument file, string value) => value.Length > 0
        ? Path.GetFullPath(Path.Combine(run.Node.Origin.WorkingDirectory, value))
        : throw new RevisionException($"-{file.Name}: must be given");

    private static RolloutCoordinator CreateCoordinator(Invocation run) =>
        run.Node.Rollouts ?? throw new RevisionException("this node is not in service yet");

    private static RolloutOptions ReadOptions(Invocation run) => new(run.Node.Origin.Issuer, run.Progress);

    private static RolloutOptions ReadPublishOptions(Invocation run) =>
        ReadOptions(run) with { IsDryRun = IsYes(run, DryRun.Name), AllowsMinority = IsYes(run, AllowMinority.Name) };

    private static RolloutOptions ReadChangeOptions(Invocation run) => ReadPublishOptions(run) with
    {
        IsInteractive = run.Node.Origin.IsInteractive,
        Watches = IsYes(run, Watch.Name),
        IfRevision = RevisionOf(run, IfRevision.Name),
    };

    private static RollbackFiles ReadRollbackFiles(Invocation run) => (IsYes(run, Files.Name), IsYes(run, KeepFiles.Name)) switch
    {
        (true, true) => throw new RevisionException("-keep-files: cannot be combined with -files"),
        (true, false) => RollbackFiles.Restore,
        (false, true) => RollbackFiles.Keep,
        _ => RollbackFiles.Default,
    };

    private static ConfigText LoadConfigText(Invocation run) => (run[File.Name], run[Content.Name]) switch
    {
        ({ Length: > 0 } file, "") => LoadFile(run, Path.Combine(run.Node.Origin.WorkingDirectory, file)),
        ("", { Length: > 0 } content) => ConfigLoader.FromText(Content.Name, content),
        _ => throw new RevisionException("give either a file or -content"),
    };

    private static ConfigText LoadFile(Invocation run, string file)
    {
        var content = run.Values.ContainsKey(DraftContent.Name) ? ReadDraftContent(run, ConfigLoader.MaxLength) : null;
        var text = ConfigLoader.Load(file, content is null ? null : new ConfigDraft(file, Path.GetFullPath(file)) { Content = content });
        RevisionException.ThrowIfAny(text.Undecided);
        return text;
    }

    private static bool IsYes(Invocation run, string argument) => run[argument] is "yes" or "no"
        ? run[argument] == "yes"
        : throw new RevisionException($"-{argument} {run[argument]}: must be yes or no");

    private static int? RevisionOf(Invocation run, string argument) => run[argument].Length == 0 ? null
        : Endpoints.TryParseNumber(run[argument], 0, int.MaxValue, out var number) ? number
        : throw new RevisionException($"-{argument} {run[argument]}: must be the number of a revision");

    private static string CommentOf(Invocation run) => run["comment"] is { Length: <= RolloutOptions.MaxCommentLength } comment
        ? comment
        : throw new RevisionException($"-comment: must have at most {RolloutOptions.MaxCommentLength} characters");

    private static RowFormat FormatOf(Invocation run) => run.Output switch
    {
        "table" => RowFormat.Table,
        "json" => RowFormat.Json,
        _ => throw new RevisionException($"-o {run.Output}: must be table, wide or json"),
    };
}
