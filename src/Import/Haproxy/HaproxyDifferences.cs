using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Sections;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>
/// Reports where HaActors always behaves differently from HAProxy, if the difference affects the frontends and backends of the imported
/// file.
/// </summary>
internal static partial class HaproxyDifferences
{
    /// <param name="sections">The sections that were imported.</param>
    /// <param name="ha">The result of the import.</param>
    public static void Report(ImmutableArray<HaproxySection> sections, HoconBlock ha, ImportWarnings warnings)
    {
        Statement[] global = [.. sections.Where(section => section.Head.Keyword == "global").SelectMany(section => section.Lines)];
        var hasTls = sections.SelectMany(section => section.Binds).Any(bind => bind.Words.Contains("ssl"));
        var readsRate = sections.SelectMany(section => section.Lines).SelectMany(line => line.Words).Any(RateSamplePattern().IsMatch);
        foreach (var section in sections.Where(section => section.GeneratedFrom is null && (section.IsFrontend || section.IsBackend)))
        {
            foreach (var line in section.Lines.Prepend(section.Head))
                ReportLine(line, section, readsRate, warnings);
            ConnectionDifferences.Report(section, warnings);
            BalancingDifferences.Report(section, exposesWeights: ha.Has("admin"), warnings);
            CheckDifferences.Report(section, warnings);
            MonitoringDifferences.Report(section, global, warnings);
            DualStackDifferences.Report(section, sections, warnings);
            if (section.IsFrontend)
                ReportTimeoutReset(section, warnings);
            if (hasTls && section.Lines.FirstOrDefault(SendsProxyV2) is { } server)
                warnings.AddDifference(server, "PROXY v2 headers do not name the protocol that a TLS client negotiated by ALPN.");
            if (section.FindLast("use-server") is { } selection)
                warnings.AddDifference(selection, "use-server becomes a backend BACKEND-SERVER, with its own maxconn and statistics.");
            if (section.IsHttp)
                HttpDifferences.Report(section, sections, warnings);
            if (section.IsHttp && section.Lines.Prepend(section.Head).FirstOrDefault(SuggestsForwardProxy) is { } hint)
                warnings.AddDifference(hint, "CONNECT gets status 501, and absolute URIs become paths. Use mode tcp for forward proxies.");
            foreach (var bind in section.Lines.Where(line => line.Keyword == "bind" && line.Words.Contains("ssl")))
                TlsDifferences.Report(bind, section, global, warnings);
            if (section.FindLast("balance")?[1] is null or "roundrobin" or "static-rr" or "leastconn"
                && section.Lines.Count(line => line.Keyword == "server") > 1)
            {
                warnings.AddDifference(
                    section.Head, "servers get the same shares as in HAProxy, but not in the same order.", WarningGrade.Cosmetic);
            }

            if (section.FindLast("balance")?[1] is null or ""
                && section.Lines.Sum(line => line.Keyword switch { "server" => 1, "server-template" => 2, _ => 0 }) > 1)
            {
                warnings.AddDifference(
                    section.Head, "no balance algorithm is set, so round robin applies, as in HAProxy before 3.3.", WarningGrade.Cosmetic);
            }
        }

        if (global.FirstOrDefault(line => line.Words is ["stats", "socket", ..]) is { } socket)
        {
            warnings.AddDifference(socket,
                "the socket lacks some commands, such as set maxconn, disable health, clear table and those for maps, ACLs and "
                + "certificates. Proxy IDs and byte counts differ, and states have no (agent) suffix. Without mode, a Unix socket has "
                + "mode 600. A change applies milliseconds after its reply, and an enabled server that was down must pass one check. "
                + "Check the scripts that use it.");
        }

        if (ha.Has("frontends") && sections.FirstOrDefault(section => section.IsFrontend) is { } first)
        {
            ReportConnectionLimits(
                ha.GetOrAddBlock("frontends"), first.Head, global.LastOrDefault(line => line.Keyword == "maxconn"), warnings);
        }
    }

    private static void ReportTimeoutReset(HaproxySection frontend, ImportWarnings warnings) => warnings.AddDifference(
        frontend.Head,
        $"a timeout {(frontend.IsHttp ? "of a WebSocket or another tunnel" : "in mode tcp")} resets both connections. "
            + "HAProxy closes them normally. Check that idle clients reconnect after a reset, or raise timeout-tunnel.");

    private static void ReportLine(Statement line, HaproxySection section, bool readsRate, ImportWarnings warnings)
    {
        if (section.IsHttp && SendsLatin1(line))
            warnings.AddChanged(line, $"{line}", "characters outside ASCII are sent as Latin-1, not as UTF-8. Use ASCII.");
        if (line.Keyword == "use-server" && (section.FindLast("stick") ?? section.FindLast("cookie")) is not null)
            warnings.AddChanged(line, "use-server", "matching requests neither follow nor create persistence by cookie or stick.");
        if (line.SourceWords[0] is "reqirep" or "rspirep" && line[1] is "replace-header" or "replace-pathq")
            warnings.AddDifference(line, "reqirep and rspirep become case-sensitive in paths and header values. List both cases, as [Aa].");
        if (!section.IsHttp && line.Keyword is "use_backend" or "use-server" && ReadsPayloadWithoutWaiting(section))
        {
            warnings.AddDifference(line, "routes wait up to inspect-timeout for the client's data. Without inspect-delay and a "
                + "tcp-request content rule, HAProxy does not wait and often uses the default backend.");
        }

        if (!section.IsHttp && line.Words.Any(word => word is "req.ssl_ver" or "req_ssl_ver"))
        {
            warnings.AddDifference(line, "req.ssl_ver does not validate lengths or undefined versions. As in HAProxy 2.6, it is 3.3 for "
                + "TLS 1.2 and 1.3. Check ranges that end at 3.1.");
        }

        if (line.Keyword is "server" or "server-template" or "default-server")
            ReportServerMetadata(line, section, warnings);
        switch (line.Keyword)
        {
            case "frontend" or "backend" or "listen" or "server" when line[1].Length > 0 && ImportNames.Sanitize(line[1]) != line[1]:
                warnings.AddDifference(
                    line, "dots and colons in names become dashes. Update scripts and dashboards that use them.", WarningGrade.Cosmetic);
                break;
            case "balance" when section.HasServers && line == section.FindLast("balance") && BalanceImport.IsHash(section):
                warnings.AddDifference(
                    line, "hashes select other servers than HAProxy's do, so clients may change servers at the migration.");
                break;
            case "stick" when line[2] != "dst":
                warnings.AddDifference(line, "stick tables start empty, so clients may change servers at the migration.");
                break;
            case "stick-table" when readsRate && line.Words.Any(word => word.Contains("_rate(", StringComparison.Ordinal)):
                warnings.AddDifference(line, "rules count rates on each node, for IPv4 and IPv6 clients. The table's type, size, expire "
                    + "and peers do not apply to them. Use limits to count across nodes.");
                break;
            case "timeout" when line[1] == "tunnel" && section.IsHttp && section.HasServers:
                warnings.AddDifference(line, "timeout tunnel also applies to gRPC calls and server-sent events, not only to WebSockets.");
                break;
        }
    }

    private static void ReportServerMetadata(Statement server, HaproxySection section, ImportWarnings warnings)
    {
        var options = server.WordsFrom(server.Keyword == "default-server" ? 1 : 3);
        if (section.IsHttp && options.Contains("h2"))
            warnings.AddDifference(server, "HTTP/2 servers get :authority, and the :scheme of their own connection, not the client's.");
    }

    private static bool SendsProxyV2(Statement line) => line.Words.Any(word => word.StartsWith("send-proxy-v2", StringComparison.Ordinal));

    private static bool ReadsPayloadWithoutWaiting(HaproxySection section) => section.IsFrontend
        && (section.FindLast("tcp-request", "inspect-delay") is null || section.FindLast("tcp-request", "content") is null)
        && section.Lines.SelectMany(line => line.Words).Any(PayloadKeywordPattern().IsMatch);

    /// <summary>True if an action has characters outside ASCII anywhere but in a response body.</summary>
    private static bool SendsLatin1(Statement line) =>
        line.Keyword is "http-request" or "http-response" or "http-after-response" or "redirect"
        && line.Words.TakeWhile(word => word is not ("if" or "unless"))
            .Where((_, i) => i > 0 && line[i - 1] is not ("string" or "lf-string" or "file"))
            .Any(word => word.AsSpan().ContainsAnyInRange('\x80', '\xff'));

    /// <summary>
    /// True if the line suggests a forward proxy: it contains a method, header, name or port that is typical of one, or an absolute URI.
    /// </summary>
    private static bool SuggestsForwardProxy(Statement line) =>
        line.Words.Any(word => word.TrimStart('!') == "METH_CONNECT" || (word == "CONNECT" && line.Words.Contains("method")))
        || line.Words.Any(word => word.TrimStart('!') == "HTTP_URL_ABS" || ProxyHeaderPattern().IsMatch(word))
        || (line.Words is ["option", "httpchk", ..] or ["http-check", "send", ..]
            && line.Words.Any(word => word == "CONNECT" || word.StartsWith("http://", StringComparison.Ordinal)))
        || (line.Keyword is "frontend" or "backend" or "listen" or "server" && ProxyNamePattern().IsMatch($"{line[1]} {line[2]}"))
        || (line.Keyword is "bind" or "server" && line[line.Keyword == "bind" ? 1 : 2].Split(':')[^1] is "3128" or "8118");

    private static void ReportConnectionLimits(HoconBlock frontends, Statement first, Statement? global, ImportWarnings warnings)
    {
        var limits = frontends.Keys.Select(name => long.TryParse(frontends.GetOrAddBlock(name).GetValue("maxconn"), out var own) ? own : 0)
            .ToArray();
        if (limits.Contains(0))
            warnings.AddDifference(first, "a frontend without maxconn accepts 10000 connections. Set maxconn if it needs more.");
        if (long.TryParse(global?[1], out var total) && total > 0 && limits.Sum() > total)
        {
            warnings.AddDifference(
                global!, "the global maxconn does not limit the sum of all frontends. To limit the total, "
                    + "lower the maxconn of each frontend.");
        }
    }

    [GeneratedRegex(@"\b(?:src|sc\d?|table)_\w+_rate\b")]
    private static partial Regex RateSamplePattern();

    [GeneratedRegex("^req[._](?:ssl_|len$)")]
    private static partial Regex PayloadKeywordPattern();

    [GeneratedRegex(@"\bproxy-(?:authorization|authenticate|connection)\b", RegexOptions.IgnoreCase)]
    private static partial Regex ProxyHeaderPattern();

    [GeneratedRegex(
        @"squid|privoxy|polipo|tinyproxy|3proxy|proxies|(?:forward|egress|outbound)[-_.]?proxy|(?<![a-z])tor(?![a-z])",
        RegexOptions.IgnoreCase)]
    private static partial Regex ProxyNamePattern();
}
