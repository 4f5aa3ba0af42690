using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Host.Commands;
using HaActors.Host.History;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>What the live page shows of the past, and the silences. Times are Unix milliseconds.</summary>
/// <param name="Start">The start of the first bar of each strip.</param>
/// <param name="Step">The length of a bar.</param>
/// <param name="Incidents">The latest ones, and the open ones.</param>
/// <param name="Silences">The end of each silence, by name.</param>
internal sealed record PageHistory(
    long Start, long Step, Dictionary<string, AvailabilityStrip> Strips, List<IncidentRow> Incidents, Dictionary<string, long> Silences)
{
    private const int MaxIncidents = 50;

    public static async Task<CommandResult> ReadAsync(NodeConsole console, bool coversMonth)
    {
        var history = await console.GetHistoryAsync(console.Audience);
        var silences = await console.Ask<IncidentMessages.SilenceList>(new IncidentMessages.GetSilences());
        var strips = coversMonth ? AvailabilityStrips.OfMonth(history) : AvailabilityStrips.OfDay(history);
        var incidents = new IncidentRows(history, "");
        var open = incidents.List(history.Now, MaxIncidents).Where(row => row.End.Length == 0);
        var latest = incidents.List(strips.Start, MaxIncidents);
        var page = new PageHistory(
            strips.Start,
            strips.Step,
            console.Names.Entries.Select(entry => entry.Name).Distinct().ToDictionary(name => name, strips.Build),
            [.. open.Except(latest), .. latest],
            silences.Entries.ToDictionary(entry => entry.Text, entry => entry.Until));
        return new CommandResult(true, Rows.ToJson([page]));
    }
}
