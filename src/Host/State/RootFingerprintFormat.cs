using System.Text;

namespace HaActors.Host.State;

/// <summary>Stores the SHA-256 fingerprint of the internal root that the node has used last, so that a start notices another one.</summary>
internal sealed class RootFingerprintFormat : StateFormat<string>
{
    private const string Header = "haactors-root-fingerprint 1";

    public override string Content => "changes of the internal root";

    public override byte[] Encode(string value) => Encoding.UTF8.GetBytes($"{Header}\n{value}\n");

    public override string Decode(byte[] bytes) =>
        Encoding.UTF8.GetString(bytes).Split('\n') is [Header, { Length: 64 } value, ""] && value.All(char.IsAsciiHexDigitLower)
            ? value
            : throw new InvalidDataException($"it must have the line \"{Header}\" and a fingerprint");
}
