using System.CommandLine;
using HaActors.Host.Admin.Management;
using HaActors.Host.Common;

namespace HaActors.Host.Cli;

/// <summary>The commands that describe the program itself.</summary>
internal sealed class ProgramCommands(TextWriter output)
{
    public Command CreateVersion()
    {
        var command = new Command("version", "Shows the versions of this program, its runtime and its libraries.");
        command.SetAction(_ => WriteLines(VersionInfo.GetLines()));
        return command;
    }

    public Command CreateHelp()
    {
        var all = new Option<bool>("--all") { Description = "List the other commands too, and the exit statuses." };
        var command = new Command("help", "Lists the everyday commands. haactors help COMMAND describes one.") { all };
        command.SetAction(parsed =>
        {
            if (parsed.GetValue(all))
                CommandOverview.PrintAll(output);
            else
                CommandOverview.PrintEveryday(output);
        });
        return command;
    }

    public Command CreateCompletion()
    {
        var shell = new Argument<string>("SHELL") { Description = "bash, zsh or fish." };
        shell.AcceptOnlyFromAmong([.. ShellScripts.ByShell.Keys]);
        var command = new Command(
            "completion",
            "Prints the script for tab completion in a shell. Load it with source <(haactors completion bash), likewise in zsh after "
                + "compinit, or with haactors completion fish | source. The package installs the one for bash.")
        {
            shell,
        };
        command.SetAction(parsed => output.WriteLine(ShellScripts.ByShell[parsed.GetRequiredValue(shell)]));
        return command;
    }

    public Command CreateCompleteLine()
    {
        var line = new Argument<string>("LINE");
        var command = new Command(ShellScripts.Subcommand) { line };
        command.SetAction(parsed => WriteLines(LineCompleter.Complete(parsed.GetRequiredValue(line))));
        return command;
    }

    public Command CreatePbmCommands()
    {
        var command = new Command(PbmProtocol.CommandTable.Subcommand);
        command.SetAction(_ => output.WriteLine(PbmProtocol.CommandTable.Format(PbmServer.HelpOf(Palettes.All))));
        return command;
    }

    private void WriteLines(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            output.WriteLine(line);
    }
}
