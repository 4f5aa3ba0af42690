using HaActors.Net.Common;

namespace HaActors.Actors.Model.Alerts;

/// <summary>A row of <c>alerts show</c>.</summary>
/// <param name="Id">As in the webhook's JSON.</param>
/// <param name="State">open, unconfirmed, unsent, silenced, ended or silence.</param>
/// <param name="Undelivered">The targets that have not accepted the latest message.</param>
[BriefColumns("state level until? undelivered? text")]
public sealed record AlertRow(string Id, string State, string Level, string Since, string Until, string Undelivered, string Text);
