using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Actors.Messages;

/// <summary>The queries for the history of incidents, and for the alerts.</summary>
public static class IncidentMessages
{
    /// <summary>Asks for <see cref="History"/>.</summary>
    public sealed record GetHistory : IIncidentQuery;

    /// <summary>The whole table of incidents.</summary>
    /// <param name="Now">Unix milliseconds.</param>
    public sealed record History(ImmutableArray<Incident> Entries, long Now) : INodeMessage
    {
        public History For(Audience audience) => this with { Entries = [.. Entries.Select(entry => entry.For(audience))] };
    }

    /// <summary>Asks for <see cref="SilenceList"/>.</summary>
    public sealed record GetSilences : IAlertQuery;

    /// <summary>The silences that are active.</summary>
    public sealed record SilenceList(ImmutableArray<AlertEntry> Entries) : INodeMessage;
}
