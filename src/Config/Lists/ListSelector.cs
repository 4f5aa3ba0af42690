using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace HaActors.Config.Lists;

/// <summary>
/// Takes the entries of a list from JSON. A selector is a path such as <c>prefixes[service=EDGE].ip_prefix</c>. An array stands for its
/// items, and an object at the end of the path for the lines of a map.
/// </summary>
internal sealed partial class ListSelector
{
    public const string SyntaxRule = "must be a path such as \"addresses\" or \"prefixes[service=EDGE].ip_prefix\", or \".\" for the root";

    private readonly string _text;
    private readonly List<Step> _steps;
    private bool _hasFound;

    private ListSelector(string text)
    {
        _text = text;
        _steps =
        [
            .. from step in StepPattern().Matches(text)
               select new Step(step.Groups["field"].Value, step.Groups["value"] is { Success: true } value ? value.Value : null),
        ];
    }

    public static bool IsValid(string selector) => SelectorPattern().IsMatch(selector);

    /// <summary>Returns the lines that any of the selectors finds in one JSON value, or in a sequence of them (JSON Lines).</summary>
    /// <exception cref="FormatException">The JSON is invalid, or a selector finds nothing.</exception>
    public static byte[] Select(IEnumerable<string> selectors, ReadOnlySpan<byte> json)
    {
        var all = selectors.Select(text => new ListSelector(text)).ToList();
        var lines = new ArrayBufferWriter<byte>();
        var options = new JsonReaderOptions { AllowMultipleValues = true };
        var reader = new Utf8JsonReader(json.StartsWith("\uFEFF"u8) ? json[3..] : json, options);
        try
        {
            while (reader.Read())
            {
                using var document = JsonDocument.ParseValue(ref reader);
                foreach (var selector in all)
                    selector.Visit(document.RootElement, 0, lines);
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException("it is not valid JSON, or is truncated");
        }

        // The other selectors would hide that the source has renamed a field.
        return all.Find(selector => !selector._hasFound) is { } idle
            ? throw new FormatException($"the selector {idle._text} finds nothing")
            : lines.WrittenSpan.ToArray();
    }

    private static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    };

    private static bool Has(JsonElement value, string text) =>
        value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().Any(item => TextOf(item) == text) : TextOf(value) == text;

    private void Visit(JsonElement value, int depth, IBufferWriter<byte> lines)
    {
        _hasFound |= depth == _steps.Count;
        if (value.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in value.EnumerateArray())
                Visit(item, depth, lines);
        }
        else if (depth == _steps.Count)
        {
            Write(value, lines);
        }
        else if (value.ValueKind == JsonValueKind.Object && value.TryGetProperty(_steps[depth].Field, out var field))
        {
            if (_steps[depth].Required is not { } required)
                Visit(field, depth + 1, lines);
            else if (Has(field, required))
                Visit(value, depth + 1, lines);
        }
    }

    private void Write(JsonElement value, IBufferWriter<byte> lines)
    {
        if (value.ValueKind == JsonValueKind.Object)
        {
            foreach (var pair in value.EnumerateObject())
                WriteLine(TextOf(pair.Value) is { } text && !pair.Name.Any(char.IsWhiteSpace) ? $"{pair.Name} {text}" : null, lines);
        }
        else if (value.ValueKind != JsonValueKind.Null)
        {
            WriteLine(TextOf(value), lines);
        }
    }

    private void WriteLine(string? text, IBufferWriter<byte> lines)
    {
        if (text is null || text.AsSpan().ContainsAnyInRange('\0', '\x1f'))
            throw new FormatException($"the selector {_text} finds a value that is not one line of text");
        Encoding.UTF8.GetBytes(text, lines);
        lines.Write("\n"u8);
    }

    [GeneratedRegex(@"^(?:\.|\.?(?:[\w$@:-]+|(?=\[))(?:\[[\w$@:-]+=[^\]\n]*\]|\.[\w$@:-]+)*)\z")]
    private static partial Regex SelectorPattern();

    [GeneratedRegex(@"\[(?<field>[^=]+)=(?<value>[^\]]*)\]|(?<field>[\w$@:-]+)")]
    private static partial Regex StepPattern();

    /// <param name="Required">Null to enter the field. Otherwise the step keeps the objects whose field has this value.</param>
    private sealed record Step(string Field, string? Required);
}
