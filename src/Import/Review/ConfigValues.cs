using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Import.Review;

/// <summary>Reads parsed values, and formats them for the operator.</summary>
internal static class ConfigValues
{
    /// <summary>A single value counts as a list of one.</summary>
    public static string[] ItemsOf(ConfigValue? value) => value switch
    {
        ConfigScalar scalar => [scalar.Text],
        ConfigList list => [.. list.Items.OfType<ConfigScalar>().Select(item => item.Text)],
        _ => [],
    };

    public static IEnumerable<string> KeysOf(ConfigValue? value) => ((value as ConfigObject)?.Fields ?? []).Select(field => field.Key);

    /// <summary>Returns HOCON on one line, without secrets.</summary>
    public static string Format(ConfigValue? value) => value switch
    {
        ConfigObject block => $"{{ {string.Join(", ", block.Fields.Select(field => $"{field.Key} = {Format(field.Value)}"))} }}",
        ConfigList list => $"[{string.Join(", ", Secrets.Hide(Index(list)).Select(item => HoconText.Quote(item.Value)))}]",
        ConfigScalar scalar => HoconText.Quote(Secrets.Redact(scalar.Path, scalar.Text)),
        _ => "null",
    };

    private static List<WrittenValue> Index(ConfigList list) =>
        [.. ItemsOf(list).Select((item, i) => new WrittenValue($"{list.Path}[{i}]", item, ""))];
}
