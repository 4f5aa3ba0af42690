using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>Redis: AUTH if there is a password, PING, QUIT (HAProxy <c>option redis-check</c>, with a login).</summary>
internal sealed class RedisProbe(CheckSettings check, RedisProbeSettings redis, ProbeTarget server, RoleCheck? role, TimeProvider time)
    : Probe(check, server, time)
{
    private readonly TlsClient? _tls = redis.Tls is null ? null : new TlsClient(redis.Tls, check, server, time);

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (_tls is not null)
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        var reader = new ReplyReader(connection);
        connection.QuitMessage = [.. "*1\r\n$4\r\nQUIT\r\n"u8];
        if (redis.Password is { } password)
        {
            string[] arguments = redis.User is { } user ? ["AUTH", user, password] : ["AUTH", password];
            await SendCommandAsync(connection, reader, "+OK", cancel, arguments).ConfigureAwait(false);
        }

        await SendCommandAsync(connection, reader, "+PONG", cancel, "PING").ConfigureAwait(false);
        return role is null
            ? (ProbeCode.L7OK, "PONG")
            : role.Evaluate(await RedisReplication.QueryAsync(reader, cancel).ConfigureAwait(false), connection.Progress);
    }

    private static async Task SendCommandAsync(
        ProbeConnection connection, ReplyReader reader, string expected, CancellationToken cancel, params string[] arguments)
    {
        // RESP: an array of bulk strings, each with its length in bytes.
        var command = new StringBuilder($"*{arguments.Length}\r\n");
        foreach (var argument in arguments)
            command.Append($"${Encoding.UTF8.GetByteCount(argument)}\r\n{argument}\r\n");
        await connection.SendAsync(Encoding.UTF8.GetBytes(command.ToString()), cancel).ConfigureAwait(false);

        var reply = await reader.ReadLineAsync(cancel).ConfigureAwait(false);
        if (reply == expected)
            return;
        throw reply.StartsWith('-')
            ? ProbeFailure.Refused(ProbeText.ToPrintable(reply[1..]))
            : ProbeFailure.Malformed($"unexpected Redis reply: {ProbeText.ToPrintable(reply)}");
    }
}
