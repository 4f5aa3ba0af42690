using HaActors.PbmProtocol;
using HaActors.PbmProtocol.Client;

namespace HaActors.Pbm;

/// <summary>Runs the command lines of pbm. It knows no commands itself, and reads their syntax from the node.</summary>
internal sealed class Session(NodeClient client, TextWriter output, TextWriter error)
{
    /// <returns>A value of PbmStatus.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> words)
    {
        try
        {
            if (words[0] != "help" && !words.Any(word => word is "--help" or "-h"))
                return await RunCommandAsync(words).ConfigureAwait(false);
            var subject = words.Skip(words[0] == "help" ? 1 : 0).TakeWhile(word => !word.StartsWith('-')).ToList();
            return HelpText.Print(await GetPalettesForHelpAsync().ConfigureAwait(false), subject, output, error);
        }
        catch (FormatException e)
        {
            await error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return PbmStatus.Usage;
        }
        catch (NodeUnreachableException e)
        {
            await error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return PbmStatus.Unreachable;
        }
    }

    private async Task<int> RunCommandAsync(IReadOnlyList<string> words)
    {
        if (words.Count < 2 || words[1].StartsWith('-'))
        {
            var palettes = await client.GetPalettesAsync().ConfigureAwait(false);
            // As with haactors, a group alone runs its only command, or else its show command.
            var commands = palettes.FirstOrDefault(palette => palette.Name == words[0])?.Commands ?? [];
            var implied = commands is [var only] ? only : commands.FirstOrDefault(command => command.Name == "show");
            if (implied is null)
            {
                HelpText.Print(palettes, [words[0]], error, error);
                return PbmStatus.Usage;
            }

            words = [words[0], implied.Name, .. words.Skip(1)];
        }

        var arguments = words.Skip(2).ToList();
        if (!CommandLine.AreNameValuePairs(arguments))
        {
            var palette = (await client.GetPalettesAsync().ConfigureAwait(false)).FirstOrDefault(known => known.Name == words[0]);
            if (palette?.Commands.FirstOrDefault(known => known.Name == words[1]) is { } command)
                arguments = CommandLine.ToNameValuePairs(command, arguments);
        }

        return await client.RunAsync(words[0], words[1], arguments).ConfigureAwait(false);
    }

    /// <summary>Prefers the command list of the running node, because its version may differ from that of the installed program.</summary>
    private async Task<IReadOnlyList<PaletteHelp>> GetPalettesForHelpAsync()
    {
        try
        {
            return await client.GetPalettesAsync().ConfigureAwait(false);
        }
        catch (NodeUnreachableException)
        {
            if (await InstalledCommands.ReadAsync().ConfigureAwait(false) is { } installed)
                return installed;
            throw;
        }
    }
}
