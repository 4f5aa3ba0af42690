using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Config.Syntax;

/// <summary>Produces one self-contained text for a configuration, in the operator's own words where that is possible.</summary>
internal static partial class SourceText
{
    /// <summary>
    /// Returns a text for <paramref name="values"/> without the omitted keys. It is the source with its includes pasted in, if that has
    /// exactly these values. Otherwise, for example if it refers to an omitted key, the text is generated.
    /// </summary>
    /// <param name="marks">The comments that enclose the files of an include, by the position of its statement in the source.</param>
    public static string Write(
        ConfigObject values, ConfigText? source, Func<string[], bool> isOmitted, Dictionary<int, (string Begin, string End)>? marks = null)
    {
        marks ??= [];
        var generated = Format(Filter(values, [], isOmitted));
        if (source is not { Errors.IsEmpty: true })
            return generated;

        var text = ConfigLoader.FromText("", Paste(source, [], isOmitted, marks).Trim('\n') + "\n").WithVariables(source.Variables);
        var isFaithful = text.Errors.IsEmpty && ConfigTree.Parse(text, []) is { } parsed
            && Format(parsed) == generated && !RepeatedKeys.FindErrors(text).Any();
        return isFaithful ? text.Text : string.Concat(marks.Values.Select(mark => mark.Begin)) + generated;
    }

    private static string Paste(
        ConfigText file, string[] prefix, Func<string[], bool> isOmitted, Dictionary<int, (string Begin, string End)> marks)
    {
        var pasted = new StringBuilder();
        var done = 0;
        foreach (var statement in file.Scanned.Statements)
        {
            string[] path = [.. prefix, .. statement.Path];
            if (statement.Start < done || (statement.Include is null && !isOmitted(path)))
                continue;

            var before = file.Text[done..statement.Start];
            var end = statement.Include is null ? FindEnd(file.Text, statement) : statement.End;
            var rest = RestOfLine().Match(file.Text, end);
            var isWholeLine = rest.Groups["end"].Success && file.Text.AsSpan(0, statement.Start).TrimEnd(" \t") is [] or [.., '\n'];
            var isMarked = marks.TryGetValue(statement.Start, out var mark);
            pasted.Append(isWholeLine && !isMarked ? CommentsAbove().Replace(before, "") : before).Append(mark.Begin);
            done = end + rest.Length - (isWholeLine ? 0 : rest.Groups["end"].Length);
            foreach (var included in file.Includes.GetValueOrDefault(statement.Start, []))
                pasted.Append(Paste(included, path, isOmitted, []).TrimEnd()).Append('\n');
            pasted.Append(mark.End);
        }

        return pasted.Append(file.Text.AsSpan(done)).ToString();
    }

    private static int FindEnd(string text, HoconStatement statement)
    {
        var end = statement.ValueEnd;
        var depth = text[end - 1] == '{' ? 1 : 0;
        while (depth > 0 && end < text.Length)
        {
            var token = HoconTokenizer.Read(text, end);
            depth += token.Kind switch { TokenKind.OpenBrace => 1, TokenKind.CloseBrace => -1, _ => 0 };
            end = token.End;
        }

        return end;
    }

    private static ConfigObject Filter(ConfigObject block, string[] path, Func<string[], bool> isOmitted) => block with
    {
        Fields =
        [
            .. from each in block.Fields
               where !isOmitted([.. path, each.Key])
               select each.Value is ConfigObject inner ? new(each.Key, Filter(inner, [.. path, each.Key], isOmitted)) : each,
        ],
    };

    private static string Format(ConfigObject block, string indent = "")
    {
        var text = new StringBuilder();
        // The order of ha's own blocks has no meaning, and neither has an empty one.
        var isTop = block.Path is "" or "ha";
        foreach (var (name, value) in isTop ? [.. block.Fields.OrderBy(each => each.Key, StringComparer.Ordinal)] : block.Fields)
        {
            var key = PlainWord().IsMatch(name) ? name : HoconText.Quote(name);
            if (value is not ConfigObject inner)
                text.Append(indent).Append(key).Append(" = ").Append(FormatValue(value)).Append('\n');
            else if (Format(inner, $"{indent}  ") is var content && (content.Length > 0 || !isTop))
                text.Append(indent).Append(key).Append(" {\n").Append(content).Append(indent).Append("}\n");
        }

        return text.ToString();
    }

    private static string FormatValue(ConfigValue value) => value switch
    {
        ConfigList list => $"[{string.Join(", ", list.Items.Select(FormatValue))}]",
        ConfigScalar scalar => HoconText.Quote(scalar.Text),
        _ => $"{{\n{Format((ConfigObject)value)}}}",
    };

    [GeneratedRegex(@"\G[ \t]*,?[ \t]*(?<end>(#.*)?(\n|\z))?")]
    private static partial Regex RestOfLine();

    [GeneratedRegex(@"(^[ \t]*#.*\n)*^[ \t]*\z", RegexOptions.Multiline | RegexOptions.RightToLeft)]
    private static partial Regex CommentsAbove();

    [GeneratedRegex(@"^(?!include)[a-z][a-z0-9-]*\z")]
    private static partial Regex PlainWord();
}
