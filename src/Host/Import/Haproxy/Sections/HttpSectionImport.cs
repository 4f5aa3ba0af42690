using HaActors.Host.Config.Routing;
using HaActors.Host.Import.Haproxy.Acls;
using HaActors.Host.Import.Haproxy.Rules;
using HaActors.Host.Import.Haproxy.Syntax;

namespace HaActors.Host.Import.Haproxy.Sections;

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
        var writer = new RuleWriter(block);
        writer.Write("rules", [.. requests, .. WriteCompression(block, section, file.Warnings)]);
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

    /// <summary><c>compression algo</c>, <c>type</c> and <c>offload</c>.</summary>
    private static IEnumerable<ImportedRule> WriteCompression(HoconBlock block, HaproxySection section, ImportWarnings warnings)
    {
        // Compression settings inherited from defaults are imported for the frontend only, so a backend uses only its own lines.
        var lines = (section.IsFrontend ? section.Lines : section.OwnLines).Where(line => line.Keyword == "compression").ToArray();
        foreach (var line in lines.Where(line => line[1] is "algo" or "algo-res" or "type" or "type-res" or "offload"))
            line.Consume();
        string[] algorithms = [.. lines.Where(line => line[1] is "algo" or "algo-res").SelectMany(line => line.Words.Skip(2))];
        if (algorithms.Contains("gzip"))
            block.GetOrAddBlock("compression").SetList("algo", ["gzip"]);
        else if (algorithms.Any(name => name != "identity"))
            warnings.AddCosmetic(lines[0], "not imported: the algorithm is not supported. Set compression.algo = [gzip].");
        if (algorithms.Contains("gzip") && algorithms.Any(name => name is not ("gzip" or "identity")))
            warnings.AddDifference(lines[0], "responses are compressed only with gzip, not with deflate.", WarningGrade.Cosmetic);
        if (algorithms.Contains("gzip")
            && lines.Where(line => line[1] is "type" or "type-res").SelectMany(line => line.Words.Skip(2)).ToArray()
                is { Length: > 0 } types)
        {
            block.GetOrAddBlock("compression").SetList("type", types);
        }

        // HAProxy manual, compression offload: the line is ignored in defaults.
        return lines.Intersect(section.OwnLines).Where(line => line[1] == "offload")
            .Take(1)
            .Select(line => new ImportedRule("del-header Accept-Encoding", Formula.True, line));
    }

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
