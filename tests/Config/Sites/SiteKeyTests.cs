using HaActors.Config.Reference;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

/// <summary>Compares the table of site keys with the reference and with the reader.</summary>
public sealed class SiteKeyTests
{
    // The keys that the reference describes within the entry of another one.
    private static readonly (string Key, string Entry)[] Described =
        [("index", "root"), ("fallback", "root"), ("strip-prefix", "paths"), ("internal", "paths")];

    [Fact]
    public void Declared_keys_are_the_documented_ones()
    {
        var entries = KeyReference.All.Where(entry => entry.Path == $"ha.site-defaults.{entry.Name}" || IsOfEntry(entry)).ToList();
        var described = Described.Where(each => entries.Single(entry => entry.Name == each.Entry).Description.Contains(each.Key));

        Assert.Equal(
            entries.Select(entry => entry.Name).Concat(described.Select(each => each.Key)).Order(),
            SiteKeys.All.Select(key => key.Name).Order());
        Assert.All(SiteKeys.OfBackend, key => Assert.NotEmpty(KeyReference.Find(key.Name.Replace("backend.", "ha.backend-defaults."))
            .Concat(KeyReference.Find(key.Name.Replace("backend.", "ha.frontend-defaults.")))));

        static bool IsOfEntry(KeyEntry entry) => entry.Path == $"ha.sites.NAME.{entry.Name}";
    }

    [Fact]
    public void Declared_keys_are_those_that_a_site_reads()
    {
        const string prefix = "ha.sites.localhost.";
        var keys = TestConfig.Text("""ha.sites.localhost { to = "10.0.0.21:80", https = off }""").Keys
            .Where(key => key.StartsWith(prefix, StringComparison.Ordinal)).Select(key => key[prefix.Length..].Split('.')[0]);

        Assert.Empty(SiteKeys.All.Select(key => key.Name).Except(keys));
    }

    [Fact]
    public void Default_has_the_declared_type() => Assert.All(SiteKeys.All, key =>
    {
        var expected = key.Type switch
        {
            KeyType.List or KeyType.Set => typeof(ConfigList),
            KeyType.Block or KeyType.Headers => typeof(ConfigObject),
            _ => typeof(ConfigScalar),
        };
        Assert.Equal(expected, ReferenceConf.Tree.Find(["ha", "site-defaults", key.Name])?.GetType() ?? expected);
    });

    [Fact]
    public void Key_is_refused_outside_its_place() => Assert.All(SiteKeys.All.Where(key => key.Place != KeyPlace.Anywhere), key =>
    {
        var entry = key.Place == KeyPlace.Site ? "paths.\"/a\"." : "";
        var value = key.Type is KeyType.Block or KeyType.Headers ? "{ a = b }" : "on";

        var errors = TestConfig.Text($"ha.sites.localhost {{ respond = 200, https = off, {entry}{key.Name} = {value} }}").Errors;

        Assert.Contains(errors, error => error.Path.EndsWith($".{key.Name}", StringComparison.Ordinal)
            && error.Rule.Split(' ')[0] is "unknown" or "needs" or "applies");
    });
}
