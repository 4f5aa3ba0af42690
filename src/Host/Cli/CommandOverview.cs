using HaActors.Host.Cli.Syntax;

namespace HaActors.Host.Cli;

/// <summary><c>haactors --help</c> and <c>haactors help --all</c>: the commands, grouped by task.</summary>
internal static class CommandOverview
{
    public const string ExitStatuses =
        "Exit status: 0 success, 1 invalid configuration (one error per line on stderr), 2 usage error, 3 start failed (port in use, "
            + "interface or privilege missing), 4 internal error, 5 output could not be written, 6 removed from the cluster, "
            + "or a copy of a running node. "
            + "A command for the running node exits with 1 if it fails, and with 3 if no node is reachable. "
            + "server canary exits with 7 if the canary fails, and with 8 if it has had too little traffic.";

    private const string Usage = "Usage: haactors COMMAND [ARGUMENTS] [OPTIONS]";

    private static IEnumerable<CatalogSection> Sections => CommandCatalog.Silent.Sections.Where(section => !section.IsHidden);

    public static void PrintEveryday(TextWriter output)
    {
        var help = new HelpWriter(output);
        output.WriteLine(Usage);
        foreach (var section in Sections)
        {
            var lines = section.Entries.SelectMany(entry => entry.Everyday).Select(line => line.Split(": "));
            help.WriteRows(section.Title, lines.Select(parts => new HelpRow(parts[0], $"{parts[1]}.")));
        }

        var others = Sections.SelectMany(section => section.Entries).Where(entry => entry.Everyday is []).Select(entry => entry.Word);
        help.WriteParagraph($"More: {string.Join(", ", others.Order(StringComparer.Ordinal))}.");
        help.WriteParagraph("haactors COMMAND --help describes a command. haactors help --all lists them all.");
    }

    public static void PrintAll(TextWriter output)
    {
        var help = new HelpWriter(output);
        output.WriteLine(Usage);
        foreach (var section in Sections)
            help.WriteSummaries(section.Title, section.Entries.SelectMany(entry => entry.Create().GetLeaves()));
        help.WriteParagraph("To manage another node, put its HOST:PORT or socket file before the command.");
        help.WriteParagraph(ExitStatuses);
    }
}
