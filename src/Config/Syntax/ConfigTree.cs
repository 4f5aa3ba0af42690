using System.Collections.Immutable;
using HaActors.Net.Common;
using Hocon;

namespace HaActors.Config.Syntax;

/// <summary>An immutable parsed value. Only this file references the HOCON parser.</summary>
/// <param name="Path">Path in the configuration.</param>
/// <param name="Source">File and line.</param>
internal abstract record ConfigValue(string Path, string Source);

internal sealed record ConfigScalar(string Path, string Source, string Text) : ConfigValue(Path, Source);

internal sealed record ConfigList(string Path, string Source, ImmutableArray<ConfigValue> Items) : ConfigValue(Path, Source);

/// <param name="Fields">In the order of the file.</param>
internal sealed record ConfigObject(string Path, string Source, ImmutableArray<KeyValuePair<string, ConfigValue>> Fields)
    : ConfigValue(Path, Source)
{
    public ConfigValue? Find(string key)
    {
        foreach (var field in Fields)
        {
            if (field.Key == key)
                return field.Value;
        }

        return null;
    }
}

/// <summary>Builds the value tree from a text and substitutes environment variables.</summary>
internal static class ConfigTree
{
    /// <summary>Returns null after adding syntax errors and unknown environment variables to <paramref name="errors"/>.</summary>
    public static ConfigObject? Parse(ConfigText text, ICollection<ConfigError> errors)
    {
        if (text.NestsTooDeep)
        {
            errors.Add(new ConfigError("", null, $"invalid HOCON: nested deeper than {HoconScanner.MaxDepth} levels", text.Lines[0]));
            return null;
        }

        try
        {
            // An empty text is an empty configuration, but the parser refuses it.
            var root = HoconConfigurationFactory.ParseString(string.IsNullOrWhiteSpace(text.Text) ? "{}" : text.Text).Root;
            if (text.FirstReserved is { } at)
            {
                errors.Add(
                    SyntaxError(text, 1 + text.Text.AsSpan(0, at).Count('\n'), $"a value with '{text.Text[at]}' must be in double quotes"));
                return null;
            }

            var tree = (ConfigObject)new Builder(text.Lines.FirstOrDefault(""), errors).Build(root, "", KeyOrigin.From(text));
            return errors.Count == 0 ? tree : null;
        }
        catch (Exception e) when (e is HoconException or HoconParserException or FormatException or InvalidCastException)
        {
            // Strips the path and line number that Hocon 2.0.4 appends to its message. The path contains the value if '=' was forgotten,
            // and the line number ignores includes.
            errors.Add(SyntaxError(text, (e as HoconParserException)?.LineNumber ?? 0, e.Message.Split(" At path '")[0]));
            return null;
        }
        catch (Exception e) when (e is not OutOfMemoryException && !StandIns.IsEmbedded("Hocon.Configuration"))
        {
            // Hocon 2.0.4 fails with arbitrary exceptions on some malformed texts, such as one that ends with '['.
            errors.Add(SyntaxError(text, 0, $"the parser failed with {e.GetType().Name}"));
            return null;
        }
    }

    /// <param name="line">From 1; 0 if it is unknown.</param>
    private static ConfigError SyntaxError(ConfigText text, int line, string message)
    {
        var source = text.Lines.Length == 0 ? "" : text.Lines[Math.Clamp(line, 1, text.Lines.Length) - 1];
        var written = text.Text.Split('\n').ElementAtOrDefault(Math.Max(line, 1) - 1) ?? "";
        var cause = TypoHints.FindLineHint(written) is { Length: > 0 } likely ? likely : MissingBraceHint.Find(text);
        return new ConfigError("", null, $"invalid HOCON: {message.ReplaceLineEndings(" ")}{cause}", source);
    }

    /// <summary>The file and line where a key was last set, together with the origins of its child keys.</summary>
    private sealed class KeyOrigin
    {
        private Dictionary<string, KeyOrigin>? _children;

        public string? Source { get; private set; }

        /// <summary>Builds the tree and returns its root.</summary>
        public static KeyOrigin From(ConfigText text)
        {
            var root = new KeyOrigin();
            foreach (var (statement, line) in text.Statements())
            {
                var origin = root;
                foreach (var key in statement.Path)
                {
                    origin = origin.FindChild(key) ?? ((origin._children ??= [])[key] = new KeyOrigin());
                    origin.Source = text.Lines[line];
                }
            }

            return root;
        }

        public KeyOrigin? FindChild(string key) => _children?.GetValueOrDefault(key);
    }

    /// <param name="start">The source reported for values without a known origin.</param>
    private sealed class Builder(string start, ICollection<ConfigError> errors)
    {
        public ConfigValue Build(HoconValue value, string path, KeyOrigin? origin)
        {
            var source = origin?.Source ?? start;
            return value.Type switch
            {
                HoconType.Object => new ConfigObject(path, source,
                [
                    .. value.GetObject()
                        .Where(f => !IsNull(f.Value.Value))
                        .Select(f => KeyValuePair.Create(f.Key, Build(f.Value.Value, JoinPath(path, f.Key), origin?.FindChild(f.Key)))),
                ]),
                HoconType.Array => new ConfigList(path, source,
                    [.. value.GetArray().Select((item, i) => Build(item, $"{path}[{i}]", origin))]),
                HoconType.Empty => new ConfigScalar(path, source, ""),
                _ => new ConfigScalar(path, source, ValidateEncoding(value.GetString() ?? "", path, source)),
            };
        }

        /// <summary>
        /// Rejects a value that was not valid UTF-8 in the file, because a client or server that receives the value would misinterpret it.
        /// </summary>
        private string ValidateEncoding(string text, string path, string source)
        {
            if (text.Contains(TypoHints.Unreadable))
                errors.Add(new ConfigError(path, null, "contains invalid UTF-8: save the file as UTF-8", source));
            return text;
        }

        /// <summary><c>key = null</c> unsets the key.</summary>
        private static bool IsNull(HoconValue value) => value.Type == HoconType.String && value.GetString() is null;

        private static string JoinPath(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";
    }
}
