using System.Globalization;
using System.Text;
using HaActors.Net.Common;

namespace HaActors.Net.Health.Databases;

/// <summary>Queries the replication state of Redis or Valkey.</summary>
internal static class RedisReplication
{
    /// <summary>
    /// Queries the role and lag. A replica does not know its primary's offset, so its lag is the time since it last received data.
    /// </summary>
    /// <exception cref="ProbeFailure">The command failed.</exception>
    public static async Task<ReplicationState> QueryAsync(ReplyReader reader, CancellationToken cancel)
    {
        await reader.SendLineAsync("INFO replication", cancel).ConfigureAwait(false);
        var head = await reader.ReadLineAsync(cancel).ConfigureAwait(false);
        if (head is ['-', .. var error])
            throw ProbeFailure.Refused(ProbeText.ToPrintable(error));
        if (head is not ['$', .. var digits] || !ushort.TryParse(digits, CultureInfo.InvariantCulture, out var length))
            throw ProbeFailure.Malformed($"invalid reply to INFO: {ProbeText.ToPrintable(head)}");

        var text = Encoding.Latin1.GetString(await reader.ReadExactlyAsync(length + "\r\n".Length, cancel).ConfigureAwait(false));
        var fields = text.Split("\r\n").Select(line => line.Split(':', 2)).ToLookup(field => field[0], field => field[^1]);
        var lag = fields["master_link_status"].Contains("up") ? fields["master_last_io_seconds_ago"].FirstOrDefault() : null;
        return fields["role"].FirstOrDefault() is { } role
            ? new ReplicationState(role != "master", ReplicationState.ParseLag(lag))
            : throw ProbeFailure.Malformed("the reply to INFO has no role");
    }
}
