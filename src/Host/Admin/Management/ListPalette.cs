using HaActors.Config;
using HaActors.Host.Commands;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>The commands for downloaded lists.</summary>
internal static class ListPalette
{
    public static readonly PbmCommand[] Commands =
    [
        new("list", "show", PbmLevel.Operator, "Shows the age, size and last error of each downloaded list.",
            [Output],
            run => new ListConsole(run.Console).ShowAsync(run.Output))
        { RowType = typeof(ListConsole.ListRow) },
        new("list", "update", PbmLevel.Admin, "Downloads the lists now, and gives them to all nodes.",
            [
                Optional("name", "Only this list.") with { IsPositional = true },
                Optional("accept", "yes: accept it even if it has lost half of its entries, or covers far more addresses.", "no", "yes"),
            ],
            run => new ListConsole(run.Console).UpdateAsync(run["name"], run["accept"], run.Progress)),
    ];
}
