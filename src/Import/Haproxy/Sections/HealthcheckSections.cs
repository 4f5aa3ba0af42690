using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// Imports <c>healthcheck</c> sections (HAProxy manual, section 12.9). For a server that names one, its lines replace the backend's check
/// option and check rules.
/// </summary>
internal static class HealthcheckSections
{
    /// <summary>Gives each backend the lines of the section that all its servers name. Leaves out the sections that none names.</summary>
    public static ImmutableArray<HaproxySection> Merge(ImmutableArray<HaproxySection> sections, ImportWarnings warnings)
    {
        var used = sections.SelectMany(NamesOf).ToHashSet();
        foreach (var unused in sections.Where(section => IsHealthcheck(section) && !used.Contains(section.Name)))
            warnings.AddCosmetic(unused.Head, "not imported: no server with check names this section.");
        sections = [.. sections.Where(section => !IsHealthcheck(section) || used.Contains(section.Name)).Select(RenameType)];
        return [.. sections.Select(section => NamesOf(section).Distinct().ToArray() switch
        {
            [{ } name] when Find(sections, name) is { } check => Apply(check, section),
            [_, _, ..] names when !names.Contains(null) => Apply(null, section),
            _ => section,
        })];
    }

    public static HaproxySection? Find(IEnumerable<HaproxySection> sections, string name) =>
        sections.FirstOrDefault(section => IsHealthcheck(section) && section.Name == name);

    /// <summary>Returns the backend as the servers that name the section see it. The new lines count as inherited.</summary>
    public static HaproxySection Apply(HaproxySection? check, HaproxySection backend) => backend with
    {
        Lines = [.. backend.Lines.RemoveAll(IsCheckLine), .. (check?.Lines ?? []).Select(line => line with { Sequence = -1 })],
    };

    private static bool IsHealthcheck(HaproxySection section) => section.Head.Keyword == "healthcheck";

    private static bool IsCheckLine(Statement line) =>
        line.Keyword is "http-check" or "tcp-check" or "external-check" || (line.Keyword == "option" && CheckImport.IsCheckOption(line[1]));

    private static HaproxySection RenameType(HaproxySection section)
    {
        if (!IsHealthcheck(section))
            return section;
        section.Head.Consume(2);
        var lines = section.Lines.Select(line => line.Keyword == "type" ? line.Rewrite(["option", .. line.Arguments]) : line);
        return section with { Lines = [.. lines] };
    }

    /// <summary>Returns the section's name for each server that has a check; null if it uses the backend's.</summary>
    private static IEnumerable<string?> NamesOf(HaproxySection backend)
    {
        List<string> defaults = [];
        foreach (var line in backend.Lines)
        {
            if (line.Keyword == "default-server")
                defaults.AddRange(line.Arguments);
            if (line.Keyword is not ("server" or "server-template"))
                continue;
            List<string> options = [.. defaults, .. line.WordsFrom(3)];
            var at = options.LastIndexOf("healthcheck");
            if (options.LastIndexOf("check") > options.LastIndexOf("no-check"))
                yield return at < 0 ? null : options.ElementAtOrDefault(at + 1);
        }
    }
}
