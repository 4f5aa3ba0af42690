using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Syntax;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Log;
using HaActors.Proxy.Matching;
using Part = HaActors.Net.Syntax.TemplatePart;

namespace HaActors.Proxy.Rules;

/// <summary>
/// A rule's text with placeholders in HAProxy syntax, such as <c>%[hdr(host),field(1,:),lower]</c>. See <see cref="TemplateSyntax"/>.
/// </summary>
public sealed partial class TextFormat
{
    private readonly (Part Part, byte[] Text, TextConverter[] Converters)[] _parts;

    private TextFormat((Part, byte[], TextConverter[])[] parts) => _parts = parts;

    private bool IsVariable { get; init; }

    /// <summary>The literal parts, without placeholders.</summary>
    public string Literal =>
        string.Concat(_parts.Where(part => part.Part == Part.Literal).Select(part => Encoding.Latin1.GetString(part.Text)));

    internal IEnumerable<TextConverter> Converters => _parts.SelectMany(part => part.Converters);

    /// <summary>True if the text contains a placeholder that is available only in requests.</summary>
    public bool NeedsRequest =>
        _parts.Any(part => part.Part is Part.Method or Part.Path or Part.Query or Part.Uri or Part.Host or Part.Cookie or Part.Parameter);

    /// <summary>True if the text contains a placeholder that is available only after a backend has been selected.</summary>
    public bool NeedsBackend => _parts.Any(part => part.Part is Part.Backend or Part.Server);

    /// <summary>True if the text contains a placeholder that is available only in responses.</summary>
    public bool NeedsResponse => _parts.Any(part => part.Part == Part.Server);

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
        var parts = new List<(Part, byte[], TextConverter[])>();
        var literal = new StringBuilder();
        for (var i = 0; i < text.Length; i++)
        {
            if (hasGroups && text[i] == '\\' && i + 1 < text.Length)
            {
                i++;
                if (char.IsAsciiDigit(text[i]))
                    Add((Part.Group, [(byte)(text[i] - '0')], []));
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

        void Add((Part, byte[], TextConverter[])? place)
        {
            if (literal.Length > 0)
                parts.Add((Part.Literal, Encoding.Latin1.GetBytes(literal.ToString()), []));
            literal.Clear();
            if (place is { } known)
                parts.Add(known);
        }
    }

    /// <summary>True if a text may stand in a request target.</summary>
    public static bool IsUrlText(string text) => !text.Any(c => c is ' ' or '#' or > '~');

    /// <summary>Returns the argument of <c>str</c>.</summary>
    /// <exception cref="FormatException">It is invalid.</exception>
    public static string ValidateConstant(string text) =>
        text.Length > 0 && text.All(character => character is > ' ' and <= '~' && !"\"'(),[]{}".Contains(character))
            ? text
            : throw new FormatException($"str({text}): must be ASCII without spaces, quotes, commas or brackets");

    /// <summary>Returns the template for the value of <c>set-var</c>.</summary>
    internal TextFormat AsVariable() => new(_parts) { IsVariable = true };

    /// <summary>Expands the template for a message. Request placeholders are empty in a response.</summary>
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

    private static bool ReadsMap(TextConverter[] converters) => Array.Exists(converters, static converter => converter.IsMap);

    private int WriteParts(
        scoped ref HeadWriter writer, scoped in MessageView message, CapturePattern? pattern, scoped ReadOnlySpan<byte> matched,
        UriForm form, bool isPath)
    {
        var mark = -1;
        foreach ((var part, var text, var converters) in _parts)
        {
            var start = writer.Length;
            var isInQuery = IsQuery || mark >= 0;
            if (part == Part.Literal)
                writer.Add(text);
            else if (part == Part.Group)
                writer.Add(pattern!.GetGroup(matched, text[0]));
            else if (part == Part.Query && isInQuery)
                WriteParameters(ref writer, message.Query, converters);
            else if (part == Part.ClientSubject)
                WriteClientSubject(ref writer, message, text, converters);
            else if (message.Request is not null && ReadsMap(converters))
                WriteMapLookup(ref writer, message, part, text, converters);
            else
                WriteSample(ref writer, message, part, text, converters, form);
            if (isInQuery && part != Part.Literal)
                EscapeInQuery(ref writer, start, part, converters);
            else if (isPath && ReadsMap(converters) && writer.Written[start..].Contains((byte)'?'))
                mark = start + writer.Written[start..].IndexOf((byte)'?');
        }

        return mark;
    }

    // As in HAProxy, a missing value is not converted, so a client without a certificate does not get the default of a map.
    private void WriteClientSubject(scoped ref HeadWriter writer, scoped in MessageView message, byte[] name, TextConverter[] converters)
    {
        var start = writer.Length;
        if (!ClientSubject.TryWrite(ref writer, message.Client, name))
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
        scoped ref HeadWriter writer, scoped in MessageView message, Part part, byte[] name, TextConverter[] converters)
    {
        var start = writer.Length;
        if (IsHost(part, name) && WriteSample(ref writer, message, part, name, converters, UriForm.NormalizedWithPort))
            return;
        writer.KeepRange(start, 0, 0);
        if (WriteSample(ref writer, message, part, name, converters, UriForm.Normalized))
            return;
        writer.KeepRange(start, 0, 0);
        WriteSample(ref writer, message, part, name, converters, UriForm.Forwarded);
    }

    /// <returns>False if a map had no entry.</returns>
    private static bool WriteSample(
        scoped ref HeadWriter writer, scoped in MessageView message, Part part, byte[] name, TextConverter[] converters, UriForm form)
    {
        var start = writer.Length;
        var exists = false;
        if (part is Part.Header or Part.FullHeader)
            exists = WriteHeader(ref writer, message, name, isWhole: part == Part.FullHeader);
        else if (part == Part.Variable)
            WriteVariable(ref writer, message, name, form);
        else if (part == Part.Constant)
            writer.Add(name);
        else if (part == Part.User)
            writer.Add(message.User);
        else if (part is Part.RequestId or Part.Uuid or Part.Frontend or Part.Backend or Part.Server)
            WriteIdentifier(ref writer, part, message);
        else if (part is Part.Cookie or Part.Parameter)
            exists = WriteNamedValue(ref writer, part, message, name, needsValue: converters is [{ NeedsValue: true }, ..]);
        else if (part < Part.Variable)
            WriteConnectionSample(ref writer, part, message);
        else if (message.Request is not null)
            WriteRequestSample(ref writer, part, message, form);
        if (form != UriForm.Forwarded && IsHost(part, name) && message.Request is { NormalizesHost: true } request)
        {
            var host = request.NormalizeHost(writer.WrittenFrom(start), out var nameLength);
            writer.KeepRange(start, 0, 0);
            writer.Add(form == UriForm.Normalized ? host[..nameLength] : host);
        }

        return TextConverter.ApplyAll(converters, ref writer, start, exists);
    }

    private static bool IsHost(Part part, ReadOnlySpan<byte> name) =>
        part == Part.Host || (part is Part.Header or Part.FullHeader && name.SequenceEqual("host"u8));

    private static void WriteVariable(scoped ref HeadWriter writer, scoped in MessageView message, ReadOnlySpan<byte> name, UriForm form)
    {
        if ((form != UriForm.Forwarded && message.TryGetNormalizedVariable(name, out var value)) || message.TryGetVariable(name, out value))
            writer.Add(value);
    }

    /// <returns>False if the request lacks the cookie or parameter.</returns>
    private static bool WriteNamedValue(
        scoped ref HeadWriter writer, Part part, scoped in MessageView message, ReadOnlySpan<byte> name, bool needsValue)
    {
        if (message.Request is not { } request)
            return false;
        var query = message.Query;
        if (part == Part.Cookie && Cookies.TryFind(message.Bytes, request, name, out var cookie))
            writer.Add(cookie);
        else if (part == Part.Parameter && QueryString.TryFindNext(ref query, name, out var parameter, needsValue))
            writer.Add(parameter);
        else
            return false;
        return true;
    }

    private static void WriteIdentifier(scoped ref HeadWriter writer, Part part, scoped in MessageView message)
    {
        if (part == Part.Uuid)
            writer.Add(default(RequestId).Format(stackalloc byte[RequestId.Length]));
        else if (part == Part.Frontend)
            writer.AddLatin1(message.Client.FrontendName);
        else if (part == Part.Backend)
            writer.AddLatin1(message.State?.BackendName);
        else if (part == Part.Server)
            writer.AddLatin1(message.State?.ServerName);
        else if (message.State is { } request)
            writer.Add(request.Id.Format(stackalloc byte[RequestId.Length]));
    }

    private static void WriteConnectionSample(scoped ref HeadWriter writer, Part part, scoped in MessageView message)
    {
        if (part == Part.ServerName)
        {
            // Use the server name only if it has valid host characters. OpenSSL accepts any bytes, including line breaks.
            if (!message.TlsServerName.ContainsAnyExcept(HeadSyntax.Host))
                writer.Add(message.TlsServerName);
            return;
        }

        if (part is Part.TlsProtocol or Part.TlsCipher)
        {
            writer.Add(part == Part.TlsProtocol ? message.TlsProtocol : message.TlsCipher);
            return;
        }

        if (part == Part.Tls)
        {
            writer.Add(message.IsTls ? (byte)'1' : (byte)'0');
            return;
        }

        var name = part is Part.Source or Part.SourcePort ? message.Source : message.Destination;
        if (part is Part.SourcePort or Part.DestinationPort)
        {
            writer.Add(name.Port);
            return;
        }

        Span<byte> text = stackalloc byte[AddressText.MaxLength];
        var length = AddressText.Write(name.AddressBytes, text);
        writer.Add(text[..length]);
    }

    /// <returns>False if the message lacks the header.</returns>
    private static bool WriteHeader(scoped ref HeadWriter writer, scoped in MessageView message, ReadOnlySpan<byte> name, bool isWhole)
    {
        ReadOnlySpan<byte> last = default;
        var exists = false;
        for (var place = 0; message.TryGetNextHeader(name, ref place, out var value); exists = true)
            last = value;
        writer.Add(isWhole ? last : HeaderItems.GetLastItem(last));
        return exists;
    }

    private static void WriteRequestSample(scoped ref HeadWriter writer, Part part, scoped in MessageView message, UriForm form)
    {
        if (part == Part.Method)
            writer.Add(message.Request!.MethodText(message.Bytes));
        else if (part == Part.Host)
            WriteHeader(ref writer, message, "host"u8, isWhole: true);
        // The target URI of OPTIONS * has an empty path (RFC 9112 section 3.3).
        if (part is Part.Path or Part.Uri && !(form == UriForm.Forwarded && message.RawPath is [(byte)'*']))
            writer.Add(form == UriForm.Forwarded ? message.Path : message.NormalizedPath);
        if (part is not (Part.Query or Part.Uri))
            return;
        var normalized = form == UriForm.Forwarded ? null : message.Normalized;
        writer.Add(normalized is { Differs: true } ? normalized.Url[normalized.Path.Length..] : message.Query);
    }

    private static (Part, byte[], TextConverter[]) ParsePlaceholder(string text)
    {
        var calls = SplitAtCommas(text);
        var (part, name) = ParseVariable(calls[0]);
        return (part, Encoding.ASCII.GetBytes(name), TextConverter.ParseAll(calls.Skip(1)));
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

    private static (Part Part, string Name) ParseVariable(string call)
    {
        var (word, argument) =
            call.IndexOf('(') is > 0 and var open && call.EndsWith(')') ? (call[..open], call[(open + 1)..^1]) : (call, "");
        var variable = TemplateSyntax.VariableTable.FirstOrDefault(each => each.Name == word.Replace('-', '_'));
        if (variable?.Part == Part.ClientSubject)
            return (variable.Part, ClientSubject.Validate(argument));
        if (variable?.Part == Part.Constant)
            return (variable.Part, ValidateConstant(argument));
        if (variable is null || variable.Syntax.Contains('(') != (argument.Length > 0))
            throw new KeywordException(word, "variable", TemplateSyntax.Variables);
        var name = variable.Part is Part.Cookie or Part.Parameter ? argument : argument.ToLowerInvariant();
        return (variable.Part == Part.Header && HeaderItems.IsSingleValued(name) ? Part.FullHeader : variable.Part, name);
    }
}
