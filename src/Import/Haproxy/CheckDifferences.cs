using HaActors.Import.Haproxy.Sections;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports where imported health checks are timed and evaluated differently from HAProxy's.</summary>
internal static class CheckDifferences
{
    public static void Report(HaproxySection section, ImportWarnings warnings)
    {
        var words = section.Lines.Where(line => line.Keyword is "server" or "server-template" or "default-server")
            .SelectMany(line => line.Words).ToHashSet();
        if (!section.HasServers || !words.Contains("check"))
            return;
        var option = section.Lines.LastOrDefault(line => line.Keyword == "option" && CheckImport.IsCheckOption(line[1]));
        ReportRules([.. section.Lines.Where(line => line.Keyword is "tcp-check" or "http-check" && line.IsConsumed(0))], warnings);
        warnings.AddDifference(option ?? section.Head,
            "checks start every inter. HAProxy waits that long after each check, so it checks slow or unreachable servers less often.",
            WarningGrade.Cosmetic);
        if (option?[1] == "httpchk")
        {
            warnings.AddDifference(option,
                "a check skips 1xx responses. It fails on an empty line before the status line, or a control character in a header.");
        }

        if (option?[1] == "smtpchk")
        {
            warnings.AddDifference(option,
                "an SMTP check also passes if the server accepts only HELO, or closes without a reply to QUIT.");
        }

        if (option?[1] == "ldap-check")
        {
            warnings.AddDifference(option,
                "an LDAP check ends with an unbind request.", WarningGrade.Cosmetic);
        }

        if (words.Contains("ssl") && words.Contains("sni") && !words.Contains("check-sni"))
        {
            warnings.AddDifference(section.Head,
                "TLS checks send the same SNI as the traffic. HAProxy 2.6 sends none. Set check.sni for another name.");
        }
    }

    private static void ReportRules(Statement[] rules, ImportWarnings warnings)
    {
        foreach (var line in rules.Where(line => line.Words is ["tcp-check", "send" or "expect", ..]))
        {
            if (line[line[1] == "send" ? 2 : 3].AsSpan().ContainsAnyInRange('\x80', '\xff'))
                warnings.AddChanged(line, $"{line}", @"escapes above \x7f are encoded as UTF-8. Use send-binary or expect binary.");
        }

        var expects = rules.Where(line => line.Words is ["tcp-check", "expect", ..]).ToArray();
        if (expects.FirstOrDefault(line => line[2] == "rstring") is { } pattern)
        {
            warnings.AddDifference(pattern,
                "an rstring is tested against each line, without its line ending, once a line feed or a close ends it. HAProxy tests "
                + "all data received so far. Check that the pattern matches one line.");
        }

        if (expects is [_, var second, ..])
        {
            warnings.AddDifference(second,
                "each expect continues after the previous match. HAProxy searches the whole reply to the last send. List the rules in "
                + "the order of the reply.");
        }

        if (rules.FirstOrDefault(TestsBody) is { } body)
        {
            warnings.AddDifference(body,
                "checks search 64 kB of the body, not only one buffer. They wait for its end even after a match, so a slow or "
                + "truncated body fails. An empty body passes a negated test, but fails in HAProxy.");
        }
    }

    private static bool TestsBody(Statement line) =>
        line.Words is ["http-check", "expect", ..] && line.Words.Any(word => word.TrimStart('!') is "string" or "rstring");
}
