using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports where a node reuses, times out and closes connections differently from HAProxy.</summary>
internal static class ConnectionDifferences
{
    public static void Report(HaproxySection section, ImportWarnings warnings)
    {
        if (section.IsFrontend)
            ReportClients(section, warnings);
        if (section.HasServers && section.IsHttp)
            ReportHttpServers(section, warnings);
    }

    private static void ReportClients(HaproxySection section, ImportWarnings warnings)
    {
        var (client, request) = (TimeoutOf(section, "client"), TimeoutOf(section, "http-request"));
        if (!section.IsHttp)
        {
            warnings.AddDifference(section.Head,
                "a client gets a reset if no server is available, its server resets, or a content rule or shutdown-sessions ends it. "
                + "HAProxy closes normally.");
        }

        if (!section.IsHttp && section.Binds.FirstOrDefault(line => line.Words.Contains("accept-proxy")) is { } bind)
        {
            warnings.AddDifference(bind,
                "the PROXY header must arrive within inspect-timeout (default 5s), not within timeout client.");
        }

        if (section.IsHttp && client is not null && request is null)
        {
            warnings.AddDifference(section.Head,
                "without timeout http-request, timeout client limits the whole request head, not each pause in it.");
        }

        if (section.IsHttp && (request > client || TimeoutOf(section, "http-keep-alive") > client))
        {
            warnings.AddDifference(section.Head,
                "a shorter timeout client does not cut timeout http-request or timeout http-keep-alive short.");
        }

        if (section.IsHttp || section.Binds.Any(line => line.Words.Any(word => word is "ssl" or "accept-proxy")))
        {
            warnings.AddDifference(section.Head,
                "clients that have not completed their handshake or first request may use half of maxconn. Beyond that, a new client "
                + "evicts one that has waited for a second or more.");
        }
    }

    private static void ReportHttpServers(HaproxySection section, ImportWarnings warnings)
    {
        var reuses = section.Lines.LastOrDefault(line => line.Words is ["option", "http-server-close" or "httpclose" or "http-keep-alive"])
            is null or { Words: [_, "http-keep-alive"] };
        warnings.AddDifference(section.Head,
            "a stalled upload gets 408 after timeout client, not 504 after timeout server. A truncated response ends with a reset, "
            + "and a reset from the client reaches the server immediately.");
        if (reuses && section.FindLast("http-reuse")?[1] != "never")
        {
            warnings.AddDifference(section.Head,
                "an idempotent request is sent again if a reused server connection closes without a response. Even a client's first "
                + "request may reuse a connection, and idle ones close after 5s.");
        }

        if (reuses && section.FindLast("http-reuse") is { Words: [_, "never"] } never)
        {
            warnings.AddDifference(never,
                "each request gets a new server connection, except with NTLM or Negotiate. HAProxy keeps one for each client.");
        }

        if (section.FindLast("option", "abortonclose") is { } abort)
        {
            warnings.AddDifference(abort,
                "a client's close aborts its request only until a server is connected. HAProxy also aborts running requests.");
        }

        if (section.Lines.FirstOrDefault(line => line.Words.Contains("shutdown-sessions")) is { } shutdown)
        {
            warnings.AddDifference(shutdown,
                "with shutdown-sessions, clients that wait for a response get a reset, not status 502.");
        }
    }

    private static TimeSpan? TimeoutOf(HaproxySection section, string name) =>
        ImportDurations.TryParse(section.FindLast("timeout", name)?[2] ?? "", 1) is { Ticks: > 0 } timeout ? timeout : null;
}
