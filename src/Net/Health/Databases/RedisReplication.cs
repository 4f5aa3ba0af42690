using System.Globalization;
using System.Text;
using HaActors.Net.Common;

namespace HaActors.Net.Health.Databases;

/// <summary>Queries the replication state of Redis or Valkey.</summary>
internal static class RedisReplication
{
    /// <summary>
    /// Queries the role and lag. A replica does not know its primary's offset, so it reports the time since it last received data.
    /// </summary>
    /// <exception cref="ProbeFailure">The command failed.</exception>
    public static async Task<ReplicationState> QueryAsync(ReplyReader reader, CancellationToken cancel)
    {
        await reader.SendLineAsync("INFO", cancel).ConfigureAwait(false);
        var head = await reader.ReadLineAsync(cancel).ConfigureAwait(false);
        if (head is ['-', .. var error])
            throw RedisSession.ToFailure(error);
        if (head is not ['$', .. var digits] || !ushort.TryParse(digits, CultureInfo.InvariantCulture, out var length))
            throw ProbeFailure.Malformed($"invalid reply to INFO: {ProbeText.ToPrintable(head)}");

        var text = Encoding.Latin1.GetString(await reader.ReadExactlyAsync(length + "\r\n".Length, cancel).ConfigureAwait(false));
        var fields = text.Split("\r\n").Select(line => line.Split(':', 2)).ToLookup(field => field[0], field => field[^1]);
        if (!fields.Contains("role"))
            throw ProbeFailure.Malformed("the reply to INFO has no role");

        // The link has been down "since -1" if it has never been up.
        var replica = Number("master_link_down_since_seconds") == -1 ? ReportedRole.EmptyReplica : ReportedRole.Replica;
        var offset = Number("slave_repl_offset") ?? Number("master_repl_offset");
        var isPrimary = fields["role"].Contains("master");
        var isLinked = fields["master_link_status"].Contains("up");
        return new ReplicationState(isPrimary ? ReportedRole.Primary : replica)
        {
            Source = isPrimary || isLinked ? fields["master_replid"].FirstOrDefault() : null,
            LagSeconds = isLinked ? Number("master_last_io_seconds_ago") : null,
            Position = offset is null ? null : new LogPosition(fields["master_replid"].FirstOrDefault(""), offset.Value),
            Seniority = Number("connected_slaves") ?? 0,
            RunId = fields["run_id"].FirstOrDefault(),
            UptimeSeconds = Number("uptime_in_seconds") ?? 0,
        };

        long? Number(string name) => ReplicationState.ParseNumber(fields[name].FirstOrDefault());
    }
}
