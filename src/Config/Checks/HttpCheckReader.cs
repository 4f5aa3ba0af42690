using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>Reads the HTTP request and the expected response from a <c>check</c> block.</summary>
internal static partial class HttpCheckReader
{
    /// <summary>The check generates these headers itself, from other configuration keys.</summary>
    private static readonly string[] GeneratedHeaders = ["host", "connection", "content-length", "transfer-encoding"];

    public static IReadOnlyDictionary<string, CheckRequestForm> Forms { get; } = new Dictionary<string, CheckRequestForm>
    {
        ["standard"] = CheckRequestForm.Standard,
        ["bare-1.0"] = CheckRequestForm.Bare10,
        ["bare-1.1"] = CheckRequestForm.Bare11,
    };

    public static HttpProbeSettings Read(Section section)
    {
        var method = section.GetMatchingText("method", TokenPattern(), "must be an HTTP method, such as GET");
        var form = section.GetChoice("request-form", Forms);
        var targets = form == CheckRequestForm.Standard ? RequestTargetPattern() : BareTargetPattern();
        var uri = section.GetMatchingText("uri", targets, "must start with '/' and contain no spaces");
        var host = section.GetMatchingText("host", HostPattern(), "must be a host name or address");
        return new HttpProbeSettings(method, uri, host.Length == 0 ? null : host, ReadStatuses(section, "expect-status"))
        {
            RequestForm = form,
            Headers = [.. section.GetList("headers").Select(text => ParseHeader(section, text))],
            Body = section.GetText("body"),
            ExpectedText = section.GetText("expect-string"),
            ExpectedPattern = ReadBodyRegex(section),
            BodyTests = [.. section.GetList("expect-body").Select(text => ReadBodyTest(section, text)).OfType<BodyTest>()],
            DetectsTls = section.GetBool("detect-tls"),
            DrainsOn404 = section.GetBool("disable-on-404"),
            AcceptsInvalidResponse = section.GetBool("accept-invalid-response"),
        };
    }

    public static ImmutableArray<StatusRange> ReadStatuses(Section section, string key)
    {
        var statuses = section.GetList(key);
        if (statuses.IsEmpty && section.Find(key) is ConfigList empty)
            section.Reading.Fail(empty, "must name at least one status");
        return [.. statuses.SelectMany(text => ParseStatusRanges(section, text))];
    }

    private static string ParseHeader(Section section, ConfigScalar text)
    {
        if (!HeaderLinePattern().IsMatch(text.Text))
            section.Reading.Fail(text.Path, null, "must be \"Name: value\" (hidden, as it may hold a password)", text.Source);
        else if (GeneratedHeaders.Contains(text.Text[..text.Text.IndexOf(':')].ToLowerInvariant()))
            section.Reading.Fail(text, "must not set Host (use the host key), Connection, Content-Length or Transfer-Encoding");
        return text.Text;
    }

    private static BodyTest? ReadBodyTest(Section section, ConfigScalar text)
    {
        var isNegated = text.Text.StartsWith("! ", StringComparison.Ordinal);
        if (text.Text[(isNegated ? 2 : 0)..].Split(' ', 2) is not [("string" or "rstring") and var kind, { Length: > 0 } value])
            section.Reading.Fail(text, "must be \"string TEXT\" or \"rstring REGEX\", optionally after \"! \"");
        else if (CheckPatterns.Parse(kind == "string" ? Regex.Escape(value) : value) is { } pattern)
            return new BodyTest(pattern, isNegated);
        else
            section.Reading.Fail(text, CheckPatterns.SyntaxMessage);
        return null;
    }

    private static Regex? ReadBodyRegex(Section section)
    {
        if (section.GetScalar("expect-regex") is not { Text.Length: > 0 } text)
            return null;
        var pattern = CheckPatterns.Parse(text.Text);
        if (pattern is null)
            section.Reading.Fail(text, CheckPatterns.SyntaxMessage);
        return pattern;
    }

    private static ImmutableArray<StatusRange> ParseStatusRanges(Section section, ConfigScalar text)
    {
        var ranges = ImmutableArray.CreateBuilder<StatusRange>();
        foreach (var part in text.Text.Split(','))
        {
            if (TryParseRange(part.Trim(), out var range))
                ranges.Add(range);
            else
                section.Reading.Fail(text, "must be status codes or ranges within 100-599, such as 200 or \"200-299,404\"");
        }

        return ranges.ToImmutable();
    }

    private static bool TryParseRange(string text, out StatusRange range)
    {
        var parts = text.Split('-');
        var max = 0;
        var isValid = Endpoints.TryParseNumber(parts[0], 100, 599, out var min)
            && Endpoints.TryParseNumber(parts[^1], min, 599, out max)
            && parts.Length <= 2;
        range = new StatusRange(min, max);
        return isValid;
    }

    /// <summary>RFC 9110 section 5.6.2: a method is a token.</summary>
    [GeneratedRegex(@"^[A-Za-z0-9!#$%&'*+.^_`|~-]+\z")]
    private static partial Regex TokenPattern();

    [GeneratedRegex(@"^/[!-~]*\z")]
    private static partial Regex RequestTargetPattern();

    [GeneratedRegex(@"^(?:\*|(?:/|https?://)[!-~]*)\z")]
    private static partial Regex BareTargetPattern();

    [GeneratedRegex(@"^[A-Za-z0-9._:\[\]-]*\z")]
    private static partial Regex HostPattern();

    [GeneratedRegex(@"^[A-Za-z0-9!#$%&'*+.^_`|~-]+: ?\P{Cc}*\z")]
    private static partial Regex HeaderLinePattern();
}
