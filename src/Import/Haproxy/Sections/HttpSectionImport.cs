using HaActors.Config.Routing;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Writes the settings common to HTTP frontends and backends: rules, forwarding headers and error pages.</summary>
internal static class HttpSectionImport
{
    /// <returns>A writer for further conditions that use the same ACLs.</returns>
    public static RuleWriter Write(
        HoconBlock block,
        HaproxySection section,
        IEnumerable<ImportedRule> requests,
        IReadOnlyCollection<ImportedRule> responses,
        HaproxyFile file)
    {
        file.NamePlaceholders.AddRules(section, requests.Concat(responses));
        var writer = new RuleWriter(block);
        writer.Write("rules", [.. StoreMethod(responses), .. requests, .. WriteCompression(block, section, file)]);
        if (section.ConsumeOption("forwarded") is not null)
            block.Set("forwarded", "true");
        writer.Write("response-rules", responses);
        foreach (var (status, page) in ErrorPagesByStatus(section, file)
            .Where(page => section.IsFrontend || !file.IsCommonErrorPage(page.Value))
            .OrderBy(page => page.Key, StringComparer.Ordinal))
        {
            block.GetOrAddBlock("error-files").SetQuoted(status, page[2], page);
        }

        return writer;
    }

    /// <summary>The rule must come first, because <c>allow</c> and the node's own responses skip later rules.</summary>
    private static IEnumerable<ImportedRule> StoreMethod(IEnumerable<ImportedRule> responses) => responses
        .Where(rule => rule.When.Acls.SelectMany(acl => acl.Lines).Any(test => test.Subject == $"var({AclCriterionImport.MethodVariable})"))
        .Take(1)
        .Select(rule => new ImportedRule($"set-var {AclCriterionImport.MethodVariable} %[method]", Formula.True, rule.At));

    /// <summary><c>compression algo</c>, <c>type</c> and <c>offload</c>.</summary>
    private static IEnumerable<ImportedRule> WriteCompression(HoconBlock block, HaproxySection section, HaproxyFile file)
    {
        var lines = section.LinesOf("compression").ToArray();
        if (lines.Length == 0)
            return [];
        foreach (var line in lines.Where(line => line[1] is "algo" or "algo-res" or "type" or "type-res" or "offload"))
            line.Consume();
        var algorithms = CompressionValues(section, "algo") ?? [];
        if (algorithms.Any(name => name is not ("gzip" or "identity")))
        {
            if (algorithms.Contains("gzip"))
                file.Warnings.AddDifference(lines[0], "responses are compressed only with gzip, not with deflate.", WarningGrade.Cosmetic);
            else
                file.Warnings.AddCosmetic(lines[0], "not imported: the algorithm is not supported. Set compression.algo = [gzip].");
        }

        HaproxySection[] frontends = section.IsFrontend ? [] : [.. file.FrontendsOf(section)];
        if (frontends.Length == 0 || frontends.Any(frontend => GzipTypes(frontend, section) != GzipTypes(frontend, frontend)))
        {
            var results = frontends.DefaultIfEmpty(section).Select(frontend => GzipTypes(frontend, section)).Distinct().ToArray();
            if (results.FirstOrDefault(result => result is not null) is { } types)
            {
                block.GetOrAddBlock("compression").SetList("algo", ["gzip"]);
                if (types.Length > 0)
                    block.GetOrAddBlock("compression").SetList("type", types.Split('\n'));
            }

            if (frontends.Length > 0 && results is not [not null])
            {
                file.Warnings.AddChanged(section.Head, section.Title,
                    "a backend's compression cannot depend on the frontend or turn the frontend's off. Check both compression blocks.");
            }
        }

        // HAProxy ignores offload in defaults (manual, compression offload), and without an algorithm.
        var hasAlgorithm = section.FindBackends(file.Backends).Concat(frontends).Append(section)
            .Any(other => CompressionValues(other, "algo") is not null);
        return lines.Intersect(section.OwnLines).Where(line => line[1] == "offload" && hasAlgorithm)
            .Take(1)
            .Select(line => new ImportedRule("del-header Accept-Encoding", Formula.True, line));
    }

    /// <summary>
    /// Returns the types that HAProxy compresses with gzip, one per line: empty for all, null for none. The backend's algorithms and types
    /// each replace the frontend's, even if they come from <c>defaults</c>.
    /// </summary>
    private static string? GzipTypes(HaproxySection frontend, HaproxySection backend) =>
        (CompressionValues(backend, "algo") ?? CompressionValues(frontend, "algo") ?? []).Contains("gzip")
            ? string.Join('\n', CompressionValues(backend, "type") ?? CompressionValues(frontend, "type") ?? [])
            : null;

    private static string[]? CompressionValues(HaproxySection section, string setting) =>
        section.LinesOf("compression").Where(line => line[1] == setting || line[1] == $"{setting}-res")
            .SelectMany(line => line.WordsFrom(2)).ToArray() is { Length: > 0 } values ? values : null;

    /// <summary>Converts <c>http-error</c> to the equivalent <c>errorfile</c> line; null unless it serves a static HTML page.</summary>
    public static Statement? TryConvertHttpError(Statement line)
    {
        var (status, type) = (ReadOptionValue(line, "status"), ReadOptionValue(line, "content-type"));
        var isStatic = ReadOptionValue(line, "lf-file") is not { } formatted
            || PatternFile.TryReadLines(formatted) is { } lines && !lines.Any(text => text.Contains('%'));
        return status is not null
            && (ReadOptionValue(line, "file") ?? ReadOptionValue(line, "lf-file")) is { } file
            && isStatic
            && type?.StartsWith("text/html", StringComparison.OrdinalIgnoreCase) == true
            ? line.Consume(line.Words.Length == 7 ? 7 : 0).Rewrite("errorfile", status, file)
            : null;
    }

    private static string? ReadOptionValue(Statement line, string word) =>
        line.Words.IndexOf(word) is > 0 and var at && at + 1 < line.Words.Length ? line[at + 1] : null;

    /// <summary>
    /// Collects <c>errorfile</c> and <c>errorfiles</c> by status, for only those statuses that HaActors generates itself.
    /// </summary>
    public static Dictionary<string, Statement> ErrorPagesByStatus(HaproxySection section, HaproxyFile file)
    {
        var pages = new Dictionary<string, Statement>();
        foreach (var line in section.Lines)
        {
            var lines = line.Keyword switch
            {
                "errorfile" => [line],
                "http-error" when TryConvertHttpError(line) is { } page => [page],
                "errorfiles" when file.ErrorFiles.TryGetValue(line[1], out var set) =>
                    set.Lines.Where(each =>
                        each.Keyword == "errorfile" && (line.Words.Length == 2 || line.Words.Skip(2).Contains(each[1]))),
                _ => Enumerable.Empty<Statement>(),
            };
            foreach (var page in lines.Where(page => ErrorPages.Statuses.Any(known => $"{known}" == page[1])))
                pages[page[1]] = page.Consume(3);
            if (line.Keyword == "errorfiles" && file.ErrorFiles.ContainsKey(line[1]))
                line.Consume();
        }

        return pages;
    }
}
