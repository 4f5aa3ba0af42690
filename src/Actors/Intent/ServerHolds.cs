using System.Collections.Immutable;

namespace HaActors.Actors.Intent;

/// <summary>
/// Stores that <c>hold-failed-servers</c> has taken a server out. A hold is the ordinary state maint, which every release obeys, and a
/// marker with the same stamp. Any later command for the server's state has another stamp, and so ends the hold. Pure.
/// </summary>
internal static class ServerHolds
{
    private const string Maint = "maint", Held = "held";

    /// <summary>Returns no entries if the server is in maintenance already.</summary>
    public static ImmutableArray<IntentEntry> Create(OperatorIntent intent, string backend, string server, long nowUnixMs, string node)
    {
        var state = new IntentKey(IntentKey.ServerState, $"{backend}/{server}");
        if (intent.ValueOf(state) == Maint)
            return [];

        var earliest = Math.Max(nowUnixMs, IntentShard.MinStampOf(intent.Entries, state));
        IntentEntry[] entries = [CreateNext(state, Maint), CreateNext(state with { Kind = IntentKey.ServerHold }, Held)];
        var stamp = entries.Max(entry => entry.Stamp);
        return [.. entries.Select(entry => entry with { Stamp = stamp })];

        IntentEntry CreateNext(IntentKey key, string value) =>
            IntentEntry.CreateNext(intent.Entries.GetValueOrDefault(key), key, value, earliest, node);
    }

    /// <summary>Returns the markers of the holds that are in effect.</summary>
    public static IEnumerable<IntentEntry> Find(OperatorIntent intent) =>
        from marker in intent.HoldMarkers
        let state = intent.Entries.GetValueOrDefault(marker.Key with { Kind = IntentKey.ServerState })
        where state?.Value == Maint && state.Stamp == marker.Stamp
        select marker;
}
