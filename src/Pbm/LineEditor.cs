using System.Text;
using HaActors.PbmProtocol;

namespace HaActors.Pbm;

/// <summary>Reads lines from a terminal. Tab completes a word or lists its completions.</summary>
internal sealed class LineEditor(string prompt, IReadOnlyList<PaletteHelp> palettes, Completion.NameProvider names) : TextReader
{
    private const char EndOfInput = '\u0004';

    /// <summary>Reads one line. Returns null if the user presses Ctrl-D on an empty line.</summary>
    public override string? ReadLine()
    {
        var line = new StringBuilder();
        while (true)
        {
            var key = Console.ReadKey(intercept: true);
            switch (key.Key)
            {
                case ConsoleKey.Enter:
                    Console.WriteLine();
                    return line.ToString();
                case ConsoleKey.Tab:
                    Complete(line);
                    break;
                case ConsoleKey.Backspace when line.Length > 0:
                    line.Length--;
                    Console.Write("\b \b");
                    break;
                default:
                    if (key.KeyChar == EndOfInput && line.Length == 0)
                        return null;
                    if (char.IsControl(key.KeyChar))
                        break;
                    line.Append(key.KeyChar);
                    Console.Write(key.KeyChar);
                    break;
            }
        }
    }

    public override Task<string?> ReadLineAsync() => Task.FromResult(ReadLine());

    private void Complete(StringBuilder line)
    {
        var typed = line.ToString();
        var proposals = Completion.FindAsync(palettes, ["help", "exit"], typed, names).GetAwaiter().GetResult();
        var completed = Completion.Apply(typed, proposals);
        if (completed == typed && proposals.Count > 1)
            Console.Write($"\n{string.Join("  ", proposals)}\n{prompt}{typed}");
        else
            Console.Write(completed[typed.Length..]);
        line.Clear().Append(completed);
    }
}
