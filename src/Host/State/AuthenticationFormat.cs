using System.Text;

namespace HaActors.Host.State;

/// <summary>Stores <see cref="KeyRequirement.AuthenticatedFolder"/>.</summary>
internal sealed class AuthenticationFormat : StateFormat<string>
{
    private const string Header = "haactors-authenticated 1";

    public override string Content => "the use of a cluster key";

    public override byte[] Encode(string value) => Encoding.UTF8.GetBytes($"{Header}\n{value}\n");

    public override string Decode(byte[] bytes) =>
        Encoding.UTF8.GetString(bytes).Split('\n') is [Header, var folder, ""]
            ? folder
            : throw new InvalidDataException($"it must have the line \"{Header}\" and a folder");
}
