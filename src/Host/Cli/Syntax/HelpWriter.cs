using System.CommandLine;

namespace HaActors.Host.Cli.Syntax;

/// <summary>Writes every page of the help, in two columns for a terminal of 80.</summary>
internal sealed class HelpWriter(TextWriter output)
{
    private const int Indent = 26, Width = 80;

    public void WriteCommand(Command command)
    {
        if (command.Subcommands.Count > 0)
        {
            WriteGroup(command);
            return;
        }

        var row = HelpRow.Of(command);
        Wrap("Usage: ", row.Usage);
        WriteParagraph(row.Text);
        WriteRows("Arguments", HelpRow.OfArguments(command));
        WriteRows("Options", HelpRow.OfOptions(command));
    }

    /// <summary>Lists commands with the first sentence of their descriptions.</summary>
    public void WriteSummaries(string title, IEnumerable<Command> commands) => WriteRows(
        title,
        from command in commands
        where !command.Hidden
        select new HelpRow(command.GetPath(), $"{command.Description?.Split(". ")[0].TrimEnd('.')}."));

    public void WriteRows(string title, IEnumerable<HelpRow> rows)
    {
        var list = rows.ToList();
        if (list.Count > 0)
            WriteParagraph($"{title}:");
        foreach (var row in list)
        {
            var head = $"  {row.Usage}  ";
            if (head.Length > Indent)
            {
                output.WriteLine(head.TrimEnd());
                head = "";
            }

            Wrap(head.PadRight(Indent), row.Text);
        }
    }

    public void WriteParagraph(string text)
    {
        output.WriteLine();
        Wrap("", text);
    }

    private void WriteGroup(Command group)
    {
        Wrap("Usage: ", $"{group.GetFullName()} COMMAND [ARGUMENTS] [OPTIONS]");
        WriteSummaries("Commands", group.Subcommands);
        WriteParagraph($"{group.GetFullName()} COMMAND --help describes a command.");
    }

    private void Wrap(string head, string text)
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
