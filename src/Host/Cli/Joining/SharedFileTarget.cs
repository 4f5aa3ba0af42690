using System.Security.Cryptography;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli.Joining;

/// <summary>For <c>haactors edit FILE</c>: the cluster's version of a file that the configuration names, in whatever encoding.</summary>
internal sealed record SharedFileTarget(LocalNode Node, string Name, byte[] Original, EditConsent Consent, TextWriter Output)
    : EditTarget(Text: "", Node.DraftFolder)
{
    public override byte[] Content => Original;

    public override bool NeedsPreview => false;

    public static async Task<EditTarget> FetchAsync(LocalNode node, string name, EditConsent consent, TextWriter output)
    {
        if (node.DraftFolder is not { } folder)
            return new SharedFileTarget(node, name, await ReceiveAsync(node, name), consent, output);

        var copy = Path.Combine(folder, $"fetch-{RandomNumberGenerator.GetHexString(8, lowercase: true)}");
        await node.QueryAsync("config", "fetch", "-file", name, "-into", copy);
        try
        {
            return new SharedFileTarget(node, name, await File.ReadAllBytesAsync(copy), consent, output);
        }
        finally
        {
            File.Delete(copy);
        }
    }

    public override async Task<Answer> PreviewAsync(string draft) => FailOnWarning(await PublishAsync(draft, "-dry-run", "yes"));

    public override async Task<Answer> ApplyAsync(string draft)
    {
        var result = await PublishAsync(draft);
        if (result.Kind != AnswerKind.Output || HasOriginalContent(draft))
            return result;

        // A machine that had the cluster's version keeps having it, so that tools such as htpasswd continue to work there.
        try
        {
            if (!HasOriginalContent(Name))
                return result;
            using var staged = new StagedFile(Name, await File.ReadAllBytesAsync(draft));
            staged.Commit();
            await Node.QueryAsync("config", "fetch", "-file", Name);
            return result;
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            return result with { Warning = $"note: this node's own {Name} is out of date; run haactors config fetch {Name}" };
        }
    }

    private static async Task<byte[]> ReceiveAsync(LocalNode node, string name)
    {
        using var lines = new StringWriter();
        var result = await node.RunAsync(lines, "config", "fetch", "-file", name, "-into", ConfigPalette.IntoResponse);
        return result.Kind == AnswerKind.Output
            ? [.. lines.ToString().Split('\n').SelectMany(Convert.FromBase64String)]
            : throw new RevisionException(result.Text);
    }

    private bool HasOriginalContent(string file) => File.Exists(file) && File.ReadAllBytes(file).AsSpan().SequenceEqual(Original);

    private async Task<Answer> PublishAsync(string draft, params string[] switches)
    {
        if (HasOriginalContent(draft))
            return new Answer(CommandResult.NoChange.Text, Final: true, AnswerKind.Output) { IsUnchanged = true };
        string[] guards = ["-base", ConfigBundle.IdOf(Original), "-allow-minority", YesOrNo(Consent.AllowsMinority)];
        string[] consent = ["-allow-removal", YesOrNo(Consent.AllowsRemoval)];
        string[] command = ["config", "publish", "-file", Name, "-draft", draft, .. guards, .. consent, .. switches];
        return await Node.RunWithDraftAsync(Output, draft, command);
    }
}
