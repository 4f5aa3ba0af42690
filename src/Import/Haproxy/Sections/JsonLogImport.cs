using System.Text.Json;
using System.Text.RegularExpressions;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Rewrites HAProxy 3's named log items and <c>%{+json}o</c> as an ordinary format (HAProxy manual, section 8.2.6).</summary>
internal static partial class JsonLogImport
{
    // The variables that a node always writes as a JSON number.
    private static readonly string[] Numbers =
        ["cp", "sp", "Ts", "TR", "Tq", "Tw", "Tc", "Tr", "Ta", "Tt", "ST", "B", "ac", "fc", "bc", "sc", "sq", "bq", "pid"];

    // These are numbers in HAProxy, but a node may write them as 007, +1 or a dash.
    private static readonly string[] PaddedNumbers = ["ms", "rc", "bp"];

    /// <summary>Without the flag json, names have no effect. With it, only the named items are logged.</summary>
    /// <param name="translate">Translates an item without a name. Returns a dash if there is no equivalent.</param>
    public static string Translate(Statement line, Func<string, string> translate, ImportWarnings warnings)
    {
        var items = ItemPattern().Matches(line[1]);
        if (!items.Any(item => item.Groups["value"].Value == "o" && item.Groups["flags"].Value.Contains("+json", StringComparison.Ordinal)))
            return ItemPattern().Replace(line[1], item => translate($"%{item.Groups["flags"]}{item.Groups["value"]}"));
        var fields = items.Where(item => item.Groups["name"].Length > 0).Select(FormatField);
        return $"{{{string.Join(", ", fields)}}}";

        string FormatField(Match item)
        {
            var (variable, type) = (item.Groups["value"].Value, item.Groups["type"].Value);
            var value = translate($"%{variable}");
            var name = $"\"{JsonEncodedText.Encode(item.Groups["name"].Value.Replace("%", "%%"))}\"";
            if (value == "-")
                return $"{name}: null";
            if (Numbers.Contains(variable) && type is "" or "sint")
                return $"{name}: {value}";
            if (type is "sint" or "bool" || (PaddedNumbers.Contains(variable) && type != "str"))
                warnings.AddCosmetic(line, $"log-format {item}", "the value is logged as a JSON string.");
            return $"{name}: \"{value}\"";
        }
    }

    [GeneratedRegex(@"%(?:\((?<name>[^:)]*)(?::(?<type>\w+))?\))?(?<flags>\{[^}]*\})?(?<value>%|[A-Za-z]+|\[[^\]]*\])")]
    private static partial Regex ItemPattern();
}
