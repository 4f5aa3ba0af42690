using System.Text;
using HaActors.PbmProtocol.Client;

namespace HaActors.Pbm;

/// <summary>Reads commands line by line until exit or the end of input.</summary>
internal sealed class Prompt(NodeAddress node, Session session, TextReader input, TextWriter output)
{
    /// <returns>The PbmStatus of the last command.</returns>
    /// <exception cref="NodeUnreachableException">The node does not reply at startup.</exception>
    public async Task<int> RunAsync()
    {
        var palettes = await new NodeClient(node, output, output).GetPalettesAsync().ConfigureAwait(false);
        await output.WriteLineAsync($"{node}: type help to list the commands or exit to quit; Tab completes").ConfigureAwait(false);
        var status = HelpText.Print(palettes, [], output, output);
        var prompt = $"{node}> ";
        var lines = input == Console.In && !Console.IsInputRedirected
            ? new LineEditor(prompt, palettes, new NodeTables(node).ListNamesAsync)
            : input;
        while (true)
        {
            await output.WriteAsync(prompt).ConfigureAwait(false);
            await output.FlushAsync().ConfigureAwait(false);
            if (await lines.ReadLineAsync().ConfigureAwait(false) is not { } line)
                return status;
            var words = Split(line);
            if (words is ["exit"] or ["quit"])
                return status;
            if (words.Count > 0)
                status = await session.RunAsync(words).ConfigureAwait(false);
        }
    }

    /// <summary>Splits at whitespace, except inside double quotes.</summary>
    internal static IReadOnlyList<string> Split(string line)
    {
        var words = new List<string>();
        var word = new StringBuilder();
        var quoted = false;
        var inWord = false;
        foreach (var c in line)
        {
            if (c == '"')
            {
                (quoted, inWord) = (!quoted, true);
            }
            else if (!quoted && char.IsWhiteSpace(c))
            {
                if (inWord)
                    words.Add(word.ToString());
                word.Clear();
                inWord = false;
            }
            else
            {
                word.Append(c);
                inWord = true;
            }
        }

        if (inWord)
            words.Add(word.ToString());
        return words;
    }
}
