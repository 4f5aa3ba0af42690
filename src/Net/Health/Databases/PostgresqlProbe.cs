using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Checks PostgreSQL: SSLRequest if TLS is configured, then StartupMessage. If no password is configured, the server passes if its first
/// reply requests a password, accepts the user or reports an error about the user. With a password the login must succeed, but a database
/// with the user's name need not exist (PostgreSQL manual, "Message Formats").
/// </summary>
internal sealed class PostgresqlProbe(CheckSettings check, PostgresqlProbeSettings settings, ProbeTarget server, TimeProvider time)
    : Probe(check, server, time)
{
    private const int SslRequest = 80877103;
    private const int Protocol3 = 196608;
    private const int LastAuthentication = 12;  // AuthenticationSASLFinal

    // Error classes that affect only this user. All others (too many clients, starting up, disk full) affect every client.
    private const string InvalidAuthorization = "28";
    private const string NoSuchDatabase = "3D";

    private readonly TlsClient? _tls = settings.Tls is null ? null : new TlsClient(settings.Tls, server, time);

    private bool NeedsLogin => settings.Password is not null || settings.Role is not null;

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        var reader = new ReplyReader(connection);
        var messages = new PostgresqlMessages(reader);
        if (_tls is not null)
        {
            await connection.SendAsync(BuildStartupPacket(SslRequest, []), cancel).ConfigureAwait(false);
            var reply = (await reader.ReadExactlyAsync(1, cancel).ConfigureAwait(false))[0];
            if (reply == 'N')
                throw ProbeFailure.Refused("the server offers no TLS");
            if (reply != 'S')
                throw ProbeFailure.Malformed("not a PostgreSQL response to SSLRequest");
            // Plaintext data must not be treated as received over TLS (CVE-2021-23222).
            if (reader.HasBufferedData)
                throw ProbeFailure.Malformed("unexpected data before the TLS handshake");
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        }

        await connection.SendAsync(BuildStartupPacket(Protocol3, StartupParameters()), cancel).ConfigureAwait(false);
        (var type, var body) = await messages.ReadAsync(cancel).ConfigureAwait(false);
        if (type == PostgresqlMessages.Error)
            return EvaluateError(body);
        if (BinaryPrimitives.ReadInt32BigEndian(body) is < 0 or > LastAuthentication)
            throw ProbeFailure.Malformed("not a PostgreSQL response: unknown authentication method");
        if (NeedsLogin)
        {
            var login = new PostgresqlLogin(connection, messages, settings.User, settings.Password ?? "");
            await login.RunAsync(body, cancel).ConfigureAwait(false);
        }

        var result = settings.Role is { } role
            ? (await PostgresqlReplication.QueryAsync(connection, messages, cancel).ConfigureAwait(false)).Evaluate(role)
            : (ProbeCode.L7OK, NeedsLogin ? "logged in" : "authentication offered");
        // Terminate, so that the server does not log a lost connection.
        await connection.SendAsync(PostgresqlMessages.BuildMessage('X', []), cancel).ConfigureAwait(false);
        return result;
    }

    // A query needs a database that exists. By default PostgreSQL would use the one with the user's name.
    private byte[] StartupParameters() => Encoding.UTF8.GetBytes(
        (settings.Database ?? (settings.Role is null ? null : "postgres")) is { } database
            ? $"user\0{settings.User}\0database\0{database}\0\0"
            : $"user\0{settings.User}\0\0");

    /// <summary>Without a password, an error that rejects only this user still shows a working server.</summary>
    private (ProbeCode Code, string Detail) EvaluateError(byte[] body)
    {
        var servesOthers = PostgresqlMessages.ReadErrorClass(body) is InvalidAuthorization or NoSuchDatabase;
        return (!NeedsLogin && servesOthers ? ProbeCode.L7OK : ProbeCode.L7STS, PostgresqlMessages.ReadErrorText(body));
    }

    /// <summary>Builds SSLRequest or StartupMessage, which have no type byte.</summary>
    private static byte[] BuildStartupPacket(int code, byte[] body)
    {
        var message = new byte[8 + body.Length];
        BinaryPrimitives.WriteInt32BigEndian(message, message.Length);
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(4), code);
        body.CopyTo(message, 8);
        return message;
    }
}
