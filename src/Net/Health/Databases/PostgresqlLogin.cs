using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Responds to PostgreSQL's authentication request with SCRAM-SHA-256, MD5 or, over TLS only, a cleartext password (PostgreSQL manual,
/// "Message Flow").
/// </summary>
internal sealed class PostgresqlLogin(ProbeConnection connection, PostgresqlMessages messages, string user, string password)
{
    private const int Done = 0;
    private const int Clear = 3;
    private const int Md5 = 5;
    private const int Sasl = 10;
    private const int SaslContinue = 11;
    private const int SaslFinal = 12;
    private const string Mechanism = "SCRAM-SHA-256";

    /// <param name="request">The body of the first authentication message.</param>
    /// <exception cref="ProbeFailure">The server rejects the login, requests an unsupported method or violates the protocol.</exception>
    public async Task RunAsync(byte[] request, CancellationToken cancel)
    {
        switch (BinaryPrimitives.ReadInt32BigEndian(request))
        {
            case Done:
                return;
            case Clear when connection.TlsVersion.Length == 0:
                throw ProbeFailure.Refused("the server requests a cleartext password, which requires TLS", RefusalKind.Account);
            case Clear:
                await SendAsync([.. Encoding.UTF8.GetBytes(password), 0], cancel).ConfigureAwait(false);
                break;
            case Md5 when request.Length == 8:
                await SendAsync([.. Encoding.ASCII.GetBytes(BuildMd5Response(request[4..])), 0], cancel).ConfigureAwait(false);
                break;
            case Sasl when Encoding.ASCII.GetString(request, 4, request.Length - 4).Split('\0').Contains(Mechanism):
                await RunScramAsync(cancel).ConfigureAwait(false);
                break;
            case var kind:
                throw ProbeFailure.Refused($"unsupported authentication method {kind}", RefusalKind.Account);
        }

        await ReadAuthMessageAsync(Done, cancel).ConfigureAwait(false);
    }

    private async Task RunScramAsync(CancellationToken cancel)
    {
        // The SCRAM user name is empty, because the server ignores it and uses the name from the startup message.
        var scram = new ScramSha256("", password);
        var first = Encoding.ASCII.GetBytes(scram.ClientFirst);
        var length = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(length, first.Length);
        await SendAsync([.. Encoding.ASCII.GetBytes(Mechanism), 0, .. length, .. first], cancel).ConfigureAwait(false);
        var challenge = await ReadAuthMessageAsync(SaslContinue, cancel).ConfigureAwait(false);
        await SendAsync(Encoding.ASCII.GetBytes(scram.BuildClientFinal(challenge)), cancel).ConfigureAwait(false);
        if (!scram.VerifyServerFinal(await ReadAuthMessageAsync(SaslFinal, cancel).ConfigureAwait(false)))
            throw ProbeFailure.Malformed("the server failed to prove that it knows the password");
    }

    /// <summary>Reads the text of the next message, which must be of the given kind.</summary>
    private async Task<string> ReadAuthMessageAsync(int kind, CancellationToken cancel)
    {
        (var type, var body) = await messages.ReadAsync(cancel).ConfigureAwait(false);
        if (type == PostgresqlMessages.Error)
            throw PostgresqlMessages.ToFailure(body);
        return BinaryPrimitives.ReadInt32BigEndian(body) == kind
            ? Encoding.ASCII.GetString(body, 4, body.Length - 4)
            : throw ProbeFailure.Malformed("not a PostgreSQL login response");
    }

    private ValueTask SendAsync(byte[] body, CancellationToken cancel) =>
        connection.SendAsync(PostgresqlMessages.BuildMessage('p', body), cancel);

    /// <summary>Returns "md5" + MD5(MD5(password + user) + salt), with each hash as hexadecimal text.</summary>
    private string BuildMd5Response(byte[] salt)
    {
        var inner = Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(password + user)));
        return "md5" + Convert.ToHexStringLower(MD5.HashData([.. Encoding.ASCII.GetBytes(inner), .. salt]));
    }
}
