using System.CommandLine;
using HaActors.Host.Admin.Management;

namespace HaActors.Host.Cli.Remote;

/// <summary>Creates the commands that need a running node.</summary>
internal sealed class RemoteCommands(TargetNode node)
{
    public Command CreateGroup(string word)
    {
        var group = new Command(word);
        foreach (var command in Palettes.All.Where(command => command.Palette == word))
            group.Add(new RemoteCommand(command.Name, command, node));
        return group;
    }

    /// <summary>Offers a command of a group under a single word.</summary>
    public Command CreateShortcut(string word, string group, string name) =>
        new RemoteCommand(word, Palettes.All.First(command => command.Palette == group && command.Name == name), node);

    public Command CreateTop()
    {
        var command = new Command("top", "Shows servers, VIPs and nodes live. Press h for the keys, and q to quit.");
        command.SetAction(_ => node.RunTop());
        return command;
    }
}
