using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace HaActors.Host.Joining;

/// <summary>What a new machine needs to join: a random secret that proves the invitation, and a pin that identifies the inviter.</summary>
/// <param name="Pin">SHA-256 of the SubjectPublicKeyInfo in the inviting node's certificate, as in RFC 7469 section 2.4.</param>
internal sealed record JoinToken(byte[] Secret, byte[] Pin)
{
    public const int SecretBytes = 16;

    private const string Prefix = "ha1-";

    public string Text => Prefix + Base64Url.EncodeToString([.. Secret, .. Pin]);

    /// <summary>Names the token in lists without revealing it.</summary>
    public string Id => Convert.ToHexStringLower(SHA256.HashData(Secret), 0, 4);

    public static JoinToken Create(X509Certificate2 inviter) => new(RandomNumberGenerator.GetBytes(SecretBytes), PinOf(inviter));

    /// <summary>Returns null if the text is not a token.</summary>
    public static JoinToken? Parse(string text)
    {
        if (!text.StartsWith(Prefix, StringComparison.Ordinal) || !Base64Url.IsValid(text.AsSpan(Prefix.Length), out var length)
            || length != SecretBytes + SHA256.HashSizeInBytes)
        {
            return null;
        }

        var bytes = Base64Url.DecodeFromChars(text.AsSpan(Prefix.Length));
        return new JoinToken(bytes[..SecretBytes], bytes[SecretBytes..]);
    }

    public bool Pins(X509Certificate? presented) => presented is X509Certificate2 certificate && PinOf(certificate).SequenceEqual(Pin);

    private static byte[] PinOf(X509Certificate2 certificate) => SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo());
}
