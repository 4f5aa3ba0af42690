using System.Collections.Immutable;
using HaActors.Import.Haproxy.Sections;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports the words that were not translated. Skips lines that HAProxy also ignores in their section.</summary>
internal static class HaproxyAudit
{
    private static readonly (KeywordNote Lines, Func<HaproxySection, bool> ApplyTo)[] Requirements =
    [
        (CreateNoEffectNote(
            "http-request, http-response, http-after-response, redirect, stats, errorfile*, errorloc*, http-error, compression, cookie, "
            + "monitor-uri, http-reuse, unique-id-header, timeout http-*, option forward*|http-*|httpclose|originalto|accept-*",
            "Needs mode http."), section => section.IsHttp),
        (CreateNoEffectNote("maxconn, default_backend, monitor-uri, log, log-format, unique-id-*, timeout client*|http-*, "
            + "option clitcpka|httplog|tcplog|dontlog*", "Needs a frontend."), section => section.IsFrontend),
        (CreateNoEffectNote("balance, retries, retry-on, cookie, default-server, http-reuse, hash-*, timeout connect|server*|queue|tunnel, "
            + "option redispatch|persist|allbackups|abortonclose|srvtcpka|http-server-close|httpclose|forwardfor", "Needs a server."),
            section => section.HasServers),
        (CreateNoEffectNote("option *chk|*-check, http-check, tcp-check, external-check, timeout check", "Needs a server with a check."),
            section => section.HasServers && section.Lines.Any(line => line.Keyword != "timeout" && line.Words.Contains("check"))),
        (CreateNoEffectNote("http-check", "Needs option httpchk."), section => CheckOptionOf(section) == "httpchk"),
        (CreateNoEffectNote("tcp-check", "Needs option tcp-check."), section => CheckOptionOf(section) == "tcp-check"),
    ];

    /// <param name="served">
    /// All sections except unused backends and the statistics section that became <c>admin.http</c>. The lines of <c>defaults</c> do not
    /// apply to those.
    /// </param>
    public static void ReportUnimported(
        ImmutableArray<HaproxySection> sections, ImmutableArray<HaproxySection> served, ImportWarnings warnings)
    {
        var audit = new KeywordAudit(HaproxyKeywords.Notes, warnings);
        var servedHeads = served.Select(section => section.Head).ToHashSet();
        foreach (var section in sections)
        {
            audit.ReportUnconsumed(section.Head, HaproxyKeywords.TopLevel, "head");

            // If a whole section was reported as not imported, its lines need no warnings of their own.
            var lines = servedHeads.Contains(section.Head) ? section.Lines : section.OwnLines;
            foreach (var line in section.Head.IsConsumed(0) ? lines : [])
            {
                // WAIT_END is imported as always true. In HAProxy it becomes true only after inspect-delay.
                if (line.Keyword is "acl" or "tcp-request" && line.Words.Any(word => word.TrimStart('!') is "WAIT_END" or "wait_end"))
                {
                    // Routes wait for the client's data anyway.
                    warnings.AddLoss(line, "WAIT_END", "clients are not held until inspect-delay ends. For SMTP, set greeting-delay.",
                        isHarmless: !section.IsHttp && section.FindLast("use_backend") is not null);
                    warnings.SetCause(line, BlockerCause.DroppedDelay);
                }

                if (line.Words is ["option", "dontlognull"] && section is { IsFrontend: true, IsHttp: false }
                    && section.FindLast("log") is not null)
                {
                    warnings.AddCosmetic(line, "not imported: in mode tcp, connections without data are logged too.");
                }

                if (IsInert(line, section) && section.OwnLines.Contains(line))
                    warnings.AddChanged(line, "not imported: the section has nothing that this line applies to.");
                else if (IsInert(line, section))
                    continue;

                if (line.IsConsumed(0) || !IsIgnored(line, section))
                    audit.ReportUnconsumed(line, section.Head.Keyword == "healthcheck" ? "backend" : section.Head.Keyword, line.Keyword);
                else if (line.Keyword is "http-request" or "redirect" or "stats" && section.OwnLines.Contains(line))
                    warnings.AddCosmetic(line, "not imported: HAProxy also ignores this line, because the section is not in mode http.");
            }
        }
    }

    private static bool IsInert(Statement line, HaproxySection section) => line.Words switch
    {
        ["force-persist" or "ignore-persist", ..] or ["option", "persist"] =>
            section.Head.Keyword != "frontend" && !section.Lines.Any(other => other.Keyword is "cookie" or "stick" or "use-server"),
        ["http-send-name-header", ..] => !section.IsHttp,
        _ => false,
    };

    private static bool IsIgnored(Statement line, HaproxySection section) => (section.IsFrontend || section.IsBackend)
        && Requirements.Any(each => each.Lines.Match("proxy", line.Words.AsSpan()) > 0 && !each.ApplyTo(section));

    private static string? CheckOptionOf(HaproxySection section) =>
        section.Lines.LastOrDefault(line => line.Keyword == "option" && CheckImport.IsCheckOption(line[1]))?[1];

    private static KeywordNote CreateNoEffectNote(string phrases, string reason) => KeywordNote.NoEffect("proxy", phrases, reason);
}
