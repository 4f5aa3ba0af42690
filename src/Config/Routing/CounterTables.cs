using HaActors.Net.Model;

namespace HaActors.Config.Routing;

/// <summary>
/// One stick table of HAProxy may need several tables of a node. A suffix tells them apart, and the socket shows them together again. The
/// suffixes are part of the rules' syntax: the import writes them, and the reader stores what they mean in the action.
/// </summary>
internal static class CounterTables
{
    private const string ConnectionSuffix = "-conns";
    private const string CounterSuffix = "-sc";

    /// <summary>Returns the table for the connection counters of a stick table.</summary>
    public static string ForConnections(string stickTable) => stickTable + ConnectionSuffix;

    /// <summary>Returns the table for the keys that one <c>track-sc</c> number counts in a stick table.</summary>
    public static string ForCounter(string stickTable, string number) => stickTable + CounterSuffix + number;

    /// <summary>Splits off a leading <c>size KEYS</c>.</summary>
    /// <exception cref="FormatException">The size is out of range.</exception>
    public static (int? Size, string[] Others) SplitSize(string[] words) => words is ["size", var size, .. var others]
        ? (RuleTokenizer.ParseNumber(size, LimitSettings.MinSize, LimitSettings.MaxSize), others)
        : (null, words);

    public static HttpAction.Track WithStickTable(HttpAction.Track track) =>
        track.Table.EndsWith(ConnectionSuffix, StringComparison.Ordinal)
            ? track with { StickTable = track.Table[..^ConnectionSuffix.Length], IsConnectionRate = true }
            : track;

    public static HttpAction.TrackKey WithStickTable(HttpAction.TrackKey track)
    {
        var suffix = track.Table.LastIndexOf(CounterSuffix, StringComparison.Ordinal);
        var isNumbered = suffix > 0 && suffix + CounterSuffix.Length == track.Table.Length - 1 && char.IsAsciiDigit(track.Table[^1]);
        return isNumbered ? track with { StickTable = track.Table[..suffix] } : track;
    }
}
