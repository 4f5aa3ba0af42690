using System.Net;
using HaActors.Config.Syntax;

namespace HaActors.Config.Validation;

/// <summary>
/// Refuses a guard that is written but empty, because a template without entries or an unset variable would otherwise admit everyone.
/// </summary>
internal sealed class EmptyGuards(ConfigReadContext reading)
{
    private const string Allow = "allow";

    private static readonly string[] SiteGuards = [Allow, "password-file", "forward-auth", "jwt"];

    /// <summary>Checks a revision's text. Its stored values lack the keys whose optional variable was unset.</summary>
    public static IEnumerable<ConfigError> Find(ConfigText text)
    {
        var context = new ConfigReadContext();
        if (ConfigTree.Parse(text, []) is { } root)
            new EmptyGuards(context).Validate(root);
        return context.Undecided;
    }

    /// <param name="root">The configuration as written.</param>
    public void Validate(ConfigObject root)
    {
        foreach (var key in SiteGuards)
            ValidateEntries(root, ConfigSchema.Sites, [], key);
        ValidateEntries(root, ConfigSchema.Services, [], Allow);
        ValidateEntries(root, ConfigSchema.Frontends, ["tls"], "client-ca");
        if (root.Find(["ha", "admin", "http"]) is ConfigObject pages && IsExposed(pages.Find("bind")))
        {
            Validate(pages, "auth", isGuarded: IsSet(pages.Find("viewers")));
            Validate(pages, "viewers", isGuarded: IsSet(pages.Find("auth")));
        }
    }

    /// <param name="inner">The path from an entry to the block that has the key.</param>
    private void ValidateEntries(ConfigObject root, EntryKind kind, string[] inner, string key)
    {
        var defaults = root.Find(["ha", kind.DefaultsKey!, .. inner]) as ConfigObject;
        var hasDefault = IsSet(defaults?.Find(key));
        if (defaults is not null)
            Validate(defaults, key, isGuarded: false);
        foreach (var entry in BlocksOf(root.Find(["ha", kind.Key])).Select(each => each.Find(inner)).OfType<ConfigObject>())
        {
            Validate(entry, key, hasDefault);
            // An empty value in a path is an exemption, unless a variable has made it empty.
            foreach (var path in BlocksOf(entry.Find("paths")).Where(path => path.OptionalKeys.Contains(key)))
                Validate(path, key, entry.Find(key) is { } own ? IsSet(own) : hasDefault);
        }
    }

    /// <param name="isGuarded">True if another value applies where the block has none.</param>
    private void Validate(ConfigObject block, string key, bool isGuarded)
    {
        var value = block.Find(key);
        var isOptional = block.OptionalKeys.Contains(key);
        if (IsSet(value) || (value is null && (isGuarded || !isOptional)))
            return;
        // An empty text is the only way to lift an inherited login, and one empty list of logins opens nothing.
        if (isGuarded && (key is "auth" or "viewers" || (key != Allow && !isOptional)))
            return;

        var cause = isOptional ? "is empty because its variable is not set" : "is empty";
        var remedy = key == Allow ? "delete the line, or write allow = [\"0.0.0.0/0\", \"::/0\"]" : "delete the line";
        var rule = $"{cause}, which would admit everyone. Give it a value. To admit everyone, {remedy}";
        reading.FailUndecided(new($"{block.Path}.{key}", null, rule, value?.Source ?? block.Source) { IsUnsetGuard = isOptional });
    }

    private static IEnumerable<ConfigObject> BlocksOf(ConfigValue? entries) =>
        (entries as ConfigObject)?.Fields.Select(entry => entry.Value).OfType<ConfigObject>() ?? [];

    private static bool IsExposed(ConfigValue? bind) => bind is ConfigScalar { Text: { Length: > 0 } text }
        && !(IPEndPoint.TryParse(text, out var endpoint) && IPAddress.IsLoopback(endpoint.Address));

    private static bool IsSet(ConfigValue? value) => value is not (null or ConfigList { Items.IsEmpty: true } or ConfigScalar { Text: "" });
}
