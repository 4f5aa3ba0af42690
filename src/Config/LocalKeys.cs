using System.Text.RegularExpressions;
using HaActors.Config.Syntax;

namespace HaActors.Config;

/// <summary>The keys that may differ between nodes: those of <see cref="ConfigSchema"/> and of <c>ha.node.local-keys</c>.</summary>
internal sealed partial class LocalKeys
{
    private const string SitePrefix = "ha.sites.";

    private readonly KeyPattern[] _listed;

    private LocalKeys(IEnumerable<string> listed) => _listed = [.. listed.Select(key => new KeyPattern(key))];

    public static LocalKeys Read(Section node)
    {
        var keys = node.GetList("local-keys");
        foreach (var key in keys.Where(key => !PathPattern().IsMatch(key.Text)))
            node.Reading.Fail(key, "must be the path of a key or block, such as ha.frontends.stats.bind; * stands for any one name");
        return new LocalKeys(keys.Select(key => key.Text));
    }

    /// <summary>The local keys according to a node's own file.</summary>
    public static LocalKeys Of(ConfigObject own) =>
        Read(new Section(new ConfigReadContext(), own, ReferenceConf.Tree).GetSection("ha").GetSection("node"));

    public bool Contains(string[] path) => Array.Exists(ConfigSchema.LocalKeys, key => key.Covers(path)) || IsListed(path);

    /// <summary>True if the operator has declared that the key differs between nodes.</summary>
    public bool IsListed(params string[] path) => Array.Exists(_listed, key => key.CoversSpelledOut(path));

    /// <summary>
    /// Returns a predicate for the dotted paths of the values in a configuration. The configuration shows where a site's name ends.
    /// </summary>
    public Func<string, bool> ForPathsIn(ConfigObject root)
    {
        var inSites = new HashSet<string>();
        if (_listed.Length > 0 && root.Find(["ha", "sites"]) is { } sites)
        {
            Collect(sites, ["ha", "sites"]);
            foreach (var (level, backend) in ConfigDefaults.ListSiteLevels(root))
            {
                if (ConfigDefaults.FindEffective(root, [.. level, "to"]) is { } servers && Contains(servers.Path))
                    inSites.Add($"ha.backends.{backend}.servers.{SharedConfig.OrderKey}");
            }
        }

        foreach (var service in ConfigSchema.Services.FindEntries(root).Where(service => Contains([.. service, "to"])))
        {
            var backend = (root.Find([.. service, "backend-name"]) as ConfigScalar)?.Text ?? service[^1];
            inSites.Add($"ha.backends.{backend}.servers.{SharedConfig.OrderKey}");
        }

        return path => path.Split('[')[0] is var key
            && (inSites.Contains(key) || (!key.StartsWith(SitePrefix, StringComparison.Ordinal) && Contains(key.Split('.'))));

        void Collect(ConfigValue value, string[] path)
        {
            if (Contains(path))
                inSites.Add(value.Path);
            foreach (var (key, inner) in (value as ConfigObject)?.Fields ?? [])
                Collect(inner, [.. path, key]);
        }
    }

    [GeneratedRegex(@"^ha(\.([\w~/-]+(/\*)?|\*))+\z")]
    private static partial Regex PathPattern();
}
