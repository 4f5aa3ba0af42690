using System.Text.RegularExpressions;
using HaActors.Config.Routing;
using HaActors.Config.Sites;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Actions;

namespace HaActors.Host.ListedNames;

/// <summary>The names and wildcards of the configuration, to which listed names yield. The site for any host reserves none.</summary>
internal sealed partial class ReservedNames
{
    private readonly Dictionary<string, string> _owners = [];
    private readonly Func<string, byte[]> _readCopy;

    /// <param name="readCopy">Returns the lines of the downloaded list that a source names.</param>
    public ReservedNames(NodeConfiguration settings, Func<string, byte[]> readCopy)
    {
        _readCopy = readCopy;
        foreach (var site in settings.Sites)
            Add(site.HostNames, $"site {site.Name}");
        foreach (var frontend in settings.Frontends.Where(each => !each.Disabled))
        {
            HttpRule[] rules = [.. frontend.ConnectionRules, .. frontend.Http?.Rules ?? []];
            var selecting = Array.FindAll(rules, rule => rule.Action.Has(ActionTraits.SelectsBackend));
            var owner = $"frontend {frontend.Name}";
            Add(selecting.SelectMany(ListTests).SelectMany(ListNames), owner);
            Add(selecting.SelectMany(ListLookups).SelectMany(ListKeys), owner);
            Add(frontend.ServerNames.Select(route => route.Name), owner);
            Add(frontend.Tls?.Certificates.SelectMany(certificate => certificate.Names) ?? [], owner);
        }
    }

    /// <summary>Returns what has the name, as a reason for the operator, or null.</summary>
    public string? FindOwner(string name)
    {
        var pattern = name;
        for (var dot = name.IndexOf('.'); dot >= 0 && !_owners.ContainsKey(pattern); dot = name.IndexOf('.', dot + 1))
            pattern = $"*{name[dot..]}";
        return _owners.TryGetValue(pattern, out var owner) ? $"{owner} has the name {pattern}" : null;
    }

    private static IEnumerable<string> ListNames(HttpCondition test) => test switch
    {
        HttpCondition.Text { Subject: HttpSubject.ServerName } text => ListNames(text with { Subject = HttpSubject.Host }),
        HttpCondition.Text { Match: HttpMatch.End or HttpMatch.Domain } text =>
            ListNames(text with { Match = HttpMatch.Exact }).Select(name => name.TrimStart('.')).SelectMany(x => new[] { x, $"*.{x}" }),
        HttpCondition.Text text => UnreachableRules.FindRequiredHosts(text with { Converters = "" }) ?? [],
        _ => [],
    };

    /// <summary>Returns the values with converters that a rule computes, as they would be written.</summary>
    private static IEnumerable<string> ListLookups(HttpRule rule)
    {
        var tests = from text in (rule.When?.Leaves ?? []).OfType<HttpCondition.Text>()
                    select $"{(text.Subject is HttpSubject.Host or HttpSubject.ServerName ? "host" : text.Name)},{text.Converters}";
        return rule.Action is ComputedBackendAction computed ? tests.Concat(computed.Name.Split("%[")) : tests;
    }

    [GeneratedRegex(@"^(?i:host|f?hdr\(host\)|[\w.-]*sni),(?:[^\]]*?,)??map(?:[-_](?:str|(?<suffix>end)))?\((?<source>[^,()]+)")]
    private static partial Regex MapOfHosts();

    private IEnumerable<HttpCondition> ListTests(HttpRule rule)
    {
        var downloaded = from use in rule.When?.ListDownloads() ?? []
                         where use.Form == ListForm.Values
                         let lines = ReadLines(use.Source)
                         where lines.Count > 0
                         select DownloadedConditions.Parse(use, lines);
        return downloaded.Append(rule.When).SelectMany(test => test?.Leaves ?? []);
    }

    private IEnumerable<string> ListKeys(string lookup)
    {
        if (MapOfHosts().Match(lookup) is not { Success: true } map)
            return [];
        var match = map.Groups["suffix"].Success ? HttpMatch.End : HttpMatch.Exact;
        var keys = ReadLines(map.Groups["source"].Value).Select(line => MapEntry.Parse(line.Text).Key);
        return ListNames(new HttpCondition.Text(HttpSubject.Host, "", match, [.. keys], IgnoreCase: true));
    }

    private List<FileLine> ReadLines(string source)
    {
        try
        {
            return ListSource.IsDownload(source) ? InputFile.SplitLines(source, _readCopy(source)) : InputFile.ReadLines(source);
        }
        catch (InputFileException)
        {
            // The next reload refuses the file.
            return [];
        }
    }

    private void Add(IEnumerable<string> names, string owner)
    {
        foreach (var name in names)
            _owners.TryAdd(name.ToLowerInvariant().TrimEnd('.'), owner);
    }
}
