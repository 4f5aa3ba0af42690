using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports the HTTP rules and settings whose result differs from HAProxy's.</summary>
internal sealed partial class HttpDifferences(ProxyRoutes routes, ImportWarnings warnings)
{
    private const string PositionLoss = "only the last value of a header can be read, not the value at another position.";

    // The lines of each frontend that affect the rules of its backends.
    private readonly ConcurrentDictionary<HaproxySection, Statement[]> _earlier = [];

    /// <param name="section">A frontend or backend in mode http.</param>
    public void Report(HaproxySection section)
    {
        var upstream = routes.FrontendsOf(section.Name).Where(other => other != section && section.IsBackend)
            .SelectMany(other => _earlier.GetOrAdd(other, _ => [.. other.Lines.Where(AffectsBackends)]))
            .ToList();
        var hasTls = upstream.Concat(section.Binds).Any(line => line.Keyword == "bind" && line.Words.Contains("ssl"));
        var rewrites = upstream.Exists(RewritesPath);
        var firstRewrite = section.Lines.FirstOrDefault(RewritesPath)?.Sequence;
        foreach (var line in section.Lines)
        {
            ReportSetting(line, warnings);
            if (line.Keyword == "http-after-response" && upstream.Exists(other => ChangesSameHeader(other, line)))
                warnings.AddLoss(line, $"{line}", "this rule now runs before the frontend's http-response rule for the same header.");

            if (line.Words.FirstOrDefault(word => word.StartsWith("track-sc", StringComparison.Ordinal)) is { } counter
                && upstream.Exists(other => other.Words.Contains(counter)))
            {
                warnings.AddLoss(line, counter, "requests are counted here even if the frontend already tracks them. Remove one rule.");
            }

            if (line.Keyword is not ("acl" or "http-request" or "use_backend" or "use-server" or "redirect"))
                continue;
            var isAfterRewrite = rewrites || (line.Keyword == "http-request" ? firstRewrite < line.Sequence : firstRewrite is not null);
            ReportSamples(line, hasTls, isAfterRewrite, warnings);
        }
    }

    private static bool AffectsBackends(Statement line) => line.Keyword is "bind" or "http-request" or "tcp-request" or "http-response";

    private static bool ChangesSameHeader(Statement rule, Statement other) =>
        rule.Keyword == "http-response" && rule[2].Equals(other[2], StringComparison.OrdinalIgnoreCase);

    private static bool RewritesPath(Statement line) => line.Keyword == "http-request" && PathActionImport.IsRewrite(line[1]);

    private static void ReportSetting(Statement line, ImportWarnings warnings)
    {
        switch (line.Words)
        {
            case ["http-request", "set-query", var query, ..]:
                if (EscapedValuePattern().IsMatch(query))
                    warnings.AddDifference(line, "set-query escapes & and + in a path or header, so that they stay in their parameter.");
                break;
            case ["http-request", var action, ..] when RewritesPath(line)
                && line[action.StartsWith("set-", StringComparison.Ordinal) ? 2 : 3] is not ['/', ..]:
                warnings.AddDifference(
                    line, "a rewritten path that does not start with a slash gets status 500. HAProxy sends it to the server, "
                        + "and may send an empty path as /.");
                break;
            // Other positions of a list header are not imported at all.
            case ["http-request", var action, var value, ..] when action.StartsWith("set-var(", StringComparison.Ordinal)
                && Sample.Parse(value) is { ReadsPosition: true, Fetch: var fetch }
                && (fetch.Name == "fhdr" || !SampleLocation.IsListHeader(fetch[0])):
                warnings.AddLoss(line, $"{line}", PositionLoss);
                break;
            case ["unique-id-header", ..]:
                warnings.AddDifference(line, "the request ID replaces a header of that name from the client. HAProxy sends both.");
                break;
        }
    }

    private static void ReportSamples(Statement line, bool hasTls, bool isAfterRewrite, ImportWarnings warnings)
    {
        var words = line.WordsFrom(line.Keyword == "acl" ? 2 : 1);
        if (isAfterRewrite && words.Any(OriginalUriPattern().IsMatch))
        {
            warnings.AddLoss(line, $"{line}",
                "this reads the rewritten URI, not the original one. Store the original with set-var before the path is changed.");
        }

        if (hasTls && words.Any(UriPattern().IsMatch))
            warnings.AddDifference(line, "url is always the path and query. In HAProxy it starts with https://HOST for HTTP/2 clients.");
        if (words.Any(word => word.Contains("?%[query]", StringComparison.Ordinal)))
            warnings.AddDifference(line, "?%[query] adds no question mark if the request has no query.");
        if (words.Any(word => word.Contains(",url_dec", StringComparison.Ordinal)))
            warnings.AddDifference(line, "url_dec keeps invalid escapes such as %zz. In HAProxy, a value with one matches no condition.");
        if (words.Any(HeaderPositionPattern().IsMatch))
            warnings.AddLoss(line, $"{line}", PositionLoss);
        if (HeaderCommaPattern().IsMatch(string.Join(' ', words)))
            warnings.AddDifference(line, "hdr patterns can match across commas. HAProxy compares only the values between commas.");
        if (words.Any(WholeHeaderPattern().IsMatch))
            warnings.AddDifference(line, "%[hdr] yields a whole User-Agent, cookie or date. HAProxy yields the text after the last comma.");
    }

    [GeneratedRegex(@"\[(?:path|base|(?:req\.)?f?hdr)|%HP")]
    private static partial Regex EscapedValuePattern();

    [GeneratedRegex(@"capture\.req\.uri|%(?:\{[^}]*\})?H[UP]")]
    private static partial Regex OriginalUriPattern();

    [GeneratedRegex(@"^(?:url(?:_(?:beg|sub|reg|dir|dom|len))?(?:,|$)|replace-uri$)|%\[url[,\]]|%HU")]
    private static partial Regex UriPattern();

    [GeneratedRegex(@"(?:^| )(?:req\.)?hdr(?:_\w+)?\((?!host\))[^)]*\)\S* [^}]*(?:,|-f |\.[*+])", RegexOptions.IgnoreCase)]
    private static partial Regex HeaderCommaPattern();

    [GeneratedRegex(@"%\[(?:req\.)?f?hdr\((?!host,)[^,)]+,(?!-1\))", RegexOptions.IgnoreCase)]
    private static partial Regex HeaderPositionPattern();

    [GeneratedRegex(@"%\[(?:req\.)?hdr\((?:user-agent|cookie|date|if-(?:un)?modified-since)\)", RegexOptions.IgnoreCase)]
    private static partial Regex WholeHeaderPattern();
}
