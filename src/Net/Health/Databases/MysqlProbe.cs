using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Checks MySQL and MariaDB: reads the greeting, starts TLS if configured, and sends a user name. Without a password the check succeeds
/// even if the user is rejected. The check completes the handshake so that it does not count towards max_connect_errors, which would lock
/// this host out (MySQL manual, "Connection Phase Packets"). With a password, the login must succeed.
/// </summary>
internal sealed class MysqlProbe(CheckSettings check, MysqlProbeSettings settings, ProbeTarget server, TimeProvider time)
    : Probe(check, server, time)
{
    private const byte Error = 0xff;
    private const byte Ok = 0;
    private const byte SwitchMethod = 0xfe;
    private const int Capabilities = 0x8201;        // CLIENT_LONG_PASSWORD, CLIENT_PROTOCOL_41, CLIENT_SECURE_CONNECTION
    private const int PluginAuth = 0x80000;     // CLIENT_PLUGIN_AUTH
    private const int MaxPacketSize = 1 << 24;
    private const byte Latin1 = 8;                  // latin1_swedish_ci, which every version knows

    private readonly TlsClient? _tls = settings.Tls is null ? null : new TlsClient(settings.Tls, server, time);

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        var reader = new ReplyReader(connection);
        var packets = new MysqlPackets(connection, reader);
        var first = await packets.ReadAsync(cancel).ConfigureAwait(false);
        if (first[0] == Error)
            return (ProbeCode.L7STS, ReadErrorMessage(first));
        var greeting = MysqlGreeting.Read(first);
        if (settings.Password is not null && greeting.Salt.Length == 0)
            throw ProbeFailure.Malformed("not a greeting from MySQL 5 or later");
        if (_tls is not null)
        {
            if (!greeting.OffersTls)
                throw ProbeFailure.Refused("the server offers no TLS");
            // Plaintext data must not be treated as received over TLS.
            if (reader.HasBufferedData)
                throw ProbeFailure.Malformed("unexpected data before the TLS handshake");
            await packets.SendAsync(BuildHandshakeHeader(), cancel).ConfigureAwait(false);
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        }

        var login = settings.Password is null ? null : new MysqlLogin(connection, packets, settings.Password);
        await packets.SendAsync(BuildHandshakeResponse(login?.InitialResponse(greeting.Salt)), cancel).ConfigureAwait(false);
        var reply = await packets.ReadAsync(cancel).ConfigureAwait(false);
        if (login is not null)
            reply = await login.RunAsync(reply, cancel).ConfigureAwait(false);
        if (settings.Role is { } role)
        {
            if (reply[0] != Ok)
            {
                return (ProbeCode.L7STS, reply[0] == Error ? ReadErrorMessage(reply) : "the check needs a password to query the "
                    + "replication role");
            }
            var result = await new MysqlReplication(packets).CheckAsync(role, cancel).ConfigureAwait(false);
            await packets.QuitAsync(cancel).ConfigureAwait(false);
            return result;
        }

        if (reply[0] == Ok)
            await packets.QuitAsync(cancel).ConfigureAwait(false);
        return reply[0] switch
        {
            Error when login is not null => (ProbeCode.L7STS, ReadErrorMessage(reply)),
            Ok => (ProbeCode.L7OK, greeting.Version),
            SwitchMethod or Error when login is null => (ProbeCode.L7OK, greeting.Version),
            _ => throw ProbeFailure.Malformed("not a MySQL login response"),
        };
    }

    /// <summary>An error packet: 0xff, two bytes of number, the message.</summary>
    internal static string ReadErrorMessage(byte[] packet) =>
        packet.Length > 3 ? ProbeText.ToPrintable(packet.AsSpan(3)) : "the server sent an error without a message";

    /// <summary>Builds the handshake response: the user, the length-prefixed authentication data and the method name.</summary>
    private byte[] BuildHandshakeResponse(byte[]? proof)
    {
        byte[] method = proof is null ? [] : [.. Encoding.ASCII.GetBytes(MysqlLogin.Native), 0];
        return
        [
            .. BuildHandshakeHeader(), .. Encoding.UTF8.GetBytes(settings.User), 0, (byte)(proof?.Length ?? 0), .. proof ?? [], .. method
        ];
    }

    /// <summary>
    /// The start of a handshake response, which is also the complete TLS request: capabilities, packet limit, character set and 23 zero
    /// bytes.
    /// </summary>
    private byte[] BuildHandshakeHeader()
    {
        var head = new byte[32];
        BinaryPrimitives.WriteInt32LittleEndian(
            head, Capabilities | (settings.Password is null ? 0 : PluginAuth) | (_tls is null ? 0 : MysqlGreeting.Tls));
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(4), MaxPacketSize);
        head[8] = Latin1;
        return head;
    }
}
