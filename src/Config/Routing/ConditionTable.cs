using System.Collections.Immutable;
using System.Globalization;
using HaActors.Config.Values;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Syntax;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>
/// The conditions of ACLs and rules. In their syntax descriptions, MATCH is one of beg, end, sub, dir, dom, ip, int, reg and found. RANGE
/// is a number, FIRST-LAST, or a comparison (eq, ge, gt, le, lt) followed by a number. An underscore may replace any hyphen in a keyword.
/// </summary>
internal static class ConditionTable
{
    /// <summary>Makes a condition in mode tcp test the first HTTP request of the connection.</summary>
    public const string FirstRequestPrefix = "first.";

    private const string MatchSuffix = "[-MATCH]";

    /// <summary>HAProxy's other names for the keywords.</summary>
    public static IReadOnlyDictionary<string, string> Aliases { get; } = new Dictionary<string, string>
    {
        ["cook"] = "cookie",
        ["req.cook"] = "cookie",
        ["uri"] = "url",
        ["urlp"] = "query",
        ["url-param"] = "query",
        ["req.ssl-sni"] = "sni",
        ["req-ssl-sni"] = "sni",
        ["req.ssl-alpn"] = "alpn",
    };

    public static ImmutableArray<Entry> Entries { get; } =
    [
        new(
            "host[-MATCH] NAME...",
            "Compares the request's host, ignoring case and port; *.DOMAIN matches all subdomains.",
            "host example.com *.example.com",
            ParseHostName),
        new(
            "path[-MATCH] VALUE...",
            "Compares the request's path without the query.",
            "path-beg /api/",
            call => call.ParseText(HttpSubject.Path)),
        new(
            "url[-MATCH] VALUE...",
            "Compares the request's path and query.",
            "url-beg /search?q=",
            call => call.ParseText(HttpSubject.Url)),
        new(
            "query[-MATCH][(NAME)] [VALUE...]",
            "Compares each decoded query parameter of this name or, without a name, the whole query.",
            "query(lang) de fr",
            call => call.ParseText(HttpSubject.Query) ?? call.ParseNamedText(HttpSubject.QueryParameter)),
        new(
            "cookie[-MATCH](NAME) [VALUE...]",
            "Compares each request cookie of this name, or tests that one exists.",
            "cookie(beta) yes",
            call => call.ParseNamedText(HttpSubject.Cookie)),
        new(
            "query-raw[-MATCH](NAME) [VALUE...]",
            "Like query, but as in HAProxy nothing is decoded, and ; and ? also separate parameters.",
            "query-raw(lang) de",
            call => call.ParseNamedText(HttpSubject.RawQueryParameter)),
        new(
            "cookie-raw[-MATCH](NAME) [VALUE...]",
            "Like cookie, but as in HAProxy commas also separate cookies, except within quotes.",
            "cookie-raw(beta) yes",
            call => call.ParseNamedText(HttpSubject.RawCookie)),
        new(
            "method METHOD...",
            "Compares the request's method.",
            "method GET HEAD",
            call => !call.HasTextOptions && call.Values.All(HttpNames.IsToken) ? call.ParseText(HttpSubject.Method) : null),
        new(
            "hdr[-MATCH](NAME) [VALUE...]",
            "Compares each header of this name and each of its comma-separated values, or tests that one exists.",
            "hdr-sub(User-Agent) -i bot",
            call => call.ParseNamedText(HttpSubject.Header)),
        new(
            "fhdr[-MATCH](NAME) [VALUE...]",
            "Like hdr, but does not split headers at commas.",
            "fhdr-beg(Accept) text/html",
            call => call.ParseNamedText(HttpSubject.FullHeader)),
        new(
            "hdr-cnt(NAME) RANGE...",
            "Compares the number of comma-separated values in all headers of this name.",
            "hdr-cnt(X-Forwarded-For) gt 2",
            call => ParseHeaderCount(call, splitsAtCommas: true)),
        new(
            "fhdr-cnt(NAME) RANGE...",
            "Compares the number of headers of this name.",
            "fhdr-cnt(User-Agent) 0",
            call => ParseHeaderCount(call, splitsAtCommas: false)),
        new(
            "hdr-val(NAME) RANGE...",
            "Compares the number at the start of each comma-separated value of this header; other text counts as 0.",
            "hdr-val(Content-Length) gt 1048576",
            ParseHeaderNumber),
        new(
            "var[-MATCH](NAME) [VALUE...]",
            "Compares a value that set-var has stored, or tests that it exists.",
            "var(txn.site) shop",
            call => call.ParseNamedText(HttpSubject.Variable)),
        new(
            "str[-MATCH](TEXT) [VALUE...]",
            "Compares a fixed text. As the key of a map, it lets a script switch the rule.",
            "str(maintenance),map(/etc/haactors/sites.map) on",
            call => call.ParseValue()),
        new(
            "auth-user[-MATCH] NAME...",
            "Compares the user that an earlier basic-auth rule has verified.",
            "auth-user alice bob",
            call => call.ParseText(HttpSubject.User)),
        new(
            "percent[(VARIABLE)] [FROM-]TO",
            "Selects a share of the traffic at random or, the same on every node, by the hash of a variable.",
            "percent(src) 10",
            ParsePercent),
        new(
            "src NETWORK...",
            "Tests whether the client's address is in one of the networks.",
            "src 10.0.0.0/8 2001:db8::/32",
            call => call is { Argument: null, Values: [_, ..] } ? new HttpCondition.Source([.. call.ParseNetworks()]) : null),
        new(
            "src-rate(TABLE,PERIOD) gt NUMBER",
            "Compares the requests or connections of the client that track-src has counted on this node.",
            "src-rate(all,10s) gt 100",
            call => call.Argument?.Split(',') is [var table, var period] && call.Values is ["gt", var count]
                ? new HttpCondition.Rate(table, RuleTokenizer.ParsePeriod(period.Trim()), RuleTokenizer.ParseNumber(count, 0, int.MaxValue))
                : null),
        new(
            "tracked-rate(TABLE) gt NUMBER",
            "Compares the requests with the key under which a track rule has counted this request.",
            "tracked-rate(keys) gt 100",
            call => call is { Argument: { } table, Values: ["gt", var count] }
                ? new HttpCondition.TrackedRate(table, RuleTokenizer.ParseNumber(count, 0, int.MaxValue))
                : null),
        new(
            "src-conns(TABLE) gt NUMBER",
            "Compares the open connections of the client that track-src has counted on this node.",
            "src-conns(all) gt 10",
            call => call is { Argument: { } table, Values: ["gt", var count] }
                ? new HttpCondition.Connections(table, RuleTokenizer.ParseNumber(count, 0, int.MaxValue))
                : null),
        new(
            "dst-port RANGE...",
            "Compares the port that the client connected to.",
            "dst-port 80 8000-8099",
            call => call.Argument is null ? call.ParseRanges(1, 65535, (first, last) => new HttpCondition.Port(first, last)) : null),
        new(
            "ssl-fc",
            "Tests whether the client uses TLS.",
            "ssl-fc",
            call => call is { Argument: null, Values: [] } ? new HttpCondition.Tls() : null),
        new(
            "ssl-fc-sni[-MATCH] NAME...",
            "Compares the server name of a TLS connection that a frontend in mode http terminates.",
            "ssl-fc-sni www.example.com",
            call => call.ParseText(HttpSubject.TerminatedServerName, ignoreCase: true)),
        new(
            "ssl-c-s-dn[-MATCH][(ATTRIBUTE[,POSITION])] [VALUE...]",
            "Compares the subject of the client's certificate or one of its attributes, or tests that it exists; for mode http.",
            "ssl-c-s-dn(CN) alice bob",
            call => call.ParseValue()),
        new(
            "sni[-MATCH] NAME...",
            "Compares the server name in the ClientHello, in connection-rules of mode tcp.",
            "sni-end .example.com",
            call => call.ParseText(HttpSubject.ServerName, ignoreCase: true)),
        new(
            "alpn[-MATCH] PROTOCOL...",
            "Compares each protocol that the ClientHello offers, in connection-rules of mode tcp.",
            "alpn acme-tls/1",
            call => call.ParseText(HttpSubject.Alpn)),
        new(
            "ssl-hello",
            "Tests whether the client starts with a TLS ClientHello, in connection-rules of mode tcp.",
            "ssl-hello",
            call => call is { Argument: null, Values: [] } ? new HttpCondition.FirstBytes(IsClientHello: true) : null),
        new(
            "req-content",
            "Tests whether the client sends data within inspect-timeout, in connection-rules of mode tcp.",
            "req-content",
            call => call is { Argument: null, Values: [] } ? new HttpCondition.FirstBytes(IsClientHello: false) : null),
        new(
            "req-http",
            "Tests whether the client starts with an HTTP request, in connection-rules of mode tcp.",
            "req-http",
            call => call is { Argument: null, Values: [] } ? new HttpCondition.FirstRequest(null) : null),
        new(
            "payload(OFFSET) HEX...",
            "Compares the bytes at an offset in the client's data, in connection-rules of mode tcp.",
            "payload(0) 5353482d",
            ParsePayload),
        // Listed for the manual. Parse removes the prefix before it searches this table.
        new(
            $"{FirstRequestPrefix}CONDITION",
            "Applies a condition to the client's first HTTP request, in connection-rules of mode tcp.",
            "first.path-beg /files/",
            _ => null),
        new(
            "nbsrv(BACKEND) lt NUMBER",
            "Compares the number of a backend's usable servers.",
            "nbsrv(app) lt 1",
            call => call is { Argument: { } backend, Values: ["lt", var count] }
                ? new HttpCondition.ServersBelow(backend, RuleTokenizer.ParseNumber(count, 1, 10_000))
                : null),
        new(
            "file-exists PATH",
            "Tests whether a file or folder exists on this node; a change takes effect within two seconds.",
            "file-exists /etc/haactors/maintenance",
            ParseFileExists),
        new(
            "stopping",
            "Tests whether this node is draining or stopping.",
            "stopping",
            call => call is { Argument: null, Values: [] } ? new HttpCondition.Stopping() : null),
        new(
            "status RANGE...",
            "Compares the response's status, in response-rules.",
            "status 500-599",
            call => call.Argument is null ? call.ParseRanges(100, 999, (first, last) => new HttpCondition.Status(first, last)) : null),
    ];

    public static bool IsKeyword(string word) => GetKeywords().Contains(word.Replace('_', '-'));

    /// <param name="onFile">Called with each list file.</param>
    /// <exception cref="FormatException">The condition is invalid.</exception>
    public static HttpCondition Parse(string[] words, Action<string> onFile)
    {
        if (words.Length == 0)
            throw new FormatException("the condition is empty; write one such as: path-beg /api/");
        if (words[0].StartsWith(FirstRequestPrefix, StringComparison.Ordinal))
            return ParseFirstRequest([words[0][FirstRequestPrefix.Length..], .. words[1..]], onFile);
        if (DownloadedConditions.TryParse(words, onFile) is { } downloaded)
            return downloaded;
        var condition = words.Contains("-f") ? ListScope.Once(string.Join('\0', words), () => ParseNew(words)) : ParseNew(words);
        foreach (var file in condition.Origin?.Files ?? [])
            onFile(file);
        return condition;
    }

    private static HttpCondition ParseNew(string[] words)
    {
        var call = new ConditionSyntax(words, file => ListFile.Read(file));
        var condition = Parse(call);
        if (!call.HasFile)
            return condition;
        var subject = condition is HttpCondition.Any { Parts.IsEmpty: true } ? (ParseSample(words) as HttpCondition.Text)?.Subject : null;
        var origin = new ListOrigin(string.Join('\0', words), [.. words], [.. call.Files], [.. call.KeyFiles], call.ReadsMap);
        return condition with { Origin = origin with { Subject = subject } };
    }

    /// <summary>Parses a condition as if each file had one address. If that is invalid, the result is never true.</summary>
    public static HttpCondition ParseSample(string[] words)
    {
        try
        {
            return ParseWith(words, _ => [new FileLine("0.0.0.0", Number: 1)]);
        }
        catch (FormatException)
        {
            return new HttpCondition.Any([]);
        }
    }

    /// <summary>Parses a condition without a prefix, with given entries in place of those of its files.</summary>
    /// <exception cref="FormatException">The condition is invalid.</exception>
    public static HttpCondition ParseWith(string[] words, Func<string, List<FileLine>> readFile) =>
        Parse(new ConditionSyntax(words, readFile));

    private static HttpCondition Parse(ConditionSyntax call)
    {
        var keyword = Aliases.GetValueOrDefault(call.Keyword, call.Keyword);
        if (ListAll().FirstOrDefault(each => each.Name == keyword) is not { } entry)
        {
            // Drop the prefix before suggesting a keyword, so that HAProxy's req.hdr and res.hdr both lead to "hdr". This product needs no
            // prefix, because the rule's stage determines whether the request or the response is meant.
            throw RuleErrors.SuggestKeyword(call.Word.Split('.')[^1], GetKeywords()) is { } suggestion
                ? new FormatException($"{call.Word}: unknown condition{suggestion}")
                : new KeywordException(call.Word, "condition", Entries);
        }

        // An empty list file is valid and matches nothing, so that emptying the file does not make a reload fail.
        if (call is { HasFile: true, Values: [] })
            return new HttpCondition.Any([]);
        // The result of a map is a text, whereas the entry of src compares networks.
        if (call is { Keyword: "src", ReadsMap: true } && call.ParseValue() is { } mapped)
            return mapped;
        return (call.HasTextOptions && !entry.Syntax.Contains(MatchSuffix) ? null : entry.Parse(call))
            ?? throw new FormatException(RuleErrors.FormatUsage(call.Word, entry));
    }

    /// <summary>Adds a plain comparison for each request value. An entry of the same name takes precedence.</summary>
    private static IEnumerable<Entry> ListAll() => Entries.Concat(
        from value in RequestValues.All
        let name = value.Name.Replace('_', '-')
        let syntax = $"{name}{MatchSuffix}{value.Syntax[name.Length..]} [VALUE...]"
        select new Entry(syntax, value.Description, $"{value.Example[2..^1]} -m found", call => call.ParseValue()))
        .DistinctBy(each => each.Name);

    private static IEnumerable<string> GetKeywords() =>
        from entry in ListAll()
        from suffix in entry.Syntax.Contains(MatchSuffix) ? new[] { "", "-beg", "-end", "-sub", "-reg" } : [""]
        select entry.Name + suffix;

    private static HttpCondition.FirstRequest ParseFirstRequest(string[] words, Action<string> onFile) =>
        words[0].Split('-', '_', '(', ',')[0] is "path" or "url" or "query" or "cookie" or "method" or "hdr" or "fhdr"
            ? new HttpCondition.FirstRequest(Parse(words, onFile))
            : throw new FormatException($"{FirstRequestPrefix}{words[0]}: expected path, url, query, cookie, method, hdr or fhdr");

    private static HttpCondition.Payload? ParsePayload(ConditionSyntax call)
    {
        if (call is not { Argument: { } offset, Values: [_, ..] values, IgnoresCase: false }
            || !values.All(value => value.Length > 0 && value.Length % 2 == 0 && value.All(char.IsAsciiHexDigit)))
        {
            return null;
        }

        var maxOffset = NodeSettings.MinBufferSize - values.Max(value => value.Length / 2);
        return new HttpCondition.Payload(RuleTokenizer.ParseNumber(offset, 0, maxOffset), values);
    }

    private static HttpCondition? ParseHostName(ConditionSyntax call)
    {
        var parsed = call.ParseText(HttpSubject.Host, ignoreCase: true);
        if (parsed is not HttpCondition.Text { Match: HttpMatch.Exact } test)
            return parsed;
        var names = test.Values.ToLookup(value => value.StartsWith("*.", StringComparison.Ordinal));
        ImmutableArray<string> domains = [.. names[true].Select(value => value[1..])];
        if (names[false].Concat(domains).FirstOrDefault(value => value.AsSpan().ContainsAny("*/,")) is { } invalid)
            throw call.Reject(invalid, "must be a host name or *.DOMAIN; separate several names by spaces");
        return domains.IsEmpty
            ? test
            : new HttpCondition.Any([test with { Values = [.. names[false]] }, test with { Match = HttpMatch.End, Values = domains }]);
    }

    private static HttpCondition? ParseHeaderCount(ConditionSyntax call, bool splitsAtCommas) =>
        call.Argument is { } name && HttpNames.IsToken(name)
            ? call.ParseRanges(0, 1_000_000, (first, last) => new HttpCondition.HeaderCount(name, splitsAtCommas, first, last))
            : null;

    private static HttpCondition? ParseHeaderNumber(ConditionSyntax call) => call.Argument is { } name && HttpNames.IsToken(name)
        ? call.ParseIntegers((first, last) => new HttpCondition.HeaderNumber(name, first, last))
        : null;

    private static HttpCondition? ParseFileExists(ConditionSyntax call)
    {
        var paths = call.Argument is null ? call.Values : call.Values.Add(call.Argument);
        if (paths is not [var path] || call.HasFile || call.IgnoresCase)
            return null;
        return path.StartsWith('/') && !path.Contains("%[", StringComparison.Ordinal) && !path.Any(char.IsControl)
            ? new HttpCondition.FileExists(path)
            : throw new FormatException($"{path}: must be an absolute path without variables");
    }

    private static HttpCondition.Percent? ParsePercent(ConditionSyntax call)
    {
        if (call.Values is not [var range] || range.Split('-') is not { Length: <= 2 } ends)
            return null;
        var key = call.Argument is null ? "" : $"%[{call.Argument}]";
        if (TextFormat.Parse(key).Scope >= ValueScope.Backend)
            throw new FormatException($"{call.Argument}: not available in percent; use a variable of the client or the request");
        var (from, to) = (ends.Length == 1 ? 0 : Share(ends[0]), Share(ends[^1]));
        return from <= to ? new HttpCondition.Percent(key, from, to) : null;

        static double Share(string text) =>
            double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var share) && share <= 100
                ? share
                : throw new FormatException($"{text}: must be a number, 0-100");
    }

    /// <param name="Parse">Returns null if the arguments do not match the condition's syntax.</param>
    internal sealed record Entry(string Syntax, string Description, string Example, Func<ConditionSyntax, HttpCondition?> Parse)
        : SyntaxEntry(Syntax, Description, Example);
}
