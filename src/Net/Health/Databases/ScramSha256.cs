using System.Security.Cryptography;
using System.Text;

namespace HaActors.Net.Health.Databases;

/// <summary>The client's side of SCRAM-SHA-256 without channel binding (RFC 5802 section 3, RFC 7677), for one login.</summary>
/// <param name="name">The user name to send; may be empty if the enclosing protocol has already sent it.</param>
/// <param name="nonce">Printable, without a comma; new for each login.</param>
internal sealed class ScramSha256(string name, string password, string nonce)
{
    // RFC 7677 section 4 requires at least 4096. This cap bounds the CPU time that a server can demand.
    private const int MaxIterations = 100_000;

    private const string NoChannelBinding = "n,,";

    private byte[] _salted = [];
    private string _authMessage = "";

    /// <summary>Creates a login with a random nonce.</summary>
    public ScramSha256(string name, string password)
        : this(name, password, Convert.ToBase64String(RandomNumberGenerator.GetBytes(18)))
    {
    }

    private string ClientFirstBare => $"n={name.Replace("=", "=3D").Replace(",", "=2C")},r={nonce}";

    /// <summary>The client-first message.</summary>
    public string ClientFirst => NoChannelBinding + ClientFirstBare;

    /// <summary>Builds the client-final message from the server-first message.</summary>
    /// <exception cref="ProbeFailure">The server's message is malformed.</exception>
    public string BuildClientFinal(string serverFirst)
    {
        var fields = serverFirst.Split(',');
        if (fields is not [['r', '=', .. var combinedNonce], ['s', '=', .. var salt], ['i', '=', .. var count], ..]
            || !combinedNonce.StartsWith(nonce, StringComparison.Ordinal) || combinedNonce.Length == nonce.Length
            || !int.TryParse(count, out var iterations)
            || iterations is < 1 or > MaxIterations
            || !TryDecodeBase64(salt, out var saltBytes))
        {
            throw ProbeFailure.Malformed("invalid SCRAM-SHA-256 challenge");
        }
        _salted = Rfc2898DeriveBytes.Pbkdf2(password, saltBytes, iterations, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);
        var withoutProof = $"c={Convert.ToBase64String(Encoding.ASCII.GetBytes(NoChannelBinding))},r={combinedNonce}";
        _authMessage = $"{ClientFirstBare},{serverFirst},{withoutProof}";
        var proof = DeriveKey("Client Key");
        var signature = HMACSHA256.HashData(SHA256.HashData(proof), Encoding.UTF8.GetBytes(_authMessage));
        for (var i = 0; i < proof.Length; i++)
            proof[i] ^= signature[i];
        return $"{withoutProof},p={Convert.ToBase64String(proof)}";
    }

    /// <summary>Whether the server-final message proves that the server knows the password.</summary>
    public bool VerifyServerFinal(string serverFinal) =>
        serverFinal.Split(',')[0]
        == $"v={Convert.ToBase64String(HMACSHA256.HashData(DeriveKey("Server Key"), Encoding.UTF8.GetBytes(_authMessage)))}";

    private byte[] DeriveKey(string use) => HMACSHA256.HashData(_salted, Encoding.ASCII.GetBytes(use));

    private static bool TryDecodeBase64(string text, out byte[] bytes)
    {
        bytes = new byte[text.Length];
        var isBase64 = Convert.TryFromBase64String(text, bytes, out var length);
        bytes = bytes[..length];
        return isBase64 && length > 0;
    }
}
