using System.Globalization;

namespace HaActors.Net.Health;

/// <summary>
/// Compares the positions of a <see cref="PairState"/>. They are written as <c>LOG=OFFSET</c> and separated by spaces. The log is the
/// origin of a GTID, or the ID of the server that has a binary log. Nodes store and exchange this form.
/// </summary>
public static class LogPositions
{
    // The source of a channel that has not connected since its server's start.
    private const string UnknownServer = "0";

    public static string First(string positions) => positions.Split(' ')[0];

    public static bool IsGtid(string position) => position.Contains('-');

    /// <summary>Whether a list reaches a point that is given in one or more ways, of which one is enough.</summary>
    public static bool Reach(string positions, string point) =>
        Parse(point).Any(wanted => wanted.Offset == 0 || OffsetsIn(positions, wanted.Log).Any(offset => offset >= wanted.Offset));

    public static bool Exceed(string positions, string point) =>
        Parse(point).Any(wanted => OffsetsIn(positions, wanted.Log).Any(offset => offset > wanted.Offset));

    /// <summary>Returns the entry of a list for the log of one position, or null.</summary>
    public static string? Find(string positions, string position) => Array.Find(positions.Split(' '), each => HaveOneLog(each, position));

    /// <summary>Adds one position to a list, or replaces the entry for its log.</summary>
    public static string Set(string positions, string position)
    {
        var others = positions.Split(' ').Where(each => each.Length > 0 && !HaveOneLog(each, position));
        return string.Join(' ', others.Append(position).Order(StringComparer.Ordinal));
    }

    private static bool HaveOneLog(string first, string second) => first.Length > 0 && first.Split('=')[0] == second.Split('=')[0];

    private static IEnumerable<long> OffsetsIn(string positions, string log) =>
        Parse(positions).Where(own => own.Log == log || (own.Log == UnknownServer && !IsGtid(log))).Select(own => own.Offset);

    private static IEnumerable<(string Log, long Offset)> Parse(string positions)
    {
        foreach (var position in positions.Split(' '))
        {
            if (position.Split('=') is [var log, var text] && long.TryParse(text, CultureInfo.InvariantCulture, out var offset))
                yield return (log, offset);
        }
    }
}
