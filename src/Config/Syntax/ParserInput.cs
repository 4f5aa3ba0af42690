using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Config.Syntax;

/// <summary>
/// Prepares the files of a configuration for the parser, which reads each one separately and merges the trees. The parser's callback does
/// not know the including file, so each include statement is rewritten to name its files by number. Line numbers do not change.
/// </summary>
/// <param name="pastesIncludes">True for Hocon 2.0.4, in which an included file would override even the keys that follow it.</param>
internal sealed partial class ParserInput(ConfigText main, bool pastesIncludes)
{
    private readonly ILookup<HoconStatement, string> _placeholders = InheritedLists.CreatePlaceholders(main);
    private readonly Dictionary<string, ConfigText> _included = [];

    public bool HasPlaceholders => _placeholders.Count > 0;

    // An empty text is an empty configuration, but the parser refuses it.
    public string ReadMain() => Prepare(main) is var text && string.IsNullOrWhiteSpace(text) ? "{}" : text;

    /// <exception cref="FormatException">The loader has not seen this include.</exception>
    public string ReadInclude(string name) =>
        Prepare(_included.GetValueOrDefault(name) ?? throw new FormatException($"include \"{name}\" is not allowed here"));

    /// <summary>Returns the file that a message of the parser refers to, and the message without the number of that file.</summary>
    public (ConfigText File, string Message) Locate(string message) =>
        (_included.GetValueOrDefault(FileSuffix().Match(message).Groups[1].Value, main), FileSuffix().Replace(message, ")"));

    private string Prepare(ConfigText file)
    {
        var text = new StringBuilder();
        var done = 0;
        foreach (var statement in file.Scanned.Statements)
        {
            text.Append(file.Text, done, statement.Start - done).AppendJoin("", _placeholders[statement]);
            done = statement.Start;
            if (!file.Includes.TryGetValue(statement.Start, out var files))
                continue;
            text.AppendJoin(pastesIncludes ? "" : ", ", files.Select(FormatInclude));
            done = statement.End;
            if ((files.Length == 0 || pastesIncludes) && file.Text.AsSpan(done).StartsWith(','))
                done++;
        }

        return Substitutions.Replace(text.Append(file.Text.AsSpan(done)).ToString(), FindVariable);
    }

    private string? FindVariable(string[] path, string opening)
    {
        var name = string.Join('.', path);
        if (!main.Variables.TryGetValue(name, out var value))
            return null;
        // Another name keeps the parser from reading this process's value.
        return value is null ? $"{opening}{name}-of-the-cluster}}" : HoconText.Quote(value);
    }

    private string FormatInclude(ConfigText file)
    {
        if (pastesIncludes)
            return $"\n{Prepare(file)}\n";
        var name = $"#{_included.Count}";
        _included.Add(name, file);
        return $"include \"{name}\"";
    }

    [GeneratedRegex(@" of (#[0-9]+)\)\z")]
    private static partial Regex FileSuffix();
}
