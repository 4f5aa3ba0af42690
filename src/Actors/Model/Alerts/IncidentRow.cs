using HaActors.Net.Common;

namespace HaActors.Actors.Model.Alerts;

/// <summary>A row of <c>haactors incidents</c>.</summary>
/// <param name="End">Empty while it lasts.</param>
/// <param name="Duration">Empty for a failover, an edit or a crash.</param>
/// <param name="Kind">outage, warning, offline, failover, edit or crash.</param>
/// <param name="Affected">The sites, services and frontends, separated by spaces.</param>
[BriefColumns("start duration kind planned? cause")]
public sealed record IncidentRow(string Start, string End, string Duration, long Seconds, string Kind, string Cause, string Affected)
{
    /// <summary>True if a silence has covered an outage or offline period, except for a few seconds.</summary>
    public bool Planned { get; init; }

    /// <summary>The part of <see cref="Seconds"/> that a silence has covered.</summary>
    public long PlannedSeconds { get; init; }
}
