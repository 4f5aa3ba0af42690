using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests;

public sealed class SettingsComparerTests
{
    private const string Base = TestConfig.Node + """
        ha.site-defaults.https = off
        ha.sites."a.test" { to = "10.77.0.21:80", health = "/up", headers.X-A = one, deny = ["192.0.2.0/24"] }
        ha.sites."b.test" { to = "10.77.0.21:80", headers.X-B = two, deny = ["198.51.100.0/24"] }

        """;

    [Theory]
    [InlineData("ha.site-defaults", "\n\nha.site-defaults", "")]
    [InlineData("one", "uno", "a.test")]
    [InlineData("/up", "/alive", "a.test")]
    [InlineData("198.51.100.0/24", "198.51.100.0/25", "b.test")]
    [InlineData(":80", ":81", "a.test b.test")]
    public void Edit_changes_only_the_backends_that_it_concerns(string text, string replacement, string changed)
    {
        var before = TestConfig.Text(Base).Settings!.Services.Backends;
        var after = TestConfig.Text(Base.Replace(text, replacement, StringComparison.Ordinal)).Settings!.Services.Backends;

        var differing = after.Where((backend, i) => !new SettingsComparer().AreEqual(before[i], backend));

        Assert.Equal(changed, string.Join(' ', differing.Select(backend => backend.Title)));
    }

    [Fact]
    public void Long_lists_are_compared_to_their_end()
    {
        var (comparer, list) = (new SettingsComparer(), Enumerable.Range(0, 100).ToArray());

        Assert.True(comparer.AreEqual(list, list.ToArray()));
        Assert.False(comparer.AreEqual(list, list[..^1]));
        Assert.False(comparer.AreEqual(list[..^1], list));
    }
}
