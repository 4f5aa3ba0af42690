using System.CommandLine;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Backup;
using HaActors.Host.Common;
using HaActors.Host.Revisions;
using HaActors.Net.Native;

namespace HaActors.Host.Cli;

/// <summary><c>haactors backup</c> and <c>haactors restore</c>.</summary>
internal sealed class BackupCommands(Func<Interfaces> interfaces, TextWriter output, TextWriter errors)
{
    public Command CreateBackup()
    {
        var file = new Argument<string>("FILE") { Description = "The archive to write (tar.gz, mode 0600). It contains private keys." };
        var config = CommonOptions.CreateConfig();
        var state = CommonOptions.CreateState();
        var command = new Command("backup", "Saves the configuration, its files, revisions, operator commands and certificates.")
        {
            file, config, state,
        };
        command.SetAction(parsed => ReportErrors("no backup was written", () => Backup(
            Path.GetFullPath(parsed.GetRequiredValue(file)),
            Path.GetFullPath(parsed.GetRequiredValue(config)),
            Path.GetFullPath(parsed.GetRequiredValue(state)))));
        return command;
    }

    public Command CreateRestore()
    {
        var file = new Argument<string>("FILE") { Description = "An archive from haactors backup." };
        var state = CommonOptions.CreateState();
        var force = new Option<bool>("--force") { Description = $"Rename files that differ to .NAME{BackupRestorer.ReplacedSuffix}." };
        var command = new Command("restore", "Writes the files of a backup to their original paths. Stop the node first.")
        {
            file, state, force,
        };
        string[] keys = ["name", "address", "interface"];
        foreach (var key in keys)
            command.Add(new Option<string>($"--{key}") { Description = $"Set ha.node.{key}, to restore another node of the cluster." });
        command.SetAction(parsed => ReportErrors($"cannot restore {parsed.GetValue(file)}", () =>
        {
            using var stream = File.OpenRead(parsed.GetRequiredValue(file));
            var overrides = from key in keys let value = parsed.GetValue<string>($"--{key}") where value is not null select (key, value);
            var archive = BackupRestorer.ForNode(BackupArchive.Decode(stream), overrides);
            return Restore(archive, Path.GetFullPath(parsed.GetRequiredValue(state)), parsed.GetValue(force));
        }));
        return command;
    }

    private int Backup(string file, string config, string state)
    {
        if (Path.Exists(file) && !BackupArchive.IsArchive(file))
            throw new IOException($"{file} exists and is not a backup; choose another name");
        using var variables = ServiceEnvironment.Borrow(config, errors);
        var archive = new BackupCollector(state, note => errors.WriteLine($"note: {note}"))
            .Collect(config, CreateReader(), DateTimeOffset.UtcNow);
        AtomicFile.WritePrivate(file, archive.Encode());
        if (variables.Names.Count > 0)
            errors.WriteLine($"note: a restored node needs these variables in its environment too: {string.Join(", ", variables.Names)}");
        output.WriteLine($"Saved {Describe(archive)} to {file}.");
        return ExitStatus.Success;
    }

    private int Restore(BackupArchive archive, string state, bool isForced)
    {
        if (FolderLock.IsHeld(state))
            throw new IOException($"{state} is in use. Stop the node, which would overwrite the restored state");
        var restorer = new BackupRestorer(archive, state);
        if (!isForced && restorer.FindConflicts() is [_, ..] conflicts)
            throw new IOException(string.Join("\n  ", conflicts.Prepend("these files differ from it; add --force to set them aside:")));

        restorer.Restore();
        output.WriteLine($"Restored {Describe(archive)} from {archive.Origin.Time:u}.");
        using var loader = NodeLoader.CreateReadOnly(archive.Origin.Config, state);
        var read = loader.Load(CreateReader());
        if (read.Settings?.Services.Node is not { } node)
        {
            errors.WriteLine($"haactors: correct these errors before you start the node:\n{string.Join('\n', read.Errors)}");
            return ExitStatus.BadConfiguration;
        }

        output.WriteLine($"This machine is node {node.Name} at {node.Address}. Next: systemctl enable --now haactors");
        return ExitStatus.Success;
    }

    private HaConfigReader CreateReader() => new(interfaces(), Environment.MachineName) { OmitsUnusablePages = true };

    private static string Describe(BackupArchive archive) =>
        $"{archive.Files.Count} files of node {archive.Origin.Node} (cluster {archive.Origin.Cluster}, revision {archive.Origin.Revision})";

    private int ReportErrors(string outcome, Func<int> run)
    {
        try
        {
            return run();
        }
        catch (Exception e) when (RevisionException.IsExpected(e) || e is InvalidDataException or ArgumentException)
        {
            errors.WriteLine($"haactors: {outcome}: {e.Message}");
            return e is IOException or UnauthorizedAccessException ? ExitStatus.OutputFailed : ExitStatus.BadConfiguration;
        }
    }
}
