using System.CommandLine;
using HaActors.Host.Admin.Management;

namespace HaActors.Host.Cli;

/// <summary><c>haactors --help</c>: the program's own commands and those of the node, grouped by task.</summary>
internal static class CommandOverview
{
    private const int Indent = 16, Width = 100;

    // The first words of the commands.
    private static readonly (string Title, string Words)[] Tasks =
    [
        ("Set up", "proxy init import invite join cluster-key"),
        ("Change the configuration", "edit check reload config explain expand"),
        ("Monitor", "status alerts top site service health traffic events counters metrics track discovery report"),
        ("Manage servers and clients", "server lb cache certificate limit ban"),
        ("Manage nodes and VIPs", "node vip cluster leave"),
        ("Maintain", "upgrade backup restore hand-over version"),
    ];

    public static void Print(RootCommand root, string footer, TextWriter output)
    {
        var own = root.Subcommands.Where(command => !command.Hidden)
            .Select(command => (Word: command.Name, Text: FirstSentence(command.Description!)));
        var ofNode = Palettes.All.Where(command => command.Palette != "status").GroupBy(command => command.Palette)
            .Select(group => (Word: group.Key, Text: Describe([.. group])));
        var entries = own.Concat(ofNode).ToLookup(entry => entry.Word, entry => entry.Text);
        var others = entries.Select(entry => entry.Key).Except(Tasks.SelectMany(task => task.Words.Split(' ')));

        output.WriteLine("Usage: haactors COMMAND [ARGUMENTS]\n");
        Wrap("", root.Description!, output);
        foreach (var (title, words) in Tasks)
            PrintTask(title, words.Split(' '));
        if (others.Any())
            PrintTask("Other", others);
        output.WriteLine("\nhaactors COMMAND --help describes a command. To manage another node, put HOST:PORT first.\n");
        Wrap("", footer, output);

        void PrintTask(string title, IEnumerable<string> words)
        {
            output.WriteLine($"\n{title}:");
            foreach (var word in words)
            {
                foreach (var text in entries[word])
                    Wrap($"  {word}".PadRight(Indent), text, output);
            }
        }
    }

    // A group's only command needs no name.
    private static string Describe(PbmCommand[] group) =>
        group is [var only] ? FirstSentence(only.Description) : string.Join(" | ", group.Select(each => each.Name));

    private static string FirstSentence(string text) => $"{text.Split(". ")[0].TrimEnd('.')}.";

    private static void Wrap(string head, string text, TextWriter output)
    {
        var line = head;
        foreach (var word in text.Split(' '))
        {
            if (line.Length + word.Length > Width)
            {
                output.WriteLine(line.TrimEnd());
                line = new string(' ', head.Length);
            }

            line += $"{word} ";
        }

        output.WriteLine(line.TrimEnd());
    }
}
