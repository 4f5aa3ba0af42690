using HaActors.Actors.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Actors.Alerts;

/// <summary>
/// Converts the incidents that release 0.13 has stored or sent. It had one cause for all readers, which becomes the
/// <see cref="Incident.OperatorCause"/> if viewers may not see all of it.
/// </summary>
internal static class Release013Causes
{
    // The rest of the text was a request, or the event of a command.
    private const string BeforeRequest = ", most often for ", BeforeCommand = ": ";

    public static Incident Convert(Incident entry) => entry.OperatorCause is null && FindPublicCause(entry) is { } cause
        ? entry with { Cause = cause, OperatorCause = entry.Cause }
        : entry;

    private static string? FindPublicCause(Incident entry)
    {
        if (entry.Kind is not (IncidentKind.Edit or IncidentKind.Outage or IncidentKind.Warning))
            return null;
        if (ProblemKinds.Parse(entry.Key.Split(' ')[0]).GetTraits().PublicText is { } text)
            return $"{string.Join(", ", entry.Nodes)}: {text}";
        var end = entry.Cause.IndexOf(entry.Kind == IncidentKind.Edit ? BeforeCommand : BeforeRequest, StringComparison.Ordinal);
        return end < 0 ? null : entry.Cause[..end];
    }
}
