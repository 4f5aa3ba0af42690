using System.Globalization;
using System.Text.RegularExpressions;

namespace HaActors.Import.Keepalived;

/// <summary>A line of a keepalived file after preprocessing.</summary>
internal sealed record KeepalivedLine(string File, int Number, string Text);

/// <summary>
/// Preprocesses a keepalived file as keepalived does (keepalived.conf(5), "Advanced configuration"). It inlines included files, drops lines
/// for other machines (<c>@id</c>), and expands definitions (<c>$NAME=…</c>, also multi-line), sequences and lists.
/// </summary>
internal sealed partial class KeepalivedPreprocessor
{
    private const int MaxDepth = 32;

    // The limit on lines after expansion. ~SEQ repeats a line for each number of a range, but no real configuration has this many
    // addresses.
    private const int MaxLines = 200_000;

    // Two limits: one on the total length of the lines that definitions and sequences expand to, and one on the total length of included
    // files. Without them, expanding a definition or file that refers to itself twice would practically never finish.
    private const int MaxExpandedCharacters = 1_000_000;
    private const int MaxIncludedCharacters = 50_000_000;
    private const int CostOfFile = 1000;
    private const int CostOfStep = 20;      // characters charged per name, line and iteration, so that short ones count too

    private readonly ImportWarnings _warnings;
    private readonly Dictionary<string, string> _values = [];
    private readonly List<KeepalivedLine> _lines = [];
    private long _expandedCharacters;
    private long _includedCharacters;

    private KeepalivedPreprocessor(string id, ImportWarnings warnings)
    {
        Id = id;
        _warnings = warnings;
    }

    /// <summary>The config-id of the machine whose lines are kept.</summary>
    public string Id { get; }

    /// <summary>The machine ids that conditional lines name, in file order.</summary>
    public List<string> Ids { get; } = [];

    public List<KeepalivedLine> OtherMachineLines { get; } = [];

    public IReadOnlyList<KeepalivedLine> Lines => _lines;

    /// <param name="id">keepalived's config-id, by default the first label of the host name.</param>
    public static KeepalivedPreprocessor Read(string file, string text, string id, ImportWarnings warnings)
    {
        var lines = new KeepalivedPreprocessor(id, warnings);
        lines.Process(file, text, 0);
        return lines;
    }

    private void Process(string file, string text, int depth)
    {
        var all = text.ReplaceLineEndings("\n").Split('\n');
        for (var i = 0; i < all.Length && _lines.Count < MaxLines; i++)
        {
            var number = i + 1;
            var line = all[i];
            // A trailing backslash continues a definition on the next line.
            if (DefinitionPattern().IsMatch(ConditionsPattern().Replace(line, "")))
            {
                while (line.TrimEnd().EndsWith('\\') && i + 1 < all.Length)
                    line = line.TrimEnd()[..^1] + "\n" + all[++i];
            }

            Process(new KeepalivedLine(file, number, line), depth);
        }
    }

    private void Process(KeepalivedLine line, int depth)
    {
        var text = line.Text.TrimStart();
        if (text.Length == 0 || _lines.Count >= MaxLines)
            return;
        if (depth > MaxDepth)
        {
            _warnings.AddBlocker(ToStatement(line), "recursion", "not imported: a definition or an included file refers to itself.");
            return;
        }

        if (text[0] is '#' or '!')
        {
            AddLine(line with { Text = text });
        }
        else if (text[0] == '@' && ConditionPattern().Match(text) is { Success: true } condition)
        {
            var isNegated = condition.Groups["not"].Success;
            var id = condition.Groups["id"].Value;
            if (!Ids.Contains(id))
                Ids.Add(id);
            var rest = line with { Text = text[condition.Length..] };
            if (id == Id != isNegated)
                Process(rest, depth + 1);
            else
                OtherMachineLines.Add(rest);
        }
        else if (DefinitionPattern().Match(text) is { Success: true } definition)
        {
            _values[definition.Groups["name"].Value] = text[definition.Length..].Trim(' ', '\t');
        }
        else if (IncludePattern().Match(text) is { Success: true } include)
        {
            IncludeFiles(line, include.Groups["file"].Value.Trim('"'), depth);
        }
        else if (LoopPattern().Match(text) is { Success: true } loop)
        {
            var iterations = LoopIterations(loop.Groups["kind"].Value, loop.Groups["arguments"].Value);
            if (iterations is null)
                _warnings.AddBlocker(ToStatement(line), loop.Value.Trim(), "not imported: the arguments are invalid.");
            foreach (var values in (iterations ?? []).TakeWhile(_ => TryCountExpansion(line, text.Length - loop.Length)))
            {
                foreach (var (name, value) in values)
                    _values[name] = value;
                Process(line with { Text = text[loop.Length..] }, depth + 1);
            }
        }
        else if (ExpandParameters(line, text) is var replaced && replaced != text)
        {
            // Count the whole line towards the expansion limit, because the text around the parameters is copied too.
            foreach (var part in TryCountExpansion(line, text.Length) ? replaced.Split('\n') : [])
                Process(line with { Text = part }, depth + 1);
        }
        else
        {
            AddLine(line);
        }
    }

    private void AddLine(KeepalivedLine line)
    {
        _lines.Add(line);
        if (_lines.Count == MaxLines)
        {
            _warnings.AddBlocker(
                ToStatement(line), "size limit", $"the input has more than {MaxLines:N0} lines. The rest is not imported.");
        }
    }

    private void IncludeFiles(KeepalivedLine line, string pattern, int depth)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(line.File))!;
        var full = Path.Combine(folder, pattern);
        var (directory, name) = (Path.GetDirectoryName(full)!, Path.GetFileName(full));
        string[] files = [];
        try
        {
            files = name.Contains('*') || name.Contains('?')
                ? Directory.Exists(directory) ? Directory.GetFiles(directory, name) : []
                : File.Exists(full) ? [full] : [];
            Array.Sort(files, StringComparer.Ordinal);
            // As in glob(3), a wildcard does not match a leading dot.
            foreach (var file in files.Where(file => name.StartsWith('.') || !Path.GetFileName(file).StartsWith('.')))
            {
                if ((File.GetUnixFileMode(file) & (UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) != 0)
                {
                    _warnings.AddChanged(
                        ToStatement(line), $"include {file}", "not imported: keepalived 2 skips executable files. Run chmod -x to use it.");
                    continue;
                }

                var text = ImportFile.Read(file);
                if (TryAddWithinLimit(
                    ref _includedCharacters, text.Length + CostOfFile, MaxIncludedCharacters, line, "included files have"))
                {
                    Process(file, text, depth + 1);
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _warnings.AddBlocker(ToStatement(line), $"include {pattern}", $"not imported: {error.Message}");
            return;
        }

        if (files.Length == 0)
        {
            _warnings.AddChanged(ToStatement(line), $"include {pattern}", "no such file. Run the import on a machine that has it.",
                blocks: !pattern.Contains('*'));
        }
    }

    /// <summary>Expands <c>$NAME</c> followed by whitespace, and <c>${NAME}</c>. Undefined names are left unchanged.</summary>
    private string ExpandParameters(KeepalivedLine line, string text) => ParameterPattern().Replace(text, found =>
    {
        var name = found.Groups["name"].Value;
        return _values.TryGetValue(name, out var value) ? TryCountExpansion(line, value.Length) ? value : ""
            : name == "_PWD" ? Path.GetDirectoryName(Path.GetFullPath(line.File))!
            : name == "_INSTANCE" ? Id
            : name == "_HASH" ? "\\#"
            : name == "_BANG" ? "\\!"
            : name.StartsWith("_ENV ", StringComparison.Ordinal) ? Environment.GetEnvironmentVariable(name[5..].Trim()) ?? ""
            : found.Value;
    });

    private bool TryCountExpansion(KeepalivedLine line, int characters) =>
        TryAddWithinLimit(
            ref _expandedCharacters, characters + CostOfStep, MaxExpandedCharacters, line, "definitions and sequences expand to");

    /// <summary>Adds characters to a running total. Returns false if it exceeds the limit.</summary>
    private bool TryAddWithinLimit(ref long sum, int cost, int max, KeepalivedLine line, string description)
    {
        if (sum > max)
            return false;
        sum += cost;
        if (sum > max)
        {
            _warnings.AddBlocker(
                ToStatement(line), "size limit", $"{description} more than {max:N0} characters. The rest is not imported.");
        }
        return sum <= max;
    }

    private static IEnumerable<(string Name, string Value)[]>? LoopIterations(string kind, string arguments)
    {
        var parts = ArgumentsPattern().Matches(arguments).Select(part => part.Value.Trim()).Where(part => part.Length > 0).ToArray();
        if (parts.Length < 2)
            return null;
        if (kind == "LST")
        {
            var names = Names(parts[0]);
            return parts.Skip(1).Select(part => names.Zip(Names(part)).ToArray());
        }

        var numbers = parts.Skip(1).Select(Number).OfType<long>().ToArray();
        if (numbers.Length != parts.Length - 1 || numbers.Length > 3)
            return null;
        var last = numbers[^1];
        var first = numbers.Length > 1 ? numbers[0] : last > 0 ? 1 : -1;
        var step = numbers.Length > 2 && numbers[1] != 0 ? numbers[1] : last >= first ? 1 : -1;
        return Enumerable.Range(0, (int)Math.Clamp(((last - first) / step) + 1, 0, MaxLines))
            .Select(round =>
                new[] { (parts[0], (first + (round * step)).ToString(kind == "SEQx" ? "x" : "D", CultureInfo.InvariantCulture)) });

        static string[] Names(string text) => text.Trim('{', '}', ' ').Split(',', StringSplitOptions.TrimEntries);

        static long? Number(string text) => text.StartsWith("0x", StringComparison.Ordinal)
            ? uint.TryParse(text[2..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hex) ? hex : null
            : int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private static Statement ToStatement(KeepalivedLine line) => new(line.File, line.Number, [line.Text]);

    [GeneratedRegex(@"^@(?<not>\^)?(?<id>[^\s@]+)\s+")]
    private static partial Regex ConditionPattern();

    [GeneratedRegex(@"^\s*(@\S+\s+)*")]
    private static partial Regex ConditionsPattern();

    [GeneratedRegex(@"^\s*\$(?<name>[A-Za-z_]\w*)=")]
    private static partial Regex DefinitionPattern();

    [GeneratedRegex(@"^include[rmwba]?\s+(?<file>\S+)")]
    private static partial Regex IncludePattern();

    [GeneratedRegex(@"^~(?<kind>SEQx?|LST)\((?<arguments>[^)]*)\)\s*")]
    private static partial Regex LoopPattern();

    [GeneratedRegex(@"\$(?:(?<name>[A-Za-z_]\w*)(?=\s|$)|\{(?<name>[A-Za-z_]\w*|_ENV\s+\w+)\})")]
    private static partial Regex ParameterPattern();

    [GeneratedRegex(@"\{[^}]*\}|[^,]+")]
    private static partial Regex ArgumentsPattern();
}
