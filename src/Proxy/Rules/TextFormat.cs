using System.Runtime.CompilerServices;
using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;
using Part = HaActors.Proxy.Rules.ValueKind;

namespace HaActors.Proxy.Rules;

/// <summary>
/// A rule's text with placeholders in HAProxy syntax, such as <c>%[hdr(host),field(1,:),lower]</c>. See <see cref="RequestValues"/>.
/// </summary>
public sealed partial class TextFormat
{
    private static readonly RequestValue LiteralPart =
        new("", "", "", ValueScope.Connection, static (scoped ref _, scoped in _, _, _) => false) { Kind = Part.Literal };

    private static readonly RequestValue GroupPart = LiteralPart with { Kind = Part.Group };

    private readonly (RequestValue Value, byte[] Text, TextConverter[] Converters)[] _parts;

    private TextFormat((RequestValue, byte[], TextConverter[])[] parts) => _parts = parts;

    private bool IsVariable { get; init; }

    private bool ReadsSentPath { get; init; }

    /// <summary>The literal parts, without placeholders.</summary>
    public string Literal =>
        string.Concat(_parts.Where(part => part.Value.Kind == Part.Literal).Select(part => Encoding.Latin1.GetString(part.Text)));

    internal IEnumerable<TextConverter> Converters => _parts.SelectMany(part => part.Converters);

    /// <summary>The first scope in which all placeholders have a value.</summary>
    public ValueScope Scope => Values.Select(value => value.Scope).DefaultIfEmpty().Max();

    public IEnumerable<RequestValue> Values => _parts.Select(part => part.Value);

    /// <summary>Like <see cref="Parse"/>, but returns null for an invalid placeholder.</summary>
    public static TextFormat? TryParse(string text, bool hasGroups = false)
    {
        try
        {
            return Parse(text, hasGroups);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Parses a template.</summary>
    /// <param name="hasGroups">
    /// True if a backslash and a digit refer to a capture group, and a backslash escapes any other character.
    /// </param>
    /// <exception cref="FormatException">A placeholder is invalid, or its map cannot be read.</exception>
    public static TextFormat Parse(string text, bool hasGroups = false)
    {
        var parts = new List<(RequestValue, byte[], TextConverter[])>();
        var literal = new StringBuilder();
        for (var i = 0; i < text.Length; i++)
        {
            if (hasGroups && text[i] == '\\' && i + 1 < text.Length)
            {
                i++;
                if (char.IsAsciiDigit(text[i]))
                    Add((GroupPart, [(byte)(text[i] - '0')], []));
                else
                    literal.Append(text[i]);
            }
            else if (text[i] != '%')
            {
                literal.Append(text[i]);
            }
            else if (i + 1 < text.Length && text[i + 1] == '%')
            {
                literal.Append('%');
                i++;
            }
            else
            {
                var close = i + 1 < text.Length && text[i + 1] == '[' ? FindClosingBracket(text, i + 2) : -1;
                if (close < 0)
                    throw new FormatException("%: expected %[VARIABLE]; write %% for a percent sign");
                Add(ParsePlaceholder(text[(i + 2)..close]));
                i = close;
            }
        }

        Add(null);
        return new TextFormat([.. parts]);

        void Add((RequestValue, byte[], TextConverter[])? place)
        {
            if (literal.Length > 0)
                parts.Add((LiteralPart, Encoding.Latin1.GetBytes(literal.ToString()), []));
            literal.Clear();
            if (place is { } known)
                parts.Add(known);
        }
    }

    /// <summary>True if a text may stand in a request target.</summary>
    public static bool IsUrlText(string text) => !text.Any(c => c is ' ' or '#' or > '~');

    /// <summary>Returns the template for the value of <c>set-var</c>.</summary>
    internal TextFormat AsVariable() => new(_parts) { IsVariable = true };

    /// <summary>Returns the template that reads the path only as it was sent; null if no placeholder can hold the path.</summary>
    internal TextFormat? WithSentPath() => _parts.Any(part => MayHoldPath(part.Value.Kind)) ? new(_parts) { ReadsSentPath = true } : null;

    /// <summary>Expands the template for a message.</summary>
    /// <param name="pattern">The pattern that supplies the capture groups, if any.</param>
    /// <param name="matched">The text that the pattern has just matched.</param>
    internal void Write(
        scoped ref HeadWriter writer,
        scoped in MessageView message,
        CapturePattern? pattern = null,
        scoped ReadOnlySpan<byte> matched = default,
        UriForm form = UriForm.Forwarded) => WriteParts(ref writer, message, pattern, matched, form, isPath: false);

    /// <summary>Like <see cref="Write"/>, for a path. A map's value is the operator's text, so it may start a query.</summary>
    /// <returns>The offset of that question mark, or -1.</returns>
    internal int WritePath(
        scoped ref HeadWriter writer, scoped in MessageView message, CapturePattern? pattern, scoped ReadOnlySpan<byte> matched) =>
        WriteParts(ref writer, message, pattern, matched, UriForm.Forwarded, isPath: true);

    /// <summary>Writes the two forms of a variable. Only the placeholders that have both are evaluated twice.</summary>
    internal void WriteVariable(scoped ref HeadWriter sent, scoped ref HeadWriter normalized, scoped in MessageView message)
    {
        foreach (var (value, text, converters) in _parts)
        {
            var start = sent.Length;
            WriteValue(ref sent, message, value, text, converters, UriForm.Forwarded, isInQuery: false);
            if (HasForms(value.Kind, text))
                WriteValue(ref normalized, message, value, text, converters, UriForm.Normalized, isInQuery: false);
            else
                normalized.Add(sent.Written[start..]);
        }
    }

    private static bool ReadsMap(TextConverter[] converters) => Array.Exists(converters, static converter => converter.IsMap);

    private static bool MayHoldPath(Part part) => part is Part.Path or Part.Uri or Part.Variable;

    private static bool HasForms(Part part, byte[] name) =>
        part is Part.Path or Part.Query or Part.Uri or Part.Variable || IsHost(part, name);

    private int WriteParts(
        scoped ref HeadWriter writer, scoped in MessageView message, CapturePattern? pattern, scoped ReadOnlySpan<byte> matched,
        UriForm form, bool isPath)
    {
        var mark = -1;
        foreach (var (value, text, converters) in _parts)
        {
            if (value.Kind == Part.Literal)
            {
                writer.Add(text);
                continue;
            }

            var start = writer.Length;
            var isInQuery = IsQuery || mark >= 0;
            if (value.Kind == Part.Group)
                writer.Add(pattern!.GetGroup(matched, text[0]));
            else
                WriteValue(ref writer, message, value, text, converters, form, isInQuery);
            if (isInQuery)
                EscapeInQuery(ref writer, start, value.Kind, converters);
            else if (isPath && ReadsMap(converters) && writer.Written[start..].Contains((byte)'?'))
                mark = start + writer.Written[start..].IndexOf((byte)'?');
        }

        return mark;
    }

    private void WriteValue(
        scoped ref HeadWriter writer, scoped in MessageView message, RequestValue value, byte[] text, TextConverter[] converters,
        UriForm form, bool isInQuery)
    {
        if (value.Kind == Part.Literal)
            writer.Add(text);
        else if (value.Scope == ValueScope.Request && message.Request is null)
            WriteOfRequest(ref writer, message, value, text, converters, form);
        else if (value.Kind == Part.Query && isInQuery)
            WriteParameters(ref writer, message.Query, converters);
        else if (value.Kind == Part.Bytes)
            WriteEscaped(ref writer, message, value, text, converters);
        else if (ReadsSentPath && MayHoldPath(value.Kind))
            WriteSample(ref writer, message, value, text, converters, UriForm.Forwarded);
        else if (message.Request is not null && ReadsMap(converters) && HasForms(value.Kind, text))
            WriteMapLookup(ref writer, message, value, text, converters);
        else
            WriteSample(ref writer, message, value, text, converters, form);
    }

    // Not inlined, so that requests do not pay for the second view.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void WriteOfRequest(
        scoped ref HeadWriter writer, scoped in MessageView response, RequestValue value, byte[] text, TextConverter[] converters,
        UriForm form)
    {
        if (response.State is not null)
            WriteValue(ref writer, response.OfRequest, value, text, converters, form, isInQuery: false);
    }

    private void WriteEscaped(
        scoped ref HeadWriter writer, scoped in MessageView message, RequestValue value, byte[] name, TextConverter[] converters)
    {
        var start = writer.Length;
        if (!value.Write(ref writer, message, name, UriForm.Forwarded))
            return;
        TextConverter.ApplyAll(converters, ref writer, start, exists: true);
        if (IsVariable)
            ValueEscaping.ForVariable(ref writer, start);
        else
            ValueEscaping.ForHeader(ref writer, start);
    }

    /// <summary>
    /// Looks up the path or host in a map and writes the result. The keys tried are, in order: the normalized host with its port, the
    /// normalized form without a port, and the text as it was sent.
    /// </summary>
    private static void WriteMapLookup(
        scoped ref HeadWriter writer, scoped in MessageView message, RequestValue part, byte[] name, TextConverter[] converters)
    {
        var start = writer.Length;
        if (IsHost(part.Kind, name) && WriteSample(ref writer, message, part, name, converters, UriForm.NormalizedWithPort))
            return;
        writer.KeepRange(start, 0, 0);
        if (WriteSample(ref writer, message, part, name, converters, UriForm.Normalized))
            return;
        writer.KeepRange(start, 0, 0);
        WriteSample(ref writer, message, part, name, converters, UriForm.Forwarded);
    }

    /// <returns>False if a map had no entry.</returns>
    private static bool WriteSample(
        scoped ref HeadWriter writer, scoped in MessageView message, RequestValue part, byte[] name, TextConverter[] converters,
        UriForm form)
    {
        var start = writer.Length;
        var exists = part.Kind == Part.Parameter && converters is [{ NeedsValue: true }, ..]
            ? RequestValues.WriteParameter(ref writer, message, name, needsValue: true)
            : part.Write(ref writer, message, name, form);
        if (form != UriForm.Forwarded && IsHost(part.Kind, name) && message.Request is { NormalizesHost: true } request)
        {
            var host = request.NormalizeHost(writer.WrittenFrom(start), out var nameLength);
            writer.KeepRange(start, 0, 0);
            writer.Add(form == UriForm.Normalized ? host[..nameLength] : host);
        }

        return TextConverter.ApplyAll(converters, ref writer, start, exists);
    }

    private static bool IsHost(Part part, ReadOnlySpan<byte> name) =>
        part == Part.Host || (part is Part.Header or Part.FullHeader && name.SequenceEqual("host"u8));

    private static (RequestValue, byte[], TextConverter[]) ParsePlaceholder(string text)
    {
        var calls = SplitAtCommas(text);
        var (value, name) = RequestValue.Parse(calls[0]);
        return (value, name, TextConverter.ParseAll(calls.Skip(1)));
    }

    /// <summary>Splits at commas outside parentheses and brackets.</summary>
    public static List<string> SplitAtCommas(string text)
    {
        var calls = new List<string>();
        var (start, depth) = (0, 0);
        for (var i = 0; i < text.Length; i++)
        {
            depth += NestingChange(text[i]);
            if (text[i] != ',' || depth > 0)
                continue;
            calls.Add(text[start..i]);
            start = i + 1;
        }

        calls.Add(text[start..]);
        return calls;
    }

    /// <summary>
    /// Finds the closing bracket that matches the bracket that is open at position <c>at</c>. Returns -1 if there is none.
    /// </summary>
    private static int FindClosingBracket(string text, int at)
    {
        for (var depth = 1; at < text.Length; at++)
        {
            depth += NestingChange(text[at]);
            if (depth == 0)
                return at;
        }

        return -1;
    }

    private static int NestingChange(char character) => character is '(' or '[' ? 1 : character is ')' or ']' ? -1 : 0;
}
