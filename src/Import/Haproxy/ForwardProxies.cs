using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports HTTP sections that carry requests for a forward proxy. A node refuses CONNECT, so such a route stops working.</summary>
internal static partial class ForwardProxies
{
    private const string Effect = "CONNECT gets status 501, and absolute URIs become paths. Use mode tcp for forward proxies.";

    public static void Report(HaproxySection section, ImportWarnings warnings)
    {
        var acls = section.Lines.Where(line => line.Keyword == "acl" && NamesConnect(line)).Select(line => line[1])
            .Concat(["METH_CONNECT", "HTTP_URL_ABS"]).ToHashSet();
        var lines = section.Lines.Prepend(section.Head).Where(line => line.Keyword != "acl" && !RefusesAllMatches(line)).ToList();
        var route = lines.Find(line => NamesConnect(line) || line.Words.Any(word => acls.Contains(word.TrimStart('!'))));
        if ((route ?? lines.Find(NamesProxy)) is { } certain)
            warnings.AddBlocker(certain, ImportWarnings.BuiltInSubject, $"in {section.Title}, {Effect}");
        else if (section.Lines.Prepend(section.Head).FirstOrDefault(SuggestsProxy) is { } likely)
            warnings.AddDifference(likely, Effect);
    }

    private static bool NamesConnect(Statement line) =>
        line.Words.Contains("CONNECT", StringComparer.OrdinalIgnoreCase)
        && line.Words.Any(word => word.Split(',')[0] is "method" or "httpchk" or "meth");

    private static bool RefusesAllMatches(Statement line) => line.Words is ["http-request", "deny" or "reject" or "silent-drop", ..]
        && (!line.Words.Any(word => word == "unless" || word.StartsWith('!')) || HasSeveralTests(line));

    // A rule that exempts CONNECT among other requests does not show that anybody sends it.
    private static bool HasSeveralTests(Statement line)
    {
        var (tests, depth) = (0, 0);
        foreach (var word in line.Words.SkipWhile(word => word is not ("if" or "unless")).Skip(1).Select(word => word.TrimStart('!')))
        {
            tests += depth == 0 && word is not ("" or "or" or "||") ? 1 : 0;
            depth += word == "{" ? 1 : word == "}" ? -1 : 0;
        }

        return tests > 1;
    }

    private static bool NamesProxy(Statement line) =>
        (line.Keyword is "frontend" or "backend" or "listen" or "server" && ProxyNamePattern().IsMatch($"{line[1]} {line[2]}"))
        || (line.Keyword is "bind" or "server" && line[line.Keyword == "bind" ? 1 : 2].Split(':')[^1] is "3128" or "8118");

    private static bool SuggestsProxy(Statement line) => line.Words.Any(ProxyHintPattern().IsMatch)
        || (line.Words is ["option", "httpchk", ..] or ["http-check", "send", ..]
            && line.Words.Any(word => word.StartsWith("http://", StringComparison.Ordinal)));

    [GeneratedRegex(@"squid|privoxy|polipo|tinyproxy|3proxy|(?:forward|egress|outbound)[-_.]?proxy", RegexOptions.IgnoreCase)]
    private static partial Regex ProxyNamePattern();

    [GeneratedRegex(@"\bproxy-(?:authorization|authenticate|connection)\b|proxies|(?<![a-z])tor(?![a-z])", RegexOptions.IgnoreCase)]
    private static partial Regex ProxyHintPattern();
}
