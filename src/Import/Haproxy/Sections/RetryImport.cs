using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Imports <c>retries</c>, <c>retry-on</c> and <c>option redispatch</c>.</summary>
internal static class RetryImport
{
    private const int MaxRetries = 100;

    /// <param name="backend">The backend, whose balance algorithm and cookie are already written.</param>
    public static void Write(HoconBlock backend, HaproxySection section, ImmutableArray<ServerImport> servers, ImportWarnings warnings)
    {
        if (section.Consume("retries") is { } retries)
        {
            var isTooHigh = int.TryParse(retries[1], out var count) && count > MaxRetries;
            backend.Set("retries", isTooHigh ? $"{MaxRetries}" : retries[1], retries);
            if (isTooHigh)
                warnings.AddChanged(retries, $"imported as the maximum, {MaxRetries}.");
        }

        if (section.FindEffective(line => line.Keyword == "retry-on") is { } conditions)
            WriteConditions(backend, conditions, section.IsHttp, warnings);
        WriteRedispatch(backend, section, servers);
    }

    private static void WriteConditions(HoconBlock backend, Statement line, bool isHttp, ImportWarnings warnings)
    {
        if (line.Consume(1).ConsumeFlag("none"))
        {
            backend.Set("retries", "0", line);
            return;
        }

        // Early data is never sent to servers, so they cannot reject it.
        line.ConsumeFlag("0rtt-rejected");
        var isAll = line.ConsumeFlag("all-retryable-errors");
        if (!line.ConsumeFlag("conn-failure") && !isAll)
            warnings.AddChanged(line, "retry-on", "failed connections are also retried, although conn-failure is not listed.");
        if (isAll && isHttp)
            warnings.AddChanged(line, "retry-on all-retryable-errors", "its junk-response is not imported: invalid responses get 502.");
        string[] failures = isAll ? ["empty-response", "response-timeout", "500", "502", "503", "504"] : [];
        failures = [.. failures.Union(line.Arguments.Where(word => word is "empty-response" or "response-timeout" or ['4' or '5', _, _])
            .Where(word => line.ConsumeFlag(word)))];
        if (failures.Length == 0 || !isHttp)
            return;
        backend.SetList("retry-on", failures, line);
        warnings.AddChanged(line, "retry-on", "only idempotent requests are sent again, not POST or PATCH.");
    }

    /// <summary>
    /// With <c>option redispatch</c>, HAProxy picks another server on the last retry, or on every Nth retry. It does so on every retry if
    /// there are several active servers and neither persistence nor a hash binds the client to one (stream_choose_redispatch in stream.h).
    /// </summary>
    private static void WriteRedispatch(HoconBlock backend, HaproxySection section, ImmutableArray<ServerImport> servers)
    {
        var line = section.FindEffectiveOption("redispatch");
        line?.Consume(line[2] is "0" or "1" or "-1" ? 3 : 2);
        var hasChoice = !BalanceImport.IsHash(section)
            && servers.Where(server => !server.Has("backup")).Sum(server => server.Line.Keyword == "server" ? 1 : 2) > 1;
        var isSticky = backend.Has("cookie") || section.FindLast("stick") is not null;
        var mode = line?[2] switch { null or "0" => "never", "1" => "each", _ => hasChoice && !isSticky ? "each" : "last" };
        backend.Set("redispatch", mode);
    }
}
