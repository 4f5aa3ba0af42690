using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;

namespace HaActors.Host.Tests.Commands;

internal static class ShowCommands
{
    /// <summary>Runs <c>PALETTE show NAME -o OUTPUT</c>.</summary>
    public static Task<CommandResult> ShowAsync(this NodeConsole console, string palette, string output, string name = "")
    {
        var command = Palettes.All.Single(each => each.Palette == palette && each.Name == "show");
        (string, string)[] switches = [("-o", output), (command.Arguments[0].Switches[0], name)];
        return command.RunAsync(new ManagedNode(console), switches, _ => { }, CancellationToken.None);
    }
}
