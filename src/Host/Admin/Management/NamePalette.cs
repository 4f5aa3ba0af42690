using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.ListedNames;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>The commands for the listed names of sites.</summary>
internal static class NamePalette
{
    private static readonly Argument Site = Required("site", "A site that has the key listed-names.");
    private static readonly Argument Names = Required("name", "One or more exact host names.") with { IsRepeatable = true };

    public static readonly PbmCommand[] Commands =
    [
        new("name", "show", PbmLevel.Operator,
            "Shows the listed names of sites, such as customers' domains, with their state and its reason.",
            [
                Optional("name", "Only this host name.") with { IsPositional = true },
                Optional("site", "Filter by site."),
                Optional("state", $"Filter by state: {string.Join(", ", NameRow.States)}."),
                Output,
            ],
            run => new NameConsole(run.Console) { OnlyBackends = run.OwnBackends }
                .ShowAsync(run["name"], run["site"], run["state"], run.Output))
        { RowType = typeof(NameRow), CheckScope = (check, run) => check.CheckFilter(run["site"]) },
        new("name", "add", PbmLevel.Admin, "Adds custom domains to a site on all nodes. Each gets a certificate once its DNS leads here.",
            [Site, Names],
            run => new NameConsole(run.Console).AddAsync(run["site"], run.Repeated["name"]))
        { CheckScope = (check, run) => check.CheckSite(run["site"]) },
        new("name", "remove", PbmLevel.Admin, "Removes listed names from a site on all nodes.",
            [Site, Names],
            run => new NameConsole(run.Console).RemoveAsync(run["site"], run.Repeated["name"]))
        { CheckScope = (check, run) => check.CheckSite(run["site"]) },
        new("name", "accept", PbmLevel.Admin, "Confirms that a site's files on this node have lost half of their names.",
            [Site],
            run => new NameConsole(run.Console).AcceptAsync(run["site"])),
    ];
}
