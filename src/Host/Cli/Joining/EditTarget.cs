using System.Text;
using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Net.Native;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli.Joining;

/// <summary>The guards of <c>config apply</c> that the operator has lifted.</summary>
internal sealed record EditConsent(bool AllowsRemoval, bool AllowsMinority);

/// <summary>The configuration that <c>haactors edit</c> changes.</summary>
/// <param name="Folder">Holds the draft. Null for a new private folder.</param>
internal abstract record EditTarget(string Text, string? Folder)
{
    /// <summary>Selects the cluster's revision or, for a single node that has none, its own file.</summary>
    public static async Task<EditTarget> OpenAsync(LocalNode node, string file, EditConsent consent, TextWriter output)
    {
        var isAlone = (await node.ListNodeStatesAsync()).Length <= 1;
        var history = await node.RunAsync(TextWriter.Null, "config", "history");
        if (history.Kind != AnswerKind.Output && !isAlone)
            throw new RevisionException($"edit changes all nodes through config apply. {history.Text}");

        var exported = history.Kind == AnswerKind.Output ? await node.QueryAsync("config", "export") + "\n" : "";
        if (!isAlone || ExportedText.Find(exported)?.Number > 0)
            return new ClusterRevision(node, exported, consent, output);
        RequireOwner(node, "a node without a cluster revision keeps its configuration in its own file");
        var shared = ConfigLoader.Load(file).Paths.FirstOrDefault(path => Path.GetFileName(path) == "cluster.conf", file);
        return new OwnFile(node, Path.GetFullPath(shared), output);
    }

    /// <summary>Selects the node's own file, which holds its local keys.</summary>
    public static async Task<EditTarget> OpenLocalAsync(LocalNode node, string file, TextWriter output)
    {
        // Fail before the operator has typed anything if no node runs.
        await node.QueryAsync("config", "show");
        RequireOwner(node, $"--local changes {file}");
        return new OwnFile(node, Path.GetFullPath(file), output) { AllowsRestart = true };
    }

    /// <summary>The draft before the operator changes it.</summary>
    public virtual byte[] Content => Encoding.UTF8.GetBytes(Text);

    /// <summary>Validates a draft and prints its differences. Changes nothing.</summary>
    public abstract Task<Answer> PreviewAsync(string draft);

    public abstract Task<Answer> ApplyAsync(string draft);

    /// <summary>False if <see cref="ApplyAsync"/> prints the differences itself.</summary>
    public virtual bool NeedsPreview => true;

    protected static string YesOrNo(bool value) => value ? "yes" : "no";

    /// <summary>A dry run succeeds with a warning if the change is valid, but would be refused.</summary>
    protected static Answer FailOnWarning(Answer preview) =>
        preview is { Kind: AnswerKind.Output, Warning: { } warning } ? new Answer(warning, Final: true, AnswerKind.Failed) : preview;

    private static void RequireOwner(LocalNode node, string reason)
    {
        if (!node.SharesAccount && !Environment.IsPrivilegedProcess)
            throw new RevisionException($"{reason}, which only root or the node's account may edit; run this command as root");
    }

    private sealed record ClusterRevision(LocalNode Node, string Text, EditConsent Consent, TextWriter Output)
        : EditTarget(Text, Node.DraftFolder)
    {
        public override bool NeedsPreview => false;

        public override Task<Answer> PreviewAsync(string draft) => RunAsync(draft, isPreview: true);

        public override Task<Answer> ApplyAsync(string draft) => RunAsync(draft, isPreview: false);

        private async Task<Answer> RunAsync(string draft, bool isPreview)
        {
            string[] switches = ["-dry-run", YesOrNo(isPreview), "-allow-minority", YesOrNo(Consent.AllowsMinority)];
            var edited = await File.ReadAllTextAsync(draft);
            if (edited == Text)
                return await Node.RunAsync(Output, ["config", "publish", .. switches]);
            var exported = ExportedText.Find(Text)!;
            if (ExportedText.Find(edited) is null)
                AtomicFile.WritePrivate(draft, Encoding.UTF8.GetBytes(exported.Header + edited));

            // Revisions that have changed only files do not outdate the draft.
            var current = await Node.QueryAsync("config", "export") + "\n";
            var latest = ExportedText.Find(current)!;
            if (latest != exported && current[latest.Header.Length..] != Text[exported.Header.Length..])
                throw new RevisionException($"cluster revision {latest.Number} was applied while you edited; run haactors edit again");
            string[] guards = ["-if-revision", $"{latest.Number}", "-allow-removal", YesOrNo(Consent.AllowsRemoval)];
            var result = await Node.RunWithDraftAsync(
                Output, draft, ["config", "apply", "-file", draft, "-comment", EditDraft.Comment, .. guards, .. switches]);
            return isPreview ? FailOnWarning(result) : result;
        }
    }

    private sealed record OwnFile(LocalNode Node, string Name, TextWriter Output)
        : EditTarget(File.ReadAllText(Name), Node.DraftFolder)
    {
        public bool AllowsRestart { get; init; }

        public override Task<Answer> PreviewAsync(string draft) => RunAsync(draft, "-dry-run", "yes");

        public override async Task<Answer> ApplyAsync(string draft)
        {
            if (await File.ReadAllTextAsync(draft) == Text)
                return await RunAsync(draft);

            using var interrupts = EditCommand.IgnoreInterrupts();
            using var staged = new StagedFile(Name, await File.ReadAllBytesAsync(draft));
            var result = await RunAsync(draft);
            try
            {
                if (result.Kind == AnswerKind.Output)
                    staged.Commit();
                return result;
            }
            finally
            {
                // Leave the node with what is on disk: the draft may be active in part, or another reload may have replaced it. The edit
                // may also have moved the socket.
                if (File.Exists(Node.SocketPath))
                    await Node.RunAsync(TextWriter.Null, "config", "reload", "-draft", Name, "-replaces", Name);
            }
        }

        private async Task<Answer> RunAsync(string draft, params string[] switches)
        {
            if (await File.ReadAllTextAsync(Name) != Text)
                throw new RevisionException($"{Name} was changed while you edited; run haactors edit again");
            string[] reload = ["config", "reload", "-draft", draft, "-replaces", Name, "-allow-restart", YesOrNo(AllowsRestart)];
            return await Node.RunWithDraftAsync(Output, draft, [.. reload, .. switches]);
        }
    }
}
