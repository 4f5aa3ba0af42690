namespace HaActors.Net.Health.Databases;

/// <summary>
/// Reads a server's GTIDs as positions of a <see cref="PairState"/>. They need no privilege, and MariaDB keeps them even if its
/// replication uses file positions.
/// </summary>
internal static class MysqlGtids
{
    public const string Variables = "'gtid_domain_id', 'gtid_binlog_state', 'gtid_slave_pos', 'gtid_mode', 'gtid_executed'";

    // SHOW VARIABLES cuts a value at this length.
    private const int MaxLength = 1024;

    /// <summary>Returns the last transaction of each origin that the server has written or applied.</summary>
    public static List<LogPosition> ListAll(Func<string, string?> variables) =>
    [
        .. from gtid in Split(variables("gtid_binlog_state")).Concat(Split(variables("gtid_slave_pos")))
           let parts = gtid.Split('-')
           where parts.Length == 3
           select new LogPosition($"{parts[0]}-{parts[1]}", ReplicationState.ParseNumber(parts[2]) ?? 0),
        .. from set in Split(variables("gtid_executed"))
           let parts = set.Split(':')
           let untagged = parts.Skip(1).Select(interval => ReplicationState.ParseNumber(interval.Split('-')[^1]))
           select new LogPosition(parts[0], untagged.TakeWhile(end => end is not null).LastOrDefault() ?? 0),
    ];

    /// <summary>Returns the server's last own transaction, with the offset 0 if there is none. Null if it has no GTIDs.</summary>
    public static LogPosition? FindOwn(Func<string, string?> variables)
    {
        var isMariadb = variables("gtid_domain_id") is not null;
        var values = variables(isMariadb ? "gtid_binlog_state" : "gtid_executed");
        if (values is not { Length: < MaxLength } || (!isMariadb && variables("gtid_mode") != "ON"))
            return null;
        var log = isMariadb ? $"{variables("gtid_domain_id")}-{variables("server_id")}" : variables("server_uuid") ?? "";
        return new LogPosition(log, ListAll(variables).Find(position => position.Log == log).Offset);
    }

    /// <summary>Whether one of MySQL's sets, such as <c>UUID:1-5:7:TAG:1,UUID:3</c>, contains all GTIDs of another.</summary>
    public static bool IsSubset(string part, string whole)
    {
        var known = ListIntervals(whole).ToList();
        return ListIntervals(part)
            .All(each => known.Exists(own => own.Origin == each.Origin && own.From <= each.From && own.To >= each.To));
    }

    private static IEnumerable<(string Origin, long From, long To)> ListIntervals(string set)
    {
        foreach (var parts in set.Split(',', StringSplitOptions.TrimEntries).Select(entry => entry.Split(':')))
        {
            var origin = parts[0];
            foreach (var bounds in parts.Skip(1).Select(interval => interval.Split('-')))
            {
                if (ReplicationState.ParseNumber(bounds[0]) is { } from && ReplicationState.ParseNumber(bounds[^1]) is { } to)
                    yield return (origin, from, to);
                else
                    origin = $"{parts[0]}:{bounds[0]}";
            }
        }
    }

    private static string[] Split(string? list) =>
        list is { Length: < MaxLength } ? list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) : [];
}
