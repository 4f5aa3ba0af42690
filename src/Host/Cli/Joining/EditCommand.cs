using System.Diagnostics;
using System.Runtime.InteropServices;
using HaActors.Host.Common;
using HaActors.Host.Revisions;
using HaActors.Net.Native;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli.Joining;

/// <summary><c>haactors edit</c>: repeats editing and validation until the draft is applied or the operator gives up.</summary>
/// <param name="edit">Lets the operator change a file.</param>
/// <param name="keyboard">Null in a script, which is asked nothing.</param>
internal sealed class EditCommand(EditTarget target, Action<string> edit, TextReader? keyboard, TextWriter output, TextWriter errors)
{
    /// <summary>Runs VISUAL, EDITOR or the system's editor. As for git, the variables are shell commands.</summary>
    public static void RunEditor(string file)
    {
        const string Script = """eval "${VISUAL:-${EDITOR:-$(command -v editor || echo vi)}}" '"$1"'""";
        using var interrupts = IgnoreInterrupts();
        using var editor = Process.Start("/bin/sh", ["-c", Script, "sh", file]);
        editor.WaitForExit();
        if (editor.ExitCode != 0)
            throw new RevisionException($"the editor exited with status {editor.ExitCode}, so nothing was applied; check $EDITOR");
    }

    public static IDisposable IgnoreInterrupts() => PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);

    public async Task<int> RunAsync()
    {
        // In a folder of another account, that account could replace the draft with a link.
        var folder = target.Folder ?? Directory.CreateTempSubdirectory("haactors-").FullName;
        var draft = Path.Combine(folder, EditDraft.CreateName());
        AtomicFile.WritePrivate(draft, target.Content);
        var isDone = false;
        try
        {
            do
                isDone = await EditOnceAsync(draft);
            while (!isDone && Confirm("Edit again?"));
            return isDone ? ExitStatus.Success : ExitStatus.BadConfiguration;
        }
        finally
        {
            if (!isDone && !IsUnchanged(draft))
                errors.WriteLine($"Your text is in {draft}.");
            else if (target.Folder is null)
                Directory.Delete(folder, recursive: true);
            else
                File.Delete(draft);
        }
    }

    private async Task<bool> EditOnceAsync(string draft)
    {
        edit(draft);
        if (!File.Exists(draft))
            throw new RevisionException("the editor has removed the draft, so nothing was applied");

        // The files that an unchanged text names may have changed.
        if (keyboard is not null || target.NeedsPreview)
        {
            var preview = await target.PreviewAsync(draft);
            if (preview.Kind != AnswerKind.Output || (IsUnchanged(draft) && preview.IsUnchanged == true))
                return Print(preview);
        }

        return (keyboard is null || Confirm("Apply these changes?")) && Print(await target.ApplyAsync(draft));
    }

    private bool IsUnchanged(string draft) => !File.Exists(draft) || File.ReadAllBytes(draft).AsSpan().SequenceEqual(target.Content);

    private bool Print(Answer result)
    {
        var isSuccess = result.Kind == AnswerKind.Output;
        (isSuccess ? output : errors).WriteLine(result.Text);
        if (result.Warning is { } warning)
            errors.WriteLine(warning);
        return isSuccess;
    }

    private bool Confirm(string question)
    {
        if (keyboard is null)
            return false;
        errors.Write($"{question} [y/N] ");
        return keyboard.ReadLine()?.Trim().ToLowerInvariant() is "y" or "yes";
    }
}
