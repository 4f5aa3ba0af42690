using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports where imported health checks are evaluated differently from HAProxy's.</summary>
internal static class CheckDifferences
{
    public static void Report(HaproxySection section, ImportWarnings warnings)
    {
        var words = section.Lines.Where(line => line.Keyword is "server" or "server-template" or "default-server")
            .SelectMany(line => line.Words).ToHashSet();
        if (section.Head.Keyword != "healthcheck" && !(section.HasServers && words.Contains("check")))
            return;
        ReportRules([.. section.Lines.Where(line => line.Keyword is "tcp-check" or "http-check" && line.IsConsumed(0))], warnings);

        var hasFixedName = words.Contains("sni") && words.Any(word => word.StartsWith("str(", StringComparison.Ordinal));
        if (words.Contains("ssl") && hasFixedName && !words.Contains("check-sni"))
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
                warnings.AddLoss(line, $"{line}", @"escapes above \x7f are encoded as UTF-8. Use send-binary or expect binary.");
        }

        var expects = rules.Where(line => line.Words is ["tcp-check", "expect", ..]).ToArray();
        if (expects.FirstOrDefault(line => line[2] == "rstring") is { } pattern)
        {
            warnings.AddDifference(pattern,
                "an rstring is tested against each line, not against all data received. Check that the pattern matches one line.");
        }

        if (rules.Zip(rules.Skip(1)).FirstOrDefault(pair => expects.Contains(pair.First) && expects.Contains(pair.Second)).Second
            is { } second)
        {
            warnings.AddDifference(second,
                "each expect continues after the previous match. HAProxy searches the whole reply to the last send. List the rules in "
                + "the order of the reply.");
        }
    }
}
