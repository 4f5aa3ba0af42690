using System.Text;

namespace HaActors.Host.State;

/// <summary>Stores the keys of <see cref="UndecidedSettings"/>, one on each line.</summary>
internal sealed class UndecidedFormat : StateFormat<IReadOnlyCollection<string>>
{
    private const string Header = "haactors-undecided 1";

    public override string Content => "the settings that need a decision";

    public override byte[] Encode(IReadOnlyCollection<string> value) =>
        Encoding.UTF8.GetBytes(string.Concat(value.Prepend(Header).Select(line => $"{line}\n")));

    public override IReadOnlyCollection<string> Decode(byte[] bytes) =>
        Encoding.UTF8.GetString(bytes).Split('\n') is [Header, .. var keys, ""]
            ? keys
            : throw new InvalidDataException($"it must have the line \"{Header}\" and one key on each further line");
}
