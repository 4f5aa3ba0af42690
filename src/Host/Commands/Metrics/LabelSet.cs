using System.Text;

namespace HaActors.Host.Commands.Metrics;

/// <summary>Prometheus labels, formatted once for all samples that have them. The default value has no labels.</summary>
internal readonly struct LabelSet
{
    private readonly byte[]? _text;

    public LabelSet(params ReadOnlySpan<(string Name, string Value)> labels)
    {
        var text = "";
        foreach (var (name, value) in labels)
            text = $"{text}{(text.Length > 0 ? "," : "")}{name}=\"{EscapeValue(value)}\"";
        _text = Encoding.UTF8.GetBytes(text);
    }

    /// <summary>The comma-separated labels as UTF-8, without braces.</summary>
    public ReadOnlySpan<byte> Text => _text;

    private static string EscapeValue(string value) =>
        value.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);
}
