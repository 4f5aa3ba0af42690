using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Model;

namespace HaActors.Actors.Intent;

/// <summary>
/// Converts the state of release 0.1 during a rolling upgrade. That release keeps drains and pins only in its plans, and replicates
/// one record per server or frontend. Pure.
/// </summary>
internal static class LegacyIntent
{
    // The key that records the last plan imported from release 0.1. Without this key, the plan would be imported repeatedly for as long as
    // it is active, which would undo later commands.
    private static readonly IntentKey Marker = new(IntentKey.ImportedPlan, "");

    public static bool NeedsImport(OperatorIntent intent, Plan plan) =>
        plan.IsLegacy && (intent.ValueOf(Marker).Split(' ', 3) is not [var origin, var epoch, var leader]
            || !long.TryParse(origin, CultureInfo.InvariantCulture, out var originNumber)
            || !long.TryParse(epoch, CultureInfo.InvariantCulture, out var epochNumber)
            || plan.Stamp.IsLaterThan(new PlanStamp(originNumber, epochNumber, leader)));

    /// <summary>
    /// Returns the entries that import the drains and pins of a release 0.1 plan. The first import from a series of plans only adds entries
    /// and removes none, because that plan may come from a node that started alone and knew of no commands.
    /// </summary>
    public static ImmutableArray<IntentEntry> FromPlan(OperatorIntent intent, Plan plan, DateTimeOffset now, string node)
    {
        var isSameSeries =
            intent.ValueOf(Marker).StartsWith(string.Create(CultureInfo.InvariantCulture, $"{plan.Origin} "), StringComparison.Ordinal);
        var removable = isSameSeries ? intent : OperatorIntent.Empty;
        var drains = plan.Drains.Union(removable.Drains)
            .Select(name =>
                new IntentValue(new IntentKey(IntentKey.Drain, name), plan.Drains.Contains(name) ? OperatorIntent.Drained : ""));
        var pins = plan.Pins.Keys.Union(removable.Pins.Keys)
            .Select(vip => new IntentValue(new IntentKey(IntentKey.Pin, vip), plan.Pins.GetValueOrDefault(vip, "")));
        var marker = new IntentValue(Marker, string.Create(CultureInfo.InvariantCulture, $"{plan.Origin} {plan.Epoch} {plan.Leader}"));
        return [.. CreateChangedEntries(intent, drains.Concat(pins).Append(marker), now.ToUnixTimeMilliseconds(), node)];
    }

    /// <summary>
    /// Converts the server and frontend overrides of release 0.1 to entries of the operator state. Only overrides that are newer than the
    /// existing entries are converted.
    /// </summary>
    public static ImmutableArray<IntentEntry> FromOverrides(OperatorIntent intent, IEnumerable<TrafficOverride> records) =>
    [
        .. from record in records
           where record.Stamp > (intent.Overrides.Entries.GetValueOrDefault(record.Key)?.Stamp ?? 0)
           let values = record.Backend.Length == 0
               ? [new IntentValue(new IntentKey(IntentKey.FrontendState, record.Name), record.State)]
               : OperatorIntent.ServerValues(record.Backend, record.Name, record.State, record.Weight)
           from entry in CreateChangedEntries(intent, values, record.Stamp, record.Node)
           where entry.IsValid
           select entry,
    ];

    private static IEnumerable<IntentEntry> CreateChangedEntries(
        OperatorIntent intent, IEnumerable<IntentValue> values, long stamp, string node) =>
        from value in values
        where intent.ValueOf(value.Key) != value.Value
        select IntentEntry.CreateNext(intent.Entries.GetValueOrDefault(value.Key), value.Key, value.Value, stamp, node);
}
