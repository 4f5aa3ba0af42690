using HaActors.Config.Sites;
using HaActors.Net.Model;

namespace HaActors.Host.ListedNames;

/// <summary>The names and wildcards of the configuration, to which listed names yield. The site for any host reserves none.</summary>
internal sealed class ReservedNames
{
    private readonly Dictionary<string, string> _owners = [];

    public ReservedNames(NodeConfiguration settings)
    {
        foreach (var site in settings.Sites)
            Add(site.HostNames, $"site {site.Name}");
        foreach (var frontend in settings.Frontends.Where(each => !each.Disabled))
        {
            HttpRule[] rules = [.. frontend.ConnectionRules, .. frontend.Http?.Rules ?? []];
            var tests = rules.Where(rule => rule.Action.Has(ActionTraits.SelectsBackend)).SelectMany(rule => rule.When?.Leaves ?? []);
            var owner = $"frontend {frontend.Name}";
            Add(tests.SelectMany(ListNames), owner);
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

    private void Add(IEnumerable<string> names, string owner)
    {
        foreach (var name in names)
            _owners.TryAdd(name.ToLowerInvariant().TrimEnd('.'), owner);
    }
}
