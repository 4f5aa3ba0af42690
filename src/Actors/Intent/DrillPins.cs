using System.Collections.Immutable;

namespace HaActors.Actors.Intent;

/// <summary>
/// Makes the pins of a drill temporary. A drill writes each pin together with a marker that has the same stamp and records the previous
/// pin. Any node can then restore that pin. A later command gives the pin another stamp, so the marker no longer applies. Pure.
/// </summary>
internal static class DrillPins
{
    // Not a valid node name. An empty value would be a tombstone.
    private const string Unpinned = "(none)";

    /// <summary>Returns the node whose drill holds a VIP, or null.</summary>
    public static string? HolderOf(OperatorIntent intent, string vip) =>
        intent.Entries.GetValueOrDefault(MarkerKey(vip)) is { Value.Length: > 0 } marker
        && intent.Entries.GetValueOrDefault(PinKey(vip)) is { } pin && pin.Stamp == marker.Stamp && pin.Node == marker.Node
            ? marker.Node
            : null;

    /// <summary>Returns the pins as they are without the drills, by VIP name.</summary>
    public static IEnumerable<KeyValuePair<string, string>> ListOperatorPins(OperatorIntent intent) =>
        from pin in intent.Pins
        let node = HolderOf(intent, pin.Key) is null ? pin.Value : intent.ValueOf(MarkerKey(pin.Key))
        where node != Unpinned
        select KeyValuePair.Create(pin.Key, node);

    /// <summary>Returns a pin together with its marker.</summary>
    public static IEnumerable<IntentValue> Mark(OperatorIntent intent, IntentValue pin)
    {
        var vip = pin.Key.Subject;
        var previous = HolderOf(intent, vip) is null ? intent.Pins.GetValueOrDefault(vip, Unpinned) : intent.ValueOf(MarkerKey(vip));
        var stamp = new[] { pin.Key, MarkerKey(vip) }.Max(key => intent.Entries.GetValueOrDefault(key)?.Stamp ?? 0) + 1;
        return [pin with { MinStamp = stamp }, new IntentValue(MarkerKey(vip), previous, stamp)];
    }

    /// <summary>Returns the values that undo the drills that have ended.</summary>
    /// <param name="hasEnded">Whether the drill of a node has ended.</param>
    public static ImmutableArray<IntentValue> Restore(OperatorIntent intent, Func<string, bool> hasEnded)
    {
        var values = ImmutableArray.CreateBuilder<IntentValue>();
        foreach (var marker in intent.DrillMarkers.Where(marker => hasEnded(marker.Node)))
        {
            if (HolderOf(intent, marker.Subject) is not null)
                values.Add(new IntentValue(PinKey(marker.Subject), marker.Value == Unpinned ? "" : marker.Value));
            values.Add(new IntentValue(marker.Key, ""));
        }

        return values.ToImmutable();
    }

    private static IntentKey PinKey(string vip) => new(IntentKey.Pin, vip);

    private static IntentKey MarkerKey(string vip) => new(IntentKey.DrillPin, vip);
}
