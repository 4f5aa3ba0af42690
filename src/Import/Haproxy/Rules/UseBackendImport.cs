using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>A backend and the condition under which requests go to it.</summary>
/// <param name="Backend">The name in the HAProxy file; empty if the traffic must reach no server.</param>
internal sealed record BackendChoice(Statement Line, string Backend, Formula When)
{
    /// <summary>True if <see cref="Backend"/> is a node's text with variables.</summary>
    public bool IsComputed { get; init; }
}

/// <summary>
/// Imports <c>use_backend</c>. A line that derives the name from the request keeps that form if a node selects the same backends with it.
/// Otherwise it is expanded into one choice for each matching backend.
/// </summary>
/// <param name="backends">The backends in the file, by name.</param>
internal sealed partial class UseBackendImport(
    HaproxySection frontend,
    SectionAcls acls,
    AclCriterionImport criteria,
    IReadOnlyDictionary<string, HaproxySection> backends,
    string? defaultBackend,
    ImportWarnings warnings)
{
    // A route that reads its map has one condition for each backend, and each condition holds the whole map.
    private const int MaxBackendsOfMap = 64;

    /// <summary>Null in mode tcp, where the usual name comes from SNI, which is not a variable.</summary>
    public ComputedNameImport? ComputedNames { get; init; }

    /// <summary>Returns the backend choices of all lines. Their conditions have no unknown parts.</summary>
    public List<BackendChoice> ReadAll()
    {
        var choices = frontend.LinesOf("use_backend").SelectMany(Read).ToList();
        if (defaultBackend is null && !choices.Exists(choice => choice.IsComputed || backends.ContainsKey(choice.Backend)))
        {
            foreach (var line in frontend.LinesOf("use_backend"))
                warnings.AddClosure(line, new Closure($"{frontend.Title} has no route left", IsTotal: true) { Section = frontend.Head });
        }

        return choices;
    }

    private IEnumerable<BackendChoice> Read(Statement line)
    {
        foreach (var choice in Expand(line.Consume()))
        {
            if (choice.IsComputed)
            {
                yield return choice;
                continue;
            }

            if (!backends.TryGetValue(choice.Backend, out var backend) && (choice.Backend.Length > 0 || !line[1].Contains('%')))
                Close(line, choice.When, BlockerCause.MissingSection, $"backend {choice.Backend} is not defined, so this route is closed.");
            if (choice.When.Approximate(widen: false) is var certain && certain != Formula.False)
                yield return choice with { When = certain };
            if (choice.When.IsExact)
                continue;

            // If the condition cannot be translated, traffic that might be meant for a restricted backend must not fall through to an
            // unrestricted one.
            var isGuard = choice.When.Unknowns.Any(unknown => unknown.IdentifiesClient) || backend is null || RestrictsAccess(backend);
            var advice = choice.When.Unknowns.Any(unknown => unknown.Cause == BlockerCause.NeedsModeHttp)
                ? " Serve HTTP on its own port with a frontend in mode http, or route by sni, alpn or src in connection-rules."
                : "";
            warnings.AddBlocker(line, isGuard
                ? $"{choice.When.UnknownReasons}. The route is closed to every client that the rule might match.{advice}"
                : $"not imported: {choice.When.UnknownReasons}.{advice}");
            warnings.SetCause(line, choice.When.UnknownCause);
            if (!isGuard)
                continue;
            warnings.AddClosure(line, RefusedClients.OfRoute(frontend, choice.When));
            yield return new BackendChoice(line, "", choice.When.Approximate(widen: true));
        }
    }

    private void Close(Statement line, Formula when, BlockerCause cause, string text)
    {
        warnings.AddBlocker(line, text);
        warnings.SetCause(line, cause);
        warnings.AddClosure(line, RefusedClients.OfRoute(frontend, when.Approximate(widen: true)));
    }

    private static bool RestrictsAccess(HaproxySection backend) => !backend.HasServers || backend.Lines.Any(line =>
        line.Keyword is "http-request" or "tcp-request"
        && line.Words.Any(word => word is "deny" or "auth" or "reject" or "tarpit" or "silent-drop"));

    private IEnumerable<BackendChoice> Expand(Statement line)
    {
        var (words, condition) = SectionRuleImport.SplitCondition(line.WordsFrom(1));
        var when = acls.ParseIfOrUnless(condition, line);
        if (when == Formula.False)
            return [];
        var name = string.Join(' ', words);
        if (name.Contains('%') && when.IsExact && ComputedNames?.TryTranslate(name, line) is { } computed)
            return [new BackendChoice(line, computed, when) { IsComputed = true }];
        return name.Contains('%') ? ExpandDynamicName(line, name, when) : [new BackendChoice(line, name, when)];
    }

    private IEnumerable<BackendChoice> ExpandDynamicName(Statement line, string name, Formula when)
    {
        // HAProxy manual, use_backend: a dynamic name that matches no backend selects the default backend.
        BackendChoice[] rest = [new(line, defaultBackend ?? "", when)];
        if (PlaceholderPattern().Match(name) is not { Success: true } placeholder
            || Sample.Parse(placeholder.Groups["sample"].Value) is not { } sample)
        {
            Close(line, when, BlockerCause.Unsupported, "this dynamic backend name is not supported, so this route is closed. "
                + "Add a use-backend rule for each backend.");
            return [new BackendChoice(line, "", when)];
        }

        var (before, after) = (name[..placeholder.Index], name[(placeholder.Index + placeholder.Length)..]);
        var tests =
            from backend in backends.Keys
            where backends[backend].GeneratedFrom is null
            where backend.Length > before.Length + after.Length
                && backend.StartsWith(before, StringComparison.Ordinal)
                && backend.EndsWith(after, StringComparison.Ordinal)
            let value = backend[before.Length..^after.Length]
            select new BackendChoice(line, backend, criteria.Read("", [$"{sample}", "-m", "str", "--", value], line));
        if (sample.Converters is [.. var converters, var map] && ListImport.IsMap(map)
            && (backends.Count > MaxBackendsOfMap || !tests.All(test => test.When.IsExact)))
        {
            return ExpandMap(line, sample with { Converters = [.. converters] }, map, value => before + value + after, when, rest);
        }

        return [.. tests.Select(test => test with { When = Formula.And(when, test.When) }), .. rest];
    }

    private IEnumerable<BackendChoice> ExpandMap(
        Statement line, Sample sample, SampleCall map, Func<string, string> name, Formula when, BackendChoice[] rest)
    {
        var fallback = map[1].Length > 0 && backends.ContainsKey(name(map[1])) ? [new BackendChoice(line, name(map[1]), when)] : rest;
        if (map.Name == "map_ip" && !sample.IsAddress)
            sample = sample with { Converters = sample.Converters.Add(ConverterImport.ToAddress) };
        // A client without the certificate or header has no value to look up, and must not get the map's default.
        var mayFail = sample.Converters.Any(ConverterImport.MayFindNothing);
        if ((mayFail || sample.Fetch.Name == "ssl_c_s_dn" || FormatImport.MayBeMissing(sample.Fetch)) && fallback != rest)
        {
            var exists = criteria.Read("", [mayFail ? $"{sample}" : $"{sample.Fetch}", "-m", "found"], line);
            fallback = [fallback[0] with { When = Formula.And(when, exists) }, .. rest];
        }

        if (PatternFile.TryReadLines(map[0]) is not { } entries)
        {
            Close(line, when, BlockerCause.UnreadableFile, $"{map[0]} cannot be read on this machine, so this route is closed.");
            return [new BackendChoice(line, "", when)];
        }

        criteria.Lists.Copied.TryAdd(map[0], line);
        warnings.AddNeedsAction(line, $"the entries of {map[0]} were copied to acls. Make future changes there.");
        var kind = map.Name.Split('_') is [_, var written, ..] && written is not ("str" or "int") ? written : "str";
        var pairs = entries.Select(entry => entry.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries)).Where(pair => pair.Length == 2);
        // In a map of prefixes or networks, HAProxy uses the longest match. In any other map it uses the first match.
        pairs = pairs.DistinctBy(pair => pair[0]).OrderByDescending(pair => kind switch
        {
            "beg" => pair[0].Length,
            "ip" => pair[0].Split('/') is [_, var length] && int.TryParse(length, out var bits) ? bits : 128,
            _ => 0,
        });
        var groups = new List<(string Backend, List<string> Keys)>();
        foreach (var pair in pairs)
        {
            var known = kind == "str" ? groups.FindIndex(group => group.Backend == name(pair[1])) : groups.Count - 1;
            if (known >= 0 && groups[known].Backend == name(pair[1]))
                groups[known].Keys.Add(pair[0]);
            else
                groups.Add((name(pair[1]), [pair[0]]));
        }

        return [.. groups.Select(group => new BackendChoice(
            line,
            backends.ContainsKey(group.Backend) ? group.Backend : rest[0].Backend,
            Formula.And(when, criteria.Read("", [$"{sample}", "-m", kind, "--", .. group.Keys], line)))), .. fallback];
    }

    [GeneratedRegex(@"%\[(?<sample>.*)\]")]
    private static partial Regex PlaceholderPattern();
}
