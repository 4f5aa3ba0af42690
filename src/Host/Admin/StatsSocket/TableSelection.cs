using System.Globalization;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>The entries that <c>show table</c> or <c>clear table</c> selects: all, one key, or those with certain values.</summary>
internal sealed record TableSelection(string? Key, List<(string Type, Func<long, bool> Holds)> Filters)
{
    /// <param name="words">Those after the table's name.</param>
    /// <param name="types">The data types of the table.</param>
    public static TableSelection Parse(string[] words, HashSet<string> types) => words switch
    {
        [] => new(null, []),
        ["key"] => throw new StatsSocketCommandException("Key value expected"),
        ["key", var key, ..] => new(key, []),
        _ => new(null, [.. words.Chunk(3).Select((filter, i) => ParseFilter(filter, i + 1, types))]),
    };

    private static (string Type, Func<long, bool> Holds) ParseFilter(string[] words, int number, HashSet<string> types)
    {
        if (words[0].Split('.', 2) is not ["data", var type])
        {
            throw new StatsSocketCommandException(
                "Optional argument only supports \"data.<store_data_type>\" <operator> <value> and key <key>");
        }

        if (!types.Contains(type))
            throw Refuse("Data type not stored in this table");
        var isNumber = long.TryParse(words.ElementAtOrDefault(2), CultureInfo.InvariantCulture, out var limit);
        Func<long, bool> holds = words.ElementAtOrDefault(1) switch
        {
            "eq" => value => value == limit,
            "ne" => value => value != limit,
            "le" => value => value <= limit,
            "ge" => value => value >= limit,
            "lt" => value => value < limit,
            "gt" => value => value > limit,
            _ => throw Refuse("Require an operator among \"eq\", \"ne\", \"le\", \"ge\", \"lt\", \"gt\""),
        };
        return isNumber ? (type, holds) : throw Refuse("Require a valid integer value to compare against");

        StatsSocketCommandException Refuse(string reason) => new($"Filter entry #{number}: {reason}");
    }
}
