using System.Globalization;
using System.Text;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Preflight;
using HaActors.Host.State;
using HaActors.Import;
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

            using var text = new StringWriter();
            if (!ImportCommand.Run(options, text, errors, interfaces))
                return Fail("nothing was written", ExitStatus.BadConfiguration);
            Write($"{text}", hasVips: options.Keepalived is not null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Fail(e.Message, ExitStatus.StartFailed);
        }

        var status = CheckCommand.Run(file, interfaces, output, errors, stateFolder: null, checkKernel);
        if (status != ExitStatus.Success)
            output.WriteLine($"Correct these errors until haactors check {file} passes.");
        PrintNextCommands(options);
        return status;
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
            var copy = $"{file}.before-import-{DateTime.UtcNow.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture)}";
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

    private void PrintNextCommands(ImportOptions options)
    {
        var old = options.Services;
        var start = file == CommonOptions.DefaultConfig
            ? "systemctl enable --now haactors"
            : $"STATE_DIRECTORY={stateFolder} haactors run --config {file}";
        output.WriteLine(options.Hfm is null ? "Next, switch this machine:" : "Next, stop hfm and switch this machine:");
        if (old.Length > 0)
            output.WriteLine($"  systemctl disable --now {old}");
        output.WriteLine($"  {start}");
        output.WriteLine(options.Keepalived is null ? "  haactors status" : "  haactors invite");
        if (old.Length > 0)
            output.WriteLine($"To go back: systemctl disable --now haactors && systemctl enable --now {old}");
    }

    private int Fail(string reason, int status)
    {
        errors.WriteLine($"haactors: {reason}");
        return status;
    }
}
