using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>Sends commands to Redis or Sentinel (RESP2). An error or an unexpected reply is a <see cref="ProbeFailure"/>.</summary>
internal sealed class RedisSession(ProbeConnection connection)
{
    public ReplyReader Reader { get; } = new(connection);

    /// <summary>Starts TLS and logs in, as far as configured.</summary>
    public async Task OpenAsync(TlsClient? tls, RedisProbeSettings redis, CancellationToken cancel)
    {
        if (tls is not null)
            await connection.StartTlsAsync(tls, cancel).ConfigureAwait(false);
        connection.QuitMessage = [.. "*1\r\n$4\r\nQUIT\r\n"u8];
        if (redis.Password is { } password)
            await ExpectAsync("+OK", redis.User is { } user ? ["AUTH", user, password] : ["AUTH", password], cancel).ConfigureAwait(false);
    }

    public async Task ExpectAsync(string expected, string[] command, CancellationToken cancel)
    {
        var reply = await SendAsync(command, cancel).ConfigureAwait(false);
        if (reply != expected)
            throw Unexpected(reply);
    }

    /// <summary>Sends a command whose reply is an array of strings.</summary>
    public async Task<List<string>> QueryListAsync(string[] command, CancellationToken cancel)
    {
        var count = ParseLength('*', await SendAsync(command, cancel).ConfigureAwait(false));
        List<string> items = [];
        while (items.Count < count)
        {
            var length = ParseLength('$', await Reader.ReadLineAsync(cancel).ConfigureAwait(false));
            items.Add(Encoding.Latin1.GetString(await Reader.ReadExactlyAsync(length + 2, cancel).ConfigureAwait(false), 0, length));
        }

        return items;
    }

    public static ProbeFailure ToFailure(string error) => ProbeFailure.Refused(ProbeText.ToPrintable(error), error.Split(' ') switch
    {
        ["WRONGPASS" or "NOAUTH" or "NOPERM", ..] or ["ERR", "AUTH", ..] or ["ERR", "invalid", "password"] => RefusalKind.Account,
        ["ERR", "max", "number", "of", "clients", ..] => RefusalKind.Full,
        _ => null,
    });

    private static int ParseLength(char type, string line) =>
        line.StartsWith(type) && ushort.TryParse(line.AsSpan(1), out var length) ? length : throw Unexpected(line);

    private static ProbeFailure Unexpected(string reply) => reply.StartsWith('-')
        ? ToFailure(reply[1..])
        : ProbeFailure.Malformed($"unexpected Redis reply: {ProbeText.ToPrintable(reply)}");

    /// <returns>The first line of the reply.</returns>
    private async Task<string> SendAsync(string[] arguments, CancellationToken cancel)
    {
        // An array of bulk strings, each with its length in bytes.
        var command = new StringBuilder($"*{arguments.Length}\r\n");
        foreach (var argument in arguments)
            command.Append($"${Encoding.UTF8.GetByteCount(argument)}\r\n{argument}\r\n");
        await connection.SendAsync(Encoding.UTF8.GetBytes(command.ToString()), cancel).ConfigureAwait(false);
        return await Reader.ReadLineAsync(cancel).ConfigureAwait(false);
    }
}
