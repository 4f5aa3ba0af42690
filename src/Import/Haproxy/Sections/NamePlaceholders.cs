using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Reports the rules in which <c>fe_name</c>, <c>be_name</c> or <c>srv_name</c> yields a name that the import changed.</summary>
internal sealed partial class NamePlaceholders
{
    private const int MaxListed = 3;

    private readonly List<(string Original, string Imported)> _frontends = [];
    private readonly List<(HaproxySection Section, Statement Line, string Variable)> _uses = [];

    public void AddFrontend(string original, string imported) => _frontends.Add((original, imported));

    public void AddRules(HaproxySection section, IEnumerable<ImportedRule> rules) => _uses.AddRange(
        from rule in rules
        from match in PlaceholderRegex().Matches(rule.Text.Replace("%%", ""))
        select (section, rule.At, match.Groups[1].Value));

    /// <summary>Must run after all frontends and backends have been written, when their names are final.</summary>
    public void Report(HaproxyFile file)
    {
        foreach (var (section, line, variable) in _uses)
        {
            var changes = FindNames(section, variable, file).Where(name => name.Imported != name.Original)
                .Select(name => $"{name.Imported} instead of {name.Original}").Distinct().ToList();
            if (changes.Count == 0)
                continue;
            var more = changes.Count > MaxListed ? $", and {changes.Count - MaxListed} more" : "";
            file.Warnings.AddChanged(line, $"{variable} yields the imported name: {string.Join(", ", changes.Take(MaxListed))}{more}. "
                + "Update the rules and programs that read this value.");
        }
    }

    private IEnumerable<(string Original, string Imported)> FindNames(HaproxySection section, string variable, HaproxyFile file)
    {
        if (variable == "fe_name")
            return file.FrontendsOf(section).SelectMany(frontend => _frontends.Where(name => name.Original == frontend.Name));
        var backends = file.Backends.Values.Where(backend => file.IsNeeded(backend)
            && ((section.IsBackend && backend.Name == section.Name) || file.FrontendsOf(backend).Contains(section)));
        return variable == "be_name"
            ? backends.Select(backend => (OriginalNameOf(backend), file.Names.GetUniqueName(backend.Name)))
            : backends.SelectMany(file.Servers).Select(server => GetServerNames(server.Line, server.Name));

        // HAProxy serves a statistics page from the frontend itself.
        string OriginalNameOf(HaproxySection backend) =>
            section.Stats?.Backend == backend.Name ? section.Name : backend.GeneratedFrom ?? backend.Name;
    }

    /// <summary>A template is represented by its first server, which always has the number 1 after the import.</summary>
    private static (string Original, string Imported) GetServerNames(Statement line, string imported) => line.Keyword == "server-template"
        ? (line[1] + (line[2].Split('-') is [var first, _] ? first : "1"), imported + "1")
        : (line[1], imported);

    [GeneratedRegex(@"%\[((?:fe|be|srv)_name)")]
    private static partial Regex PlaceholderRegex();
}
