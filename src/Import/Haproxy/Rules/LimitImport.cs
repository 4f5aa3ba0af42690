using System.Collections.Immutable;
using System.Globalization;
using HaActors.Config.Routing;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>An entry of <c>limits</c> that has not been written yet.</summary>
/// <param name="When">The exact condition under which the limit applies.</param>
internal sealed record ImportedLimit(Statement Line, string Over, string Then, bool CountsRequests, Formula When)
{
    /// <summary>The stick table that had the counter.</summary>
    public string? Table { get; init; }
}

/// <summary>
/// Imports lines that reject clients based on stick-table counters, if a HaActors rate limit can express them but a request rule cannot.
/// These are lines with <c>http-request tarpit</c>, error rates and byte rates (<c>sc_http_err_rate</c>, <c>sc_bytes_out_rate</c>).
/// </summary>
internal sealed class LimitImport(HaproxySection section, RateImport rates, SectionAcls acls)
{
    // The tarpit duration if the section has no usable timeout. In HAProxy, timeout tarpit defaults to timeout connect (HAProxy manual,
    // timeout tarpit).
    private const string DefaultTarpit = "5s";

    private static readonly TimeSpan MinTarpit = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxTarpit = TimeSpan.FromMinutes(1);

    public static void Write(HoconBlock frontend, IEnumerable<ImportedLimit> imported, RuleWriter writer, ImportWarnings warnings)
    {
        foreach (var each in imported)
        {
            var (line, over, then, countsRequests, when) = each;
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
            if (each.Table is { } table)
                limit.Set("table", ImportNames.Sanitize(table), line);
            if (when != Formula.True)
                limit.SetQuoted("if", writer.WriteCondition(when), line);
        }
    }

    /// <summary>Returns null if the <c>http-request</c> line must be imported as a rule.</summary>
    public ImportedLimit? TryRead(Statement line)
    {
        var (action, condition) = SectionRuleImport.SplitCondition(line.WordsFrom(1));
        if (!section.IsFrontend || line.HasParseError || TranslateAction(action) is not { } then)
            return null;
        var (test, own) = SplitRate(condition, line);
        if (test is not [var expression, "gt" or "ge", var number]
            || !long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var threshold)
            || Sample.Parse(expression) is not { Converters.IsEmpty: true } sample)
        {
            return null;
        }

        if (rates.GetLimitCounter(sample.Fetch, section.Name) is not var (counter, period, tracks)
            || new LimitExceptions(section, acls).Combine(line, own, tracks, readsRequests: counter == "http_err_rate") is not { } when)
        {
            return null;
        }

        // Rules can read the other counters, but cannot delay a response.
        if (counter is not ("http_err_rate" or "bytes_out_rate") && action[0] != "tarpit")
            return null;

        var countsRequests = rates.IsTrackedPerRequest(sample.Fetch, section.Name);
        // A limit would also count idle connections, which a rule does not.
        if (countsRequests && counter == "conn_cur" && when != Formula.True)
            return null;
        if (countsRequests && counter == "conn_rate")
            counter = "http_req_rate";
        threshold -= test[1] == "ge" ? 1 : 0;
        var over = $"src/32/128 {counter.Replace('_', '-')} {threshold}{(period.Length == 0 ? "" : $"/{period}")}";
        return threshold < 0 ? null : new(line, over, then, countsRequests, when) { Table = rates.FindTable(sample.Fetch, section.Name) };
    }

    /// <summary>Returns the words of the test that may read a counter, and the rest of the condition, which must hold too.</summary>
    private (ImmutableArray<string> Test, Formula Others) SplitRate(ImmutableArray<string> condition, Statement line)
    {
        if (condition is ["if", "{", _, _, _, "}"])
            return (condition[2..^1], Formula.True);
        if (condition is ["if", var name] && section.LinesOf("acl").Where(each => each[1] == name).ToArray() is [var acl])
            return (acl.WordsFrom(2), Formula.True);
        var when = acls.ParseIfOrUnless(condition, line);
        return when.Unknowns.ToArray() is [var rate] && when.Requires(rate)
            ? ([.. rate.SourceText.Split(' ')], when.Approximate(widen: true))
            : ([], Formula.False);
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
