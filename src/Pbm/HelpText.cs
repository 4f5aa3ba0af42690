using HaActors.PbmProtocol;
using HaActors.PbmProtocol.Client;

namespace HaActors.Pbm;

/// <summary>Prints help for a node's commands.</summary>
internal static class HelpText
{
    /// <param name="about">The help topic: empty, the name of a command group, or a group and one of its commands.</param>
    /// <returns>A value of PbmStatus.</returns>
    public static int Print(IReadOnlyList<PaletteHelp> palettes, IReadOnlyList<string> about, TextWriter output, TextWriter error)
    {
        var chosen = palettes.Where(palette => about.Count == 0 || palette.Name == about[0]).ToList();
        if (chosen.Count == 0 && about.Count > 0)
        {
            error.WriteLine($"there is no palette '{about[0]}'; available: {string.Join(", ", palettes.Select(palette => palette.Name))}");
            return PbmStatus.Usage;
        }

        var commands = chosen.SelectMany(palette => palette.Commands.Select(command => (Palette: palette, Command: command)))
            .Where(pair => about.Count < 2 || pair.Command.Name == about[1]).ToList();
        if (commands.Count == 0 && about.Count > 1)
        {
            error.WriteLine($"palette {about[0]} has no command '{about[1]}'; available: "
                + $"{string.Join(", ", chosen[0].Commands.Select(command => command.Name))}");
            return PbmStatus.Usage;
        }

        foreach (var (palette, command) in commands)
        {
            output.WriteLine($"{palette.Name} {command.Name}{string.Concat(command.Arguments.Select(FormatUsage))}");
            if (about.Count > 0 && CommandLine.GetPositionalArguments(command).Select(FormatPositionalUsage).ToList() is [_, ..] positional)
                output.WriteLine($"{palette.Name} {command.Name} {string.Join(' ', positional)} [SWITCHES]");
            output.WriteLine($"    {command.Description}");
            if (about.Count > 0)
            {
                foreach (var argument in command.Arguments)
                    output.WriteLine($"    {string.Join(" | ", argument.Switches)}: {argument.Description}");
            }
        }

        return PbmStatus.Success;
    }

    private static string FormatPositionalUsage(ArgumentHelp argument) =>
        (argument.Mandatory ? argument.Name : $"[{argument.Name}]").ToUpperInvariant();

    private static string FormatUsage(ArgumentHelp argument)
    {
        var value = argument.Values.Count > 0 ? string.Join('|', argument.Values) : argument.Name.ToUpperInvariant();
        var text = $"{argument.Switches[0]} {value}{(argument.Multiple ? " ..." : "")}";
        return argument.Mandatory ? $" {text}" : $" [{text}]";
    }
}
