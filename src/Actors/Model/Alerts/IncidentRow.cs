using HaActors.Net.Common;

namespace HaActors.Actors.Model.Alerts;

/// <summary>A row of <c>haactors incidents</c>.</summary>
/// <param name="End">Empty while it lasts.</param>
/// <param name="Duration">Empty for a failover, an edit or a crash.</param>
/// <param name="Kind">outage, warning, offline, failover, edit or crash.</param>
/// <param name="Affected">The sites, services and frontends, separated by spaces.</param>
[BriefColumns("start duration kind cause")]
public sealed record IncidentRow(string Start, string End, string Duration, long Seconds, string Kind, string Cause, string Affected);
