using System.Text.RegularExpressions;

namespace HaActors.Host.Import.Haproxy;

/// <summary>What a frontend of mode http has beside those of mode tcp: rules, a monitor, error pages, and what the log quotes.</summary>
internal static partial class HttpFrontendImport
{
    /// <returns>The line for which it must not be open to everybody, and its backend; null: none.</returns>
    public static (Statement? Closed, string? Backend) Write(HoconBlock block, HaproxySection section, FrontendFacts facts, HaproxyFile file)
    {
        var rules = new FrontendRules(section, facts, file.Backends, file.Remarks);
        rules.Read();
        TimeoutImport.WriteClient(block, section, file.Remarks);
        var writer = HttpSectionImport.Write(block, section, rules.Requests, rules.Answers, file);
        writer.Write("connection-rules", rules.Connections);
        new LimitImport(section, facts.Rates).Write(block);
        if (block.Has("rules") || block.Has("response-rules"))
            block.Set("rules-see-changes", "true");
        // In HAProxy a host with a port is another host, so normalizing it could send ordinary requests to another backend. Paths stay
        // normalized: that only closes bypasses, and it replaces normalize-uri.
        if (file.Backends.Values.Prepend(section).Any(ReadsHost))
            block.Set("host-matching", "raw");
        if (section.Last("monitor-uri") is { } monitor)
            block.Text("monitor-uri", monitor[1], monitor);
        if (rules.MonitorFail is { } fail && section.Last("monitor-uri") is not null)
        {
            var when = fail.When == Formula.True ? Formula.Test.Of("always", [new AclLine("path-beg", false, ["/"])], fail.At) : fail.When;
            block.Text("monitor-fail", writer.Condition(when), fail.At);
        }

        Captures(block, section, "request");
        Captures(block, section, "response");
        return (rules.Closed, rules.Backend);
    }

    private static bool ReadsHost(HaproxySection section) => section.Lines.SelectMany(line => line.Words).Any(HostSample().IsMatch);

    [GeneratedRegex(@"\(host[,)]|(?:^|\[)base(?:_|,|\]|$)", RegexOptions.IgnoreCase)]
    private static partial Regex HostSample();

    /// <summary><c>capture request header NAME len LENGTH</c>; here there are 8 at most.</summary>
    private static void Captures(HoconBlock block, HaproxySection section, string side)
    {
        var captures = section.Lines.Where(line => line.Words is ["capture", var of, "header", _, "len", _] && of == side).ToArray();
        if (captures.Length > 0)
            block.List($"capture-{side}-headers", captures.Take(8).Select(line => new HoconItem($"{line[3]} {(int.TryParse(line[5], out var length) ? Math.Clamp(length, 1, 256) : 64)}", line)));
    }
}
