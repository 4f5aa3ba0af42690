using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Syntax;

namespace HaActors.Proxy.Log;

/// <summary>
/// The format of a session log line: text with HAProxy's variables (configuration.txt, section 8.2.6). <c>%{+Q}r</c> quotes one variable,
/// <c>%{+Q}o</c> quotes all that follow, and <c>%%</c> is a percent sign. Parsed once and used on the log's thread.
/// </summary>
public sealed partial class LogFormat
{
    public const string Json = "json", Combined = "combined", CombinedWithHost = "vhost_combined";

    public const string TcpText = "%ci:%cp [%t] %ft %b/%s %Tw/%Tc/%Tt %B %ts %ac/%fc/%bc/%sc/%rc %sq/%bq";

    public const string HttpText =
        "%ci:%cp [%tr] %ft %b/%s %TR/%Tw/%Tc/%Tr/%Ta %ST %B %CC %CS %tsc %ac/%fc/%bc/%sc/%rc %sq/%bq %hr %hs %{+Q}r";

    private readonly List<Part> _parts = [];

    private LogFormat()
    {
    }

    /// <summary>HAProxy's httplog format, for requests.</summary>
    public static LogFormat Http { get; } = Parse(HttpText.Replace("%b/%s", "%site/%server"));

    /// <summary>HAProxy's tcplog format, for connections.</summary>
    public static LogFormat Tcp { get; } = Parse(TcpText);

    /// <summary>The names of the supported variables.</summary>
    public static IEnumerable<string> Names => Variables.Select(variable => variable.Name[1..]);

    /// <summary>The variables, each with an example of its value.</summary>
    public static IEnumerable<SyntaxEntry> Variables => LogVariables.All;

    /// <summary>The fields of the format <c>json</c>, each with an example of its value.</summary>
    public static IEnumerable<SyntaxEntry> JsonFields => JsonLogFields.Connection.AddRange(JsonLogFields.Request);

    /// <summary>False if all lines are the same.</summary>
    public bool HasVariables => _parts.Exists(part => part.Variable is not null);

    /// <summary>See <see cref="HeaderVariables.Values"/>. <see cref="Parse"/> does not validate them.</summary>
    public IReadOnlyList<string> Values { get; private set; } = [];

    /// <summary>The headers to capture for <see cref="RequestDetails"/>; null if the format reads no details.</summary>
    internal HeaderCaptures? Details { get; private set; }

    /// <summary>True if the format reads <see cref="SessionRecord.Source"/>, which costs a system call.</summary>
    internal bool NeedsSource { get; private set; }

    /// <summary>True if the format reads <see cref="HttpRecord.Port"/>, which costs a system call.</summary>
    internal bool NeedsPort { get; private init; }

    /// <summary>True if a long request must not cut off the HTTP version or any later field.</summary>
    internal bool NeedsWholeLine { get; private set; }

    private bool IsBuiltInJson { get; init; }

    private bool IsWrittenAsJson { get; init; }

    /// <summary>Returns the format for a value of <c>log-format</c>.</summary>
    internal static LogFormat FromSetting(string text, bool isHttp) => text switch
    {
        "" => isHttp ? Http : Tcp,
        Json => CreateJson(isHttp ? JsonLogFields.Connection.AddRange(JsonLogFields.Request) : JsonLogFields.Connection),
        Combined or CombinedWithHost => isHttp ? CreateCombined(hasHost: text == CombinedWithHost) : Tcp,
        _ => Parse(text),
    };

    /// <summary>Like <see cref="FromSetting"/>, for a frontend that reads a login. Its lines end with the user.</summary>
    internal static LogFormat FromLoginSetting(string text) => text switch
    {
        "" or Combined or CombinedWithHost => Parse(TcpText + " %{+Q,+E}user"),
        Json => CreateJson(JsonLogFields.Connection.Add(JsonLogFields.User)),
        _ => Parse(text),
    };

    /// <exception cref="FormatException">A variable or flag is unknown.</exception>
    public static LogFormat Parse(string text)
    {
        var format = new LogFormat { IsWrittenAsJson = JsonObjectPattern().IsMatch(text) };
        var literal = new StringBuilder();
        var headers = new HeaderVariables();
        var needsDetails = false;
        var defaults = format.IsWrittenAsJson ? LogFlags.Json : LogFlags.None;
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] != '%' || text.AsSpan(i).StartsWith("%%"))
            {
                literal.Append(text[i]);
                if (text[i] == '%')
                    i++;
                continue;
            }

            var flags = defaults;
            if (text.AsSpan(i + 1).StartsWith("{") && text.IndexOf('}', i) is > 0 and var close)
            {
                flags = ApplyFlags(flags, text[(i + 2)..close]);
                i = close;
            }

            if (text.AsSpan(i + 1).StartsWith('['))
            {
                var last = BracketsPattern().Match(text, i + 1) is { Success: true } call
                    ? i + call.Length
                    : throw new FormatException("%[: the closing bracket is missing");
                format.AddText(literal);
                format._parts.Add(new([], headers.Add(text[(i + 1)..(last + 1)]), flags));
                format.NeedsWholeLine = needsDetails = true;
                i = last;
                continue;
            }

            var end = i + 1;
            while (end < text.Length && char.IsAsciiLetterOrDigit(text[end]))
                end++;
            var name = text[(i + 1)..end];
            i = end - 1;
            if (name == "o")
            {
                defaults = flags;
                continue;
            }

            var variable = LogVariables.All.FirstOrDefault(each => each.Name == $"%{name}")
                ?? throw new KeywordException($"%{name}", "log variable", Variables);
            needsDetails |= variable.NeedsDetails;
            format.NeedsSource |= name is "bi" or "bp";
            format.AddText(literal);
            format._parts.Add(new([], variable.Write, flags));
        }

        format.AddText(literal);
        if (needsDetails)
        {
            (format.Details, format.Values) = (headers.CreateCaptures(), headers.Values);
            format.FindSeparators();
        }

        return format;
    }

    /// <summary>Writes a line. As in HAProxy, the spaces around an empty field collapse into one.</summary>
    /// <param name="text">
    /// The request line, captured headers and details, concatenated. <see cref="HttpRecord"/> holds the length of each part.
    /// </param>
    internal void Append(ref LogLineWriter line, in SessionRecord record, ReadOnlySpan<byte> text, LogClock clock)
    {
        foreach (var (literal, variable, flags, plain) in _parts)
        {
            if (variable is null)
            {
                line.Add(literal is [(byte)' ', ..] && line.Written is [.., (byte)' '] ? literal.AsSpan(1) : literal);
                continue;
            }

            var isQuoted = (flags & LogFlags.Quote) != 0;
            if (isQuoted)
                line.Add((byte)'"');
            var start = line.Written.Length;
            line.Flags = flags;
            line.PlainInField = plain;
            variable(ref line, record, text, clock);
            if (isQuoted)
                line.Add((byte)'"');
            else if ((flags & LogFlags.Mandatory) != 0 && line.Written.Length == start)
                line.Add((byte)'-');
        }

        if (record.Http.FieldsLength > 0 && !IsBuiltInJson)
            AppendFields(ref line, record.Http.Fields(text));
    }

    private static LogFormat CreateJson(ImmutableArray<LogField> fields) => new()
    {
        Details = new HeaderVariables().CreateCaptures(),
        IsBuiltInJson = true,
        _parts = { new([], JsonLogFields.CreateObjectWriter(fields)) },
    };

    private static LogFormat CreateCombined(bool hasHost) => new()
    {
        Details = new HeaderVariables().CreateCaptures(),
        NeedsPort = hasHost,
        NeedsWholeLine = true,
        _parts = { new([], hasHost ? CombinedLog.WriteWithHost : CombinedLog.Write) },
    };

    private static LogFlags ApplyFlags(LogFlags flags, string text)
    {
        if (!FlagListPattern().IsMatch(text))
            throw new FormatException($"%{{{text}}}: flags must be Q, E, M or X, each after + or -, as in %{{+Q,+E}}r");
        var isSet = true;
        foreach (var character in text)
        {
            isSet = character == '+' || (isSet && character != '-');
            var flag = character switch
            {
                'Q' => LogFlags.Quote,
                'E' => LogFlags.Escape,
                'M' => LogFlags.Mandatory,
                'X' => LogFlags.Hex,
                _ => LogFlags.None,
            };
            flags = isSet ? flags | flag : flags & ~flag;
        }

        return flags;
    }

    [GeneratedRegex(@"^(?:[+-][QEMX]|[, ])*\z")]
    private static partial Regex FlagListPattern();

    // A converter's regular expression may have brackets too.
    [GeneratedRegex(@"\G\[(?:[^\[\]]|\[[^\]]*\])*\]")]
    private static partial Regex BracketsPattern();

    // Matches the start of a JSON log format: an opening brace and a quoted key, optionally after a prefix such as "@cee:" or %{+E}o.
    [GeneratedRegex("""\{\s*(?:%\{[^}]*\}o\s*)?"[^"]*"\s*:""")]
    private static partial Regex JsonObjectPattern();

    private void AppendFields(ref LogLineWriter line, ReadOnlySpan<byte> fields)
    {
        if (!IsWrittenAsJson || line.Written is not [.., (byte)'}'])
        {
            SiteFields.AppendText(ref line, fields);
            return;
        }

        line.Truncate(line.Written.Length - 1);
        SiteFields.AppendJson(ref line, fields, int.MaxValue);
        line.Add((byte)'}');
    }

    private void AddText(StringBuilder literal)
    {
        if (literal.Length > 0)
            _parts.Add(new(Encoding.UTF8.GetBytes(literal.ToString()), null));
        literal.Clear();
    }

    /// <summary>Outside quotes, the spaces and punctuation in the text before and after a variable delimit its field.</summary>
    private void FindSeparators()
    {
        var quotes = 0;
        for (var i = 0; i < _parts.Count; i++)
        {
            var (text, _, flags, _) = _parts[i];
            quotes += text.AsSpan().Count((byte)'"');
            var isQuoted = quotes % 2 == 1 || (flags & LogFlags.Quote) != 0;
            var before = _parts.Take(i).LastOrDefault(part => part.Variable is null).Text;
            var after = _parts.Skip(i).FirstOrDefault(part => part.Variable is null).Text;
            var separators = string.Concat(Encoding.Latin1.GetString([.. before ?? [], .. after ?? []])
                .Where(each => !char.IsAsciiLetterOrDigit(each) && each is not ('.' or '-' or '_')));
            // A final backslash would escape the closing quote, unless a flag doubles it.
            var special = (flags & (LogFlags.Escape | LogFlags.Json)) == 0 ? "\"#\\" : "\"#";
            _parts[i] = _parts[i] with { Plain = LogLineWriter.PrintableExcept(isQuoted ? special : special + separators) };
        }
    }

    /// <param name="Plain">See <see cref="LogLineWriter.PlainInField"/>.</param>
    private readonly record struct Part(byte[] Text, LogValueWriter? Variable, LogFlags Flags = default, SearchValues<byte>? Plain = null);
}
