using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Routing;

/// <summary>Reads <c>acls</c>, which use HAProxy's keywords, and the conditions that combine them.</summary>
internal sealed partial class AclReader
{
    private readonly Section _section;
    private readonly Dictionary<string, HttpCondition> _acls = [];

    public AclReader(Section section)
        : this(section, section.GetBlock("acls"))
    {
    }

    private AclReader(Section section, ConfigObject? acls)
    {
        _section = section;
        foreach (var (name, value) in acls?.Fields ?? [])
        {
            if (!Names.IsEntryName(name) || name is "and" or "or" or "not" or "if")
                section.Reading.Fail(value.Path, name, Names.EntryRule + "; and, or, not and if are reserved", value.Source);
            var lines = value switch
            {
                ConfigScalar scalar => [scalar],
                ConfigList list when list.Items.All(item => item is ConfigScalar) => list.Items.Cast<ConfigScalar>().ToImmutableArray(),
                _ => [],
            };
            if (lines.IsEmpty)
                section.Reading.Fail(value, "must be a condition, or a list of conditions of which one must match");
            var parts = lines.Select(WithoutSkippedFiles).Select(ParseAcl).OfType<HttpCondition>().ToImmutableArray();
            _acls[name] = parts.Length == 1 ? parts[0] : new HttpCondition.Any(parts);
        }
    }

    /// <summary>Returns a reader for a section that has no <c>acls</c>.</summary>
    public static AclReader WithoutNames(Section section) => new(section, acls: null);

    /// <summary>Parses a <see cref="ConditionExpression"/>.</summary>
    /// <param name="at">The value that errors are reported against.</param>
    /// <returns>Null after an error.</returns>
    public HttpCondition? ParseCondition(string expression, ConfigScalar at) => WarnAboutAccents(
        at, Parse(at, onFile => ConditionExpression.Parse(WithoutSkippedFiles(at with { Text = expression }).Text, _acls, onFile)));

    /// <summary>
    /// Runs a parser on a line and reports any error. Records the files that the parser reads, so that a reload detects changes to them.
    /// </summary>
    public T? Parse<T>(ConfigScalar line, Func<Action<string>, T?> parse)
        where T : class => Parse(_section.Reading, line, parse);

    /// <summary>Does the same for a line without a condition.</summary>
    public static T? Parse<T>(ConfigReadContext reading, ConfigScalar line, Func<Action<string>, T?> parse)
        where T : class => RuleErrors.ParseOrReport(reading, line, () =>
        {
            if (RuleTokenizer.Split(line.Text) is null)
                throw new FormatException("a quote is not closed");
            foreach (Match map in MapFilePattern().Matches(line.Text))
            {
                reading.RecordList(line.Path, map.Groups[1].Value);
                MapLines.Validate(reading, line.Path, map.Groups[1].Value);
                DownloadedConditions.RegisterMap(map.Groups[1].Value, call: $"{map.Value})");
            }

            return parse(file => reading.RecordList(line.Path, file));
        });

    /// <summary>In an offline check, replaces each unavailable file by an empty one, so that the rest of the line is validated.</summary>
    public ConfigScalar WithoutSkippedFiles(ConfigScalar line) => WithoutSkippedFiles(_section.Reading, line);

    /// <inheritdoc cref="WithoutSkippedFiles(ConfigScalar)"/>
    public static ConfigScalar WithoutSkippedFiles(ConfigReadContext reading, ConfigScalar line) => reading.IsOffline
        ? line with { Text = FilePattern().Replace(line.Text, file => IsSkipped(reading, file.Value) ? "/dev/null" : file.Value) }
        : line;

    private static bool IsSkipped(ConfigReadContext reading, string word) => reading.TrySkip(word.Trim('"', '\''));

    private HttpCondition? ParseAcl(ConfigScalar line) =>
        Parse(line, onFile => ConditionTable.Parse([.. RuleTokenizer.Split(line.Text)!], onFile));

    // Text that is copied from a file name on macOS has such accents. It looks like the usual form, but has other bytes.
    private HttpCondition? WarnAboutAccents(ConfigScalar at, HttpCondition? condition)
    {
        var values = condition?.Leaves.OfType<HttpCondition.Text>().SelectMany(test => test.Values) ?? [];
        if (values.Any(value => value.AsSpan().ContainsAnyInRange('\u0300', '\u036f')))
        {
            _section.Reading.Warnings.Add($"{at.Path}: a value of the condition or its list has an accent as a separate character "
                + $"(Unicode NFD), so it does not match the usual form of that letter; type it again ({at.Source})");
        }

        return condition;
    }

    // Finds the map files in a rule. Keep this pattern consistent with the map syntax that the template parser accepts.
    [GeneratedRegex(@",map(?:[-_](?:beg|end|ip|reg|str))?\(([^,()]+)")]
    private static partial Regex MapFilePattern();

    // Finds the files of lists and maps.
    [GeneratedRegex("""(?<=\s-f\s+)(?:"[^"]*"|'[^']*'|\S+)|(?<=,map(?:[-_](?:beg|end|ip|reg|str))?\()[^,()]+""")]
    private static partial Regex FilePattern();
}
