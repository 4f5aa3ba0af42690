using HaActors.Config.Routing;
using HaActors.Config.Sites;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Services;

/// <summary>Replaces <c>ha.services</c> with entries of <c>ha.frontends</c> and <c>ha.backends</c>.</summary>
internal static class ServiceEntries
{
    /// <param name="root">Has the entries of the sites already.</param>
    public static ConfigObject Add(ConfigObject root, ConfigReadContext reading, out List<Service> services)
    {
        services = Read(root, reading);
        if (root.Find("ha") is not ConfigObject ha)
            return root;

        var result = From(ha with { Fields = ha.Fields.RemoveAll(field => field.Key is "services" or "service-defaults") });
        var names = new HashSet<string>(reading.Routes.Keys);
        foreach (var service in services)
        {
            var otherBackend = ha.Find(["frontends", service.Name, "backend"]) as ConfigScalar;
            if (otherBackend is not null && otherBackend.Text != service.BackendName)
                reading.Fail(service.Frontend, $"has the name of another frontend, at {otherBackend.Source}; rename one");
            if (!names.Add(service.BackendName))
                reading.Fail(service.Backend, $"another site or service has the backend name {service.BackendName}; rename one");
            AddEntry("frontends", service.Name, service.Frontend, "bind");
            AddEntry("backends", service.BackendName, service.Backend, "servers");
        }

        return From(root).Set("ha", result).Build();

        void AddEntry(string kind, string name, ConfigObject generated, string list)
        {
            var entries = result.Find(kind) ?? new ConfigObject($"ha.{kind}", generated.Source, []);
            if (entries is not ConfigObject all || Merge(generated, all.Find(name)) is not ConfigObject entry)
                return;
            if (entry.Find(list) is { } used && SiteEntries.TextsOf(generated.Find(list)).Except(SiteEntries.TextsOf(used)).Any())
                reading.Warnings.Add($"{used.Path} replaces the addresses of {generated.Path}; write them in one place ({used.Source})");
            result.Set(kind, From(all).Set(name, entry with { Path = $"{all.Path}.{name}" }));
        }
    }

    /// <summary>Returns the service as far as it is valid, for a list of its frontend or backend that the operator extends.</summary>
    public static Service? Find(ConfigObject root, Predicate<Service> match) =>
        root.Find(["ha", "services"]) is null ? null : Read(root, new ConfigReadContext()).Find(match);

    /// <summary>Writes <c>allow</c> and <c>deny</c> as rules, for <c>haactors expand</c>. A node never reads this text.</summary>
    public static ConfigObject AddRuleText(ConfigObject root, List<Service> services)
    {
        foreach (var service in services.Where(service => WriteRules(service).Any()))
        {
            string[] path = ["ha", "frontends", service.Name, "connection-rules"];
            var written = SiteEntries.ItemsOf(ConfigDefaults.FindEffective(root, path)?.Value);
            var generated = WriteRules(service).Select(rule => Derive(service.Frontend, rule));
            ConfigValue change = new ConfigList(string.Join('.', path), service.Frontend.Source, [.. generated, .. written]);
            foreach (var key in Enumerable.Reverse(path))
                change = new BlockBuilder(root).Set(key, change).Build();
            root = (ConfigObject)Merge(root, change)!;
        }

        return root;
    }

    private static List<Service> Read(ConfigObject root, ConfigReadContext reading)
    {
        var section = new Section(reading, root, ReferenceConf.Tree).GetSection("ha");
        var defaults = section.GetDefaults(ConfigSchema.Services);
        foreach (var key in ServiceReader.InheritedKeys)
            defaults.Find(key);
        defaults.RejectUnknownKeys();
        if (root.Find("ha") is not ConfigObject ha)
            return [];

        var entries = section.GetEntries(ConfigSchema.Services);
        return [.. entries.Select(entry => new ServiceReader(ha, defaults, entry.Value).Read(entry.Key)).OfType<Service>()];
    }

    private static IEnumerable<string> WriteRules(Service service)
    {
        if (!service.Denied.IsEmpty)
            yield return $"reject if {WriteCondition(service.Denied)}";
        if (service.Allowed is { } networks)
            yield return networks.IsEmpty ? "reject" : $"reject unless {WriteCondition(networks)}";
    }

    private static string WriteCondition(NetworkList list)
    {
        var sources = string.Join(' ', list.Downloads.Select(use => $"-f {use.Source}").Concat(list.Join().Select(each => $"{each}")));
        var locations = list.Locations.Select(GeoIpReader.Format);
        return string.Join(" or ", sources.Length == 0 ? locations : locations.Prepend($"{{ src {sources} }}"));
    }
}
