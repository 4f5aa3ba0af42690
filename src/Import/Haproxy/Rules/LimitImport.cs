using System.Collections.Immutable;
using System.Globalization;
using HaActors.Config.Routing;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Imports lines that reject clients based on stick-table counters, if a HaActors rate limit can express them but a request rule cannot.
/// These are lines with <c>http-request tarpit</c>, error rates and byte rates (<c>sc_http_err_rate</c>, <c>sc_bytes_out_rate</c>).
/// </summary>
internal sealed class LimitImport(HaproxySection section, RateImport rates)
{
    // The tarpit duration if the section has no usable timeout. In HAProxy, timeout tarpit defaults to timeout connect (HAProxy manual,
    // timeout tarpit).
    private const string DefaultTarpit = "5s";

    private static readonly TimeSpan MinTarpit = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxTarpit = TimeSpan.FromMinutes(1);

    /// <summary>True if the line is imported as a limit rather than a rule.</summary>
    public bool CanImport(Statement line) => Read(line) is not null;

    public void Write(HoconBlock frontend, ImportWarnings warnings)
    {
        foreach (var line in section.Lines)
        {
            if (Read(line) is not var (over, then, countsRequests))
                continue;
            line.Consume();
            warnings.AddDifference(
                line, "imported as a limit. Limits apply before all rules and count traffic across all nodes, "
                    + "and tarpit responds with 429.");
            var limits = frontend.GetOrAddBlock("limits", line);
            var name = over.Split(' ')[1];
            if (countsRequests && name == "conn-cur")
                warnings.AddChanged(line, "the limit counts open connections. HAProxy counts running requests here. Use deny instead.");
            for (var i = 2; limits.Has(name); i++)
                name = $"{over.Split(' ')[1]}-{i}";
            var limit = limits.GetOrAddBlock(name, line);
            limit.SetQuoted("over", over, line);
            limit.Set("then", then, line);
        }
    }

    private (string Over, string Then, bool CountsRequests)? Read(Statement line)
    {
        if (!section.IsHttp || !section.IsFrontend || line.Keyword != "http-request" || line.HasParseError)
            return null;
        var (action, when) = SectionRuleImport.SplitCondition(line.WordsFrom(1));
        // HaActors applies rate limits before all rules, so a limit cannot exempt clients that an earlier allow rule admits.
        if (TranslateAction(action) is not { } then
            || section.Lines.TakeWhile(other => other != line).Any(other => other is { Keyword: "http-request", Words: [_, "allow", ..] }))
        {
            return null;
        }

        var test = when switch
        {
            ["if", "{", .. var inner, "}"] => inner,
            ["if", var name] when section.Lines.Where(acl => acl.Keyword == "acl" && acl[1] == name).ToArray() is [var acl] =>
                acl.WordsFrom(2),
            _ => ImmutableArray<string>.Empty,
        };
        if (test is not [var expression, "gt" or "ge", var number]
            || !long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var threshold)
            || Sample.Parse(expression) is not { Converters.IsEmpty: true } sample)
        {
            return null;
        }

        if (rates.GetLimitCounter(sample.Fetch, section.Name) is not var (counter, period)
            || (action[0] != "tarpit" && counter is not ("http_err_rate" or "bytes_out_rate")))
        {
            return null;
        }

        var countsRequests = rates.IsTrackedPerRequest(sample.Fetch, section.Name);
        if (countsRequests && counter == "conn_rate")
            counter = "http_req_rate";
        threshold -= test[1] == "ge" ? 1 : 0;
        return threshold < 0
            ? null
            : ($"src/32/128 {counter.Replace('_', '-')} {threshold}{(period.Length == 0 ? "" : $"/{period}")}", then, countsRequests);
    }

    private string? TranslateAction(ImmutableArray<string> action) => action switch
    {
        ["reject" or "silent-drop"] => "reject",
        ["deny"] => "deny 403",
        ["deny", "status" or "deny_status", var status] when ErrorPages.Statuses.Any(known => $"{known}" == status) => $"deny {status}",
        ["tarpit", ..] => $"tarpit {TarpitDuration()}",
        _ => null,
    };

    private string TarpitDuration()
    {
        var line = section.Consume("timeout", "tarpit") ?? section.FindLast("timeout", "connect");
        return line is null || ImportDurations.TryParse(line[2], 1) is not { } time ? DefaultTarpit
            : ImportDurations.Format(time < MinTarpit ? MinTarpit : time > MaxTarpit ? MaxTarpit : time);
    }
}
