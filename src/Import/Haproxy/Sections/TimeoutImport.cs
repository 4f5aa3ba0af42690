using HaActors.Config.Values;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// Imports frontend and backend timeouts (HAProxy manual, timeout client and others). In HAProxy, a missing timeout or 0 means infinite.
/// </summary>
internal static class TimeoutImport
{
    /// <summary>The longest timeout that HaActors accepts.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(24);

    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(10);

    /// <summary>Writes the client-side timeouts of a frontend.</summary>
    public static void WriteClient(HoconBlock frontend, HaproxySection section, ImportWarnings warnings)
    {
        Consume(section, warnings, "client", "http-request", "http-keep-alive");
        var client = GetTimeout(section, "client");
        SetTimeout(frontend, "timeout-client", client);
        if (client.Line is null)
            warnings.AddOnce(section.Head, section.Title, "no timeout client is set, so 24h applies. Choose a value.");
        if (!section.IsHttp)
            return;
        // HAProxy manual: timeout http-keep-alive defaults to timeout http-request, which defaults to timeout client.
        var request = GetExplicitTimeout(section, "http-request") ?? client;
        SetTimeout(frontend, "timeout-http-request", request);
        SetTimeout(frontend, "timeout-http-keep-alive", GetExplicitTimeout(section, "http-keep-alive") ?? request);
    }

    /// <summary>
    /// Writes the server-side timeouts of a backend. The queue timeout defaults to the connect timeout (HAProxy manual, timeout queue).
    /// </summary>
    public static void WriteServer(HoconBlock backend, HaproxySection section, ImportWarnings warnings)
    {
        Consume(section, warnings, "connect", "server", "tunnel", "queue");
        SetTimeout(backend, "timeout-connect", GetTimeout(section, "connect"));
        SetTimeout(backend, "timeout-server", GetTimeout(section, "server"));
        if (GetExplicitTimeout(section, "tunnel") is { } tunnel)
            SetTimeout(backend, "timeout-tunnel", tunnel);
        SetTimeout(backend, "timeout-queue", GetExplicitTimeout(section, "queue") ?? GetTimeout(section, "connect"));
        if (GetTimeout(section, "server").Line is null)
            warnings.AddOnce(section.Head, section.Title, "no timeout server is set, so 24h applies. Choose a value.");
    }

    private static void Consume(HaproxySection section, ImportWarnings warnings, params string[] keywords)
    {
        foreach (var keyword in keywords)
        {
            if (section.FindLast("timeout", keyword) is not { } line || ImportDurations.TryParse(line[2], 1) is not { } timeout)
                continue;
            section.Consume("timeout", keyword);
            if (GetTimeout(section, keyword).Length is var imported && timeout != imported && timeout != TimeSpan.Zero)
                warnings.AddChanged(line, $"out of range, imported as {ImportDurations.Format(imported)}.");
        }
    }

    private static (TimeSpan Length, Statement? Line)? GetExplicitTimeout(HaproxySection section, string keyword) =>
        GetTimeout(section, keyword) is { Line: not null } timeout ? timeout : null;

    private static (TimeSpan Length, Statement? Line) GetTimeout(HaproxySection section, string keyword) =>
        section.FindLast("timeout", keyword) is { } line && ImportDurations.TryParse(line[2], 1) is { } timeout && timeout > TimeSpan.Zero
            ? (timeout > MaxTimeout ? MaxTimeout : timeout < MinTimeout ? MinTimeout : timeout, line)
            : (MaxTimeout, null);

    /// <summary>Writes a timeout, keeping the duration's original spelling where possible.</summary>
    private static void SetTimeout(HoconBlock block, string key, (TimeSpan Length, Statement? Line) timeout) => block.Set(
        key,
        timeout.Line is { } line && Durations.TryParse(line[2], out _) && ImportDurations.TryParse(line[2], 1) == timeout.Length
            ? line[2]
            : ImportDurations.Format(timeout.Length),
        timeout.Line);
}
