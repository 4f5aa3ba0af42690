using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Common;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Authenticates to MySQL with mysql_native_password, caching_sha2_password or sha256_password (MySQL manual, "Authentication Methods").
/// The exchange always runs to the server's verdict, even with an empty password. An unfinished one counts towards max_connect_errors,
/// after which the server refuses this host.
/// </summary>
internal sealed class MysqlLogin(ProbeConnection connection, MysqlPackets packets, string password)
{
    /// <summary>The initial method. The server may ask to switch to another.</summary>
    public const string Native = "mysql_native_password";

    private const string CachingSha2 = "caching_sha2_password";
    private const string Sha256 = "sha256_password";
    private const string Ed25519 = "client_ed25519";
    private const int Ed25519SignatureSize = 64;
    private const byte Sha256KeyRequest = 1;
    private const byte CachingSha2KeyRequest = 2;
    private const byte SwitchMethod = 0xfe;
    private const byte AuthMoreData = 1;
    private const byte FastAuthSuccess = 3;
    private const byte PerformFullAuth = 4;

    private readonly byte[] _password = Encoding.UTF8.GetBytes(password);

    /// <summary>The authentication data for the handshake response.</summary>
    public byte[] InitialResponse(ReadOnlySpan<byte> salt) => _password.Length == 0 ? [] : ScrambleNative(_password, salt);

    /// <summary>Completes authentication after the handshake response.</summary>
    /// <param name="reply">The server's reply to that response.</param>
    /// <returns>The server's final packet.</returns>
    /// <exception cref="ProbeFailure">The server requests an unsupported method or violates the protocol.</exception>
    public async Task<byte[]> RunAsync(byte[] reply, CancellationToken cancel)
    {
        // The server may switch twice: to its default method, and then to the account's.
        for (var switches = 0; reply[0] == SwitchMethod && switches < 2; switches++)
        {
            // The request has the method's name, a zero, a new salt and a zero.
            var parts = Encoding.Latin1.GetString(reply, 1, reply.Length - 1).Split('\0', 2);
            reply = await RunMethodAsync(parts[0], Encoding.Latin1.GetBytes(parts[^1].TrimEnd('\0')), cancel).ConfigureAwait(false);
        }

        return reply;
    }

    private Task<byte[]> RunMethodAsync(string method, byte[] salt, CancellationToken cancel) => method switch
    {
        Native => ExchangeAsync(InitialResponse(salt), cancel),
        CachingSha2 or Sha256 when _password.Length == 0 => ExchangeAsync([0], cancel),
        CachingSha2 => RunCachingSha2Async(salt, cancel),
        Sha256 => SendPasswordAsync(Sha256KeyRequest, salt, cancel),
        _ => DeclineAsync(method, cancel),
    };

    private async Task<byte[]> RunCachingSha2Async(byte[] salt, CancellationToken cancel) =>
        await ExchangeAsync(ScrambleSha2(_password, salt), cancel).ConfigureAwait(false) switch
        {
            [AuthMoreData, FastAuthSuccess] => await packets.ReadAsync(cancel).ConfigureAwait(false),
            // This account has not logged in since the server started, so the server has no cached hash.
            [AuthMoreData, PerformFullAuth] => await SendPasswordAsync(CachingSha2KeyRequest, salt, cancel).ConfigureAwait(false),
            var verdict => verdict,
        };

    /// <summary>Sends the password itself: as it is on a private connection, otherwise encrypted with the server's RSA key.</summary>
    private async Task<byte[]> SendPasswordAsync(byte keyRequest, byte[] salt, CancellationToken cancel)
    {
        if (connection.TlsVersion.Length > 0 || (connection.IsUnixSocket && keyRequest == CachingSha2KeyRequest))
            return await ExchangeAsync([.. _password, 0], cancel).ConfigureAwait(false);

        var reply = await ExchangeAsync([keyRequest], cancel).ConfigureAwait(false);
        if (reply[0] != AuthMoreData || salt.Length == 0)
            return reply;
        using var key = RSA.Create();
        key.ImportFromPem(Encoding.ASCII.GetString(reply.AsSpan(1)));
        return await ExchangeAsync(key.Encrypt(Xor([.. _password, 0], salt), RSAEncryptionPadding.OaepSHA1), cancel).ConfigureAwait(false);
    }

    /// <summary>Responds to an unsupported method with empty credentials, so that the server sees a rejected login.</summary>
    private async Task<byte[]> DeclineAsync(string method, CancellationToken cancel)
    {
        await packets.SendAsync(new byte[method == Ed25519 ? Ed25519SignatureSize : 1], cancel).ConfigureAwait(false);
        return _password.Length == 0
            ? await packets.ReadAsync(cancel).ConfigureAwait(false)
            : throw ProbeFailure.Refused($"unsupported authentication plugin {ProbeText.ToPrintable(method)}", RefusalKind.Account);
    }

    private async Task<byte[]> ExchangeAsync(byte[] content, CancellationToken cancel)
    {
        await packets.SendAsync(content, cancel).ConfigureAwait(false);
        return await packets.ReadAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>SHA1(password) XOR SHA1(salt + SHA1(SHA1(password))).</summary>
    private static byte[] ScrambleNative(byte[] password, ReadOnlySpan<byte> salt)
    {
        var hash = SHA1.HashData(password);
        return Xor(hash, SHA1.HashData([.. salt, .. SHA1.HashData(hash)]));
    }

    /// <summary>SHA256(password) XOR SHA256(SHA256(SHA256(password)) + salt).</summary>
    internal static byte[] ScrambleSha2(byte[] password, ReadOnlySpan<byte> salt)
    {
        var hash = SHA256.HashData(password);
        return Xor(hash, SHA256.HashData([.. SHA256.HashData(hash), .. salt]));
    }

    private static byte[] Xor(byte[] bytes, byte[] mask)
    {
        for (var i = 0; i < bytes.Length; i++)
            bytes[i] ^= mask[i % mask.Length];
        return bytes;
    }
}
