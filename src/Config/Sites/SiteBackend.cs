using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Sites;

/// <summary>Generates the backend of a site or of one of its paths. A path inherits from the path or site that encloses it.</summary>
internal sealed class SiteBackend(string host, string prefix, ConfigObject block, Section section, bool usesTls, SiteBackend? parent)
{
    private static readonly string[] Targets = ["to", "root", "redirect"];

    // The keys that apply to only one kind of target.
    private static readonly (string Key, string Target)[] Options =
        [("health", "to"), ("sticky", "to"), ("cache", "to"), ("index", "root"), ("fallback", "root")];

    private static readonly string[] ForwardingRules =
    [
        "del-header X-Forwarded-For", "del-header Forwarded", "del-header X-Forwarded-Port",
        "set-header X-Forwarded-Host %[host]", "set-header X-Real-IP %[src]",
    ];

    public bool Responds => Target is not null || block.Find("rules") is not null;

    private string Name => Names.ToEntryName($"site-{host}{prefix}");

    private string Prefix => prefix;

    private ConfigObject Block => block;

    /// <summary>The nearest level that sets a target.</summary>
    private SiteBackend Owner => HasTarget(block) ? this : parent?.Owner ?? this;

    private string? Target => Targets.FirstOrDefault(key => Owner.Block.Find(key) is not null);

    public static bool HasTarget(ConfigObject block) => Targets.Any(key => block.Find(key) is not null);

    public bool Encloses(string path) => path.StartsWith($"{prefix}/", StringComparison.Ordinal);

    public SiteBackend CreateChild(string path, ConfigObject keys) => new(host, path, keys, section.DefaultsFor(keys), usesTls, this);

    public SiteRoute Build(Section defaults)
    {
        RejectUnusedKeys();
        var overrides = InheritBlock("backend", defaults);
        var backend = new BlockBuilder(block);
        var cache = InheritBlock("cache", defaults);
        if (Target == "to")
            AddServers(backend.Set("cache", ReferenceConf.IsDefault(cache) ? null : cache), overrides);
        if (Target == "root")
            backend.Set("root", section.Find("root")).Set("index", section.Find("index")).Set("fallback", section.Find("fallback"));
        backend.SetList("rules", [.. CreateAccessRules(), .. CreateRequestRules(defaults)]);
        backend.SetList("response-rules", [.. CreateHeaderRules(defaults), .. InheritList("response-rules", defaults)]);
        if (parent is not null)
            section.RejectUnknownKeys();
        return new SiteRoute(prefix, Name, SiteExpansion.Customize(backend.Build(), overrides, defaults: null));
    }

    /// <summary>Makes a text one word of a rule.</summary>
    private static string Quote(string text) => $"'{text.Replace("'", "'\"'\"'")}'";

    private void RejectUnusedKeys()
    {
        foreach (var key in Targets.Where(key => IsOwn(key) && key != Target))
            section.Reading.Fail(block.Find(key)!, $"cannot be combined with {Target}; move one into paths {{ \"/PATH\" {{ ... }} }}");
        foreach (var (key, target) in Options.Where(option => IsOwn(option.Key) && option.Target != Target))
            section.Reading.Fail(block.Find(key)!, $"needs the key \"{target}\"");
        if (IsOwn("strip-prefix") && (parent is null || Owner != this))
            section.Reading.Fail(block.Find("strip-prefix")!, "applies only to an entry of paths that has to, root or redirect");
        if (Target is not null && block.Find(Target) is ConfigList { Items.IsEmpty: true } or ConfigScalar { Text: "" })
            section.Reading.Fail(block.Find(Target)!, "must not be empty");

        bool IsOwn(string key) => section.Find(key) is not null && block.Find(key) is not null;
    }

    private void AddServers(BlockBuilder backend, ConfigObject? overrides)
    {
        var encrypts = overrides?.Find(["tls", "enabled"]) is ConfigScalar { Text: "on" or "true" or "yes" };
        var check = new BlockBuilder(block).Set("type", "tcp");
        if (section.GetScalar("health") is { Text.Length: > 0 } uri)
            check.Set("type", encrypts ? "https" : "http").Set("uri", uri).Set("host", host.Replace("*", "www"));
        backend.Set("servers", section.Find("to")).Set("check", check).Set("forwarded-for", "on");
        if (!section.GetBool("sticky"))
            return;
        backend.Set("cookie", new BlockBuilder(block).Set("name", $"ha-{Names.ShortHash(Owner.Name)}")
            .Set("indirect", "on").Set("nocache", "on").Set("httponly", "on").Set("secure", usesTls ? "on" : "off"));
    }

    private IEnumerable<ConfigScalar> CreateAccessRules()
    {
        if (string.Join(' ', section.GetList("allow").Select(each => Quote(each.Text))) is { Length: > 0 } networks)
            yield return Derive(section.Find("allow")!, $"deny unless {{ src {networks} }}");
        if (section.GetScalar("password-file") is { Text.Length: > 0 } file)
            yield return Derive(file, $"basic-auth {Quote(file.Text)}");
    }

    private List<ConfigScalar> CreateRequestRules(Section defaults)
    {
        List<ConfigScalar> rules = Target == "to" ? [.. ForwardingRules.Select(rule => Derive(block, rule))] : [];
        rules.AddRange(InheritList("rules", defaults));
        var strips = Owner.Block.Find("strip-prefix") is null ? Target == "root" : section.GetBool("strip-prefix");
        if (strips && Owner.Prefix.Length > 0)
            rules.Add(Derive(block, $"replace-path ^{Regex.Escape(Owner.Prefix)}/?(.*) /\\1"));
        if (Target is null)
            rules.Add(Derive(block, "deny 404"));
        if (Target != "redirect" || section.GetScalar("redirect") is not { } url)
            return rules;
        if (!Uri.TryCreate(url.Text, UriKind.Absolute, out var parsed) || parsed is not { Scheme: "http" or "https", Query: "" })
            section.Reading.Fail(url, "must be a URL without a query, such as \"https://www.example.com\"");
        rules.Add(Derive(url, $"redirect prefix {Quote(url.Text.TrimEnd('/').Replace("%", "%%"))} code 308"));
        return rules;
    }

    private IEnumerable<ConfigScalar> CreateHeaderRules(Section defaults)
    {
        foreach (var (name, value) in InheritBlock("headers", defaults)?.Fields ?? [])
        {
            if (value is not ConfigScalar { Text: var text })
                section.Reading.Fail(value, "must be a single value, as in headers { X-Frame-Options = DENY }");
            else if (text.Length == 0)
                yield return Derive(value, $"del-header {Quote(name)}");
            else
                yield return Derive(value, $"set-header {Quote(name)} {Quote(text.Replace("%", "%%"))}");
        }
    }

    private ConfigObject? InheritBlock(string key, Section defaults) =>
        (ConfigObject?)Merge(parent?.InheritBlock(key, defaults) ?? defaults.GetBlock(key), section.GetBlock(key));

    // Rules add up, so that a path's own rule does not remove the site's login.
    private IEnumerable<ConfigScalar> InheritList(string key, Section defaults) =>
        (parent?.InheritList(key, defaults) ?? defaults.GetList(key)).Union(section.GetList(key));
}
