using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class MapWarningsTests
{
    [Theory]
    [InlineData("# moved\r\n/a,/b\r\n/c,/d\r\n", 2)]
    [InlineData("/a, /b", 1)]
    [InlineData("\"/a\";\"/b\"", 1)]
    [InlineData("/a /b\n/c,/d", 2)]
    public void Map_with_commas_loads_and_is_noted(string map, int line) => Assert.Contains($"moved.map:{line}:", Assert.Single(Find(map)));

    [Theory]
    [InlineData("")]
    [InlineData("/a /b,c")]
    [InlineData("/a,1.html\t/b")]
    [InlineData("/a\n/b,1.html")]
    public void Comma_within_a_key_or_value_is_not(string map) => Assert.Empty(Find(map));

    private static IEnumerable<string> Find(string map)
    {
        using var files = new TempFiles();
        var rule = $"redirect location %[path,map({files.Write("moved.map", map)})]";
        var site = $$"""ha.sites."*" { to = "a:80", rules = ["{{rule}}"] }""";
        return MapWarnings.Find(TestConfig.ReadValid(TestConfig.Node + site).Services);
    }
}
