using System.Globalization;
using System.Text;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Preflight;
using HaActors.Host.State;
using HaActors.Import;
using HaActors.Import.Review;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Host.Cli.Setup;

/// <summary><c>haactors import --install</c>: makes the imported configuration this machine's, while the old programs still run.</summary>
internal sealed class ImportInstaller(string file, string stateFolder, TextWriter output, TextWriter errors)
{
    private const string ClusterLine = "# Lets haactors invite and edit share this configuration.\nha.admin.apply.enabled = on\n";

    /// <param name="checkKernel">Null to leave this machine's kernel, firewall and libraries out of the check.</param>
    public int Run(ImportOptions options, Interfaces interfaces, Func<NodeConfiguration, KernelCheck>? checkKernel)
    {
        try
        {
            if (FindObstacle() is { } obstacle)
                return Fail(obstacle, ExitStatus.StartFailed);

            return Translation.TryCreate(options, interfaces, errors) is { } translation
                ? Install(translation, checkKernel)
                : Fail("nothing was written", ExitStatus.BadConfiguration);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Fail(e.Message, ExitStatus.StartFailed);
        }
    }

    private int Install(Translation translation, Func<NodeConfiguration, KernelCheck>? checkKernel)
    {
        var review = new SwitchReview(translation, DateTime.UtcNow);
        if (translation.Options.IsStrict && !review.PassesStrict)
        {
            translation.Warnings.Write(errors);
            foreach (var line in review.Blockers.SelectMany(blocker => blocker.Format()))
                errors.WriteLine(line);
            errors.WriteLine($"{translation.Warnings.Summary} With --strict, nothing was written.");
            output.WriteLine($"{ImportVerdict.Unsafe} Correct the old files, or import without --strict and correct the result.");
            return ExitStatus.BadConfiguration;
        }

        Write(translation.Text, hasVips: translation.Options.Keepalived is not null);
        var machine = MachineReview.Run(file, translation, checkKernel, errors);
        var verdict = new ImportVerdict(translation, review, machine);
        File.AppendAllText(file, verdict.FormatDetails());
        var start = file == CommonOptions.DefaultConfig
            ? "systemctl enable --now haactors"
            : $"STATE_DIRECTORY={stateFolder} haactors run --config {file}";
        verdict.Print(file, start, output);
        return verdict.IsSafe ? ExitStatus.Success : ExitStatus.BadConfiguration;
    }

    private string? FindObstacle()
    {
        if (FolderLock.IsHeld(stateFolder))
            return "a node is running here. Change it with haactors edit, or stop it first: systemctl stop haactors";
        return StoredState.ReadMembers(stateFolder) is { Self: not null } or { IsRetired: true }
            ? $"this machine has been a member of a cluster, whose state would override the import. Move {stateFolder} away first."
            : null;
    }

    private void Write(string text, bool hasVips)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(file))!);
        if (File.Exists(file))
        {
            var copy = $"{file}.before-import-{DateTime.UtcNow.ToString("yyyyMMdd-HHmmss-fff", CultureInfo.InvariantCulture)}";
            File.Copy(file, copy);
            output.WriteLine($"Kept a copy: {copy}");
        }

        // A node that starts with a key can invite others without an upgrade, during which keepalived might take the VIPs.
        AtomicFile.WritePrivate(file, Encoding.UTF8.GetBytes(hasVips ? $"{text}\n{ClusterLine}" : text));
        using var extension = new FileExtension(file);
        if (hasVips)
            extension.CreateKey();
        extension.Keep();
        output.WriteLine(hasVips ? $"Wrote {file} and the cluster key." : $"Wrote {file}.");
    }

    private int Fail(string reason, int status)
    {
        errors.WriteLine($"haactors: {reason}");
        return status;
    }
}
