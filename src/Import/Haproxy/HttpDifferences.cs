using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports where the HTTP messages that a node accepts and sends differ from HAProxy's.</summary>
internal static partial class HttpDifferences
{
    /// <param name="section">A frontend or backend in mode http.</param>
    public static void Report(HaproxySection section, ImmutableArray<HaproxySection> all, ImportWarnings warnings)
    {
        if (section.IsFrontend)
            ReportForwarding(section.Head, warnings);
        var upstream = all.Where(other => other != section && other.IsFrontend && section.IsBackend && other.MayUse(section.Name)).ToList();
        var hasTls = upstream.Append(section).SelectMany(other => other.Binds).Any(bind => bind.Words.Contains("ssl"));
        if (section.Binds.FirstOrDefault(OffersHttp2) is { } http2)
        {
            warnings.AddDifference(http2,
                "with HTTP/2, rules and servers see a default port in Host, such as :443 from gRPC clients. HAProxy removes it. Add "
                + "the port to host conditions, or set host-matching = normalized.");
        }

        var rewrites = upstream.SelectMany(other => other.Lines).Any(RewritesPath);
        var firstRewrite = section.Lines.FirstOrDefault(RewritesPath)?.Sequence;
        foreach (var line in section.Lines)
        {
            ReportSetting(line, warnings);
            if (ReadsPath(line))
            {
                warnings.AddDifference(line, "rules read the normalized path, so //a and /%61 match /a. ..; counts as a dot segment. "
                    + "Once a rule, a redirect or stats "
                    + "uri has read a path with a dot segment, even an encoded one, it is forwarded normalized, including every %2F: "
                    + "/b/../a becomes /a, and /d/x%2F. becomes /d/x/. Conditions on url and query also match ?%61 as ?a. "
                    + "Set path-matching = raw for HAProxy's behaviour.");
            }

            if (line.Words.FirstOrDefault(word => word.StartsWith("track-sc", StringComparison.Ordinal)) is { } counter
                && upstream.SelectMany(other => other.Lines).Any(other => other.Words.Contains(counter)))
            {
                warnings.AddChanged(line, counter, "requests are counted here even if the frontend already tracks them. Remove one rule.");
            }

            if (line.Keyword is not ("acl" or "http-request" or "use_backend" or "use-server" or "redirect"))
                continue;
            var isAfterRewrite = rewrites || (line.Keyword == "http-request" ? firstRewrite < line.Sequence : firstRewrite is not null);
            ReportSamples(line, hasTls, isAfterRewrite, warnings);
        }
    }

    private static bool OffersHttp2(Statement bind) => bind.Words.Any(word => word.Split(',').Contains("h2"))
        || (bind.Words.Contains("ssl") && !bind.Words.Any(word => word is "alpn" or "no-alpn"));

    private static bool ReadsPath(Statement line) => line.Words switch
    {
        ["stats", ..] or ["redirect", "scheme" or "prefix", ..] or ["http-request", "redirect", "scheme" or "prefix", ..] => true,
        ["server" or "default-server", ..] => line.Words.Contains("redir"),
        ["acl", ..] => line.WordsFrom(2).Any(PathSamplePattern().IsMatch),
        ["http-request" or "tcp-request" or "use_backend" or "use-server" or "redirect", ..] =>
            RewritesPath(line) || line.Arguments.Any(PathSamplePattern().IsMatch),
        _ => false,
    };

    private static bool RewritesPath(Statement line) => line.Keyword == "http-request" && PathActionImport.IsRewrite(line[1]);

    private static void ReportForwarding(Statement head, ImportWarnings warnings)
    {
        warnings.AddDifference(head, "responses without a Date header get one. Header names keep their case, responses have version "
            + "HTTP/1.1, and the node's own responses have other texts. Its error pages close the connection; its redirects may keep it "
            + "open. Whitespace, the case of Connection values and Content-Length: 0 may differ.", WarningGrade.Cosmetic);
        warnings.AddDifference(head, "HTTP/1.1 requests without Host and requests with bare line feeds get 400. Hop-by-hop headers such "
            + "as Keep-Alive are removed, and absolute URIs are sent as paths. A client that sends nothing gets no 408. "
            + "HTTP/1.0 requests with Host reach servers as HTTP/1.1; those without get Connection: close. "
            + "Folded headers, a repeated Host, and Content-Length with chunked encoding "
            + "get 400. A response with a control character in a header gets 502. Commas do not separate cookies. "
            + "Check hand-written clients and probes.");
        warnings.AddDifference(head,
            "an invalid Host, a control character in a header, GET * and extra spaces in the request line get 400. Unknown "
            + "versions get 505, and oversized requests 414 or 431 instead of 400. Responses with a leading empty line or with bare "
            + "line feeds in chunks get 502. TE and Upgrade: h2c are removed. CONNECT is refused. WebSocket handshakes are not "
            + "validated. A response before the end of an upload closes the connection. An absolute URI overrides a different Host, "
            + "needs an HTTP or WebSocket scheme, and keeps :80 or :443 for host rules. A redirect of OPTIONS * has no final slash. "
            + "Transfer codings other than chunked get 501, and a chunked HTTP/1.0 response gets 502.");
    }

    private static void ReportSetting(Statement line, ImportWarnings warnings)
    {
        switch (line.Words)
        {
            case ["monitor-uri", ..]:
                warnings.AddDifference(
                    line, "monitor-uri responds without a body, and also matches with a query. Let monitors test only the status.");
                break;
            case ["redirect", ..] or ["http-request", "redirect", ..] when !line.Words.Any(word => word is "301" or "308"):
                warnings.AddDifference(line, "temporary redirects have no Cache-Control: no-cache header.", WarningGrade.Cosmetic);
                break;
            case ["cookie", ..] when line.Words.Contains("nocache"):
                warnings.AddDifference(line, "nocache adds Cache-Control: private to every response that sets the cookie. "
                    + "HAProxy may omit it.", WarningGrade.Cosmetic);
                break;
            case ["http-request", var action, ..] when RewritesPath(line)
                && line[action.StartsWith("set-", StringComparison.Ordinal) ? 2 : 3] is not ['/', ..]:
                warnings.AddDifference(
                    line, "a rewritten path that does not start with a slash gets status 500. HAProxy sends it to the server, "
                        + "and may send an empty path as /.");
                break;
            case ["compression", "algo" or "algo-res" or "offload", ..]:
                warnings.AddDifference(line,
                    "compression also applies to Mozilla/4 clients. Offloading removes Accept-Encoding even if it "
                    + "does not list gzip.", WarningGrade.Cosmetic);
                break;
            case ["unique-id-header", ..]:
                warnings.AddDifference(line, "the request ID replaces a header of that name from the client. HAProxy sends both. "
                    + "The node's own error pages also carry this header.");
                break;
        }
    }

    private static void ReportSamples(Statement line, bool hasTls, bool isAfterRewrite, ImportWarnings warnings)
    {
        var words = line.WordsFrom(line.Keyword == "acl" ? 2 : 1);
        if (isAfterRewrite && words.Any(OriginalUriPattern().IsMatch))
        {
            warnings.AddChanged(line, $"{line}",
                "this reads the rewritten URI, not the original one. Store the original with set-var before the path is changed.");
        }

        if (hasTls && words.Any(UriPattern().IsMatch))
            warnings.AddDifference(line, "url is always the path and query. In HAProxy it starts with https://HOST for HTTP/2 clients.");
        if (words.Any(word => word.Contains("?%[query]", StringComparison.Ordinal)))
            warnings.AddDifference(line, "?%[query] adds no question mark if the request has no query.");
        if (words.Any(word => word.Contains(",url_dec", StringComparison.Ordinal)))
            warnings.AddDifference(line, "url_dec keeps invalid escapes such as %zz. In HAProxy, a value with one matches no condition.");
        if (words.Any(HeaderPositionPattern().IsMatch))
            warnings.AddChanged(line, $"{line}", "only the last value of a header can be read, not the value at another position.");
        if (HeaderCommaPattern().IsMatch(string.Join(' ', words)))
            warnings.AddDifference(line, "hdr patterns can match across commas. HAProxy compares only the values between commas.");
        if (words.Any(WholeHeaderPattern().IsMatch))
            warnings.AddDifference(line, "%[hdr] yields a whole User-Agent, cookie or date. HAProxy yields the text after the last comma.");
    }

    [GeneratedRegex(@"(?:^|%\[)(?:pathq?|url|query|base|capture\.req\.uri)(?:_(?:beg|end|sub|reg|dir|dom|len))?(?:[,\]]|$)|%H[UP]")]
    private static partial Regex PathSamplePattern();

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
