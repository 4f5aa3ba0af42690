using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class InheritedFallbackTests
{
    private const string Php = "php = \"10.77.0.12:9000\"";
    private const string Wiki = $"{Php}, fallback = \"doku.php?id=%[path]\"", Application = "fallback = index.html";

    [Theory]
    [InlineData(Wiki, "root = /b", "")]
    [InlineData(Wiki, "root = /b, internal = on", "")]
    [InlineData(Wiki, $"root = /b, {Php}, php-scripts = [a.php]", "")]
    [InlineData(Application, "root = /b, listing = on", "")]
    [InlineData(Application, "root = /b, backend.listing = on", "")]
    [InlineData(Wiki, $"root = /b, {Php}", "doku.php")]
    [InlineData(Wiki, $"root = /b, {Php}, php-scripts = [doku.php]", "doku.php")]
    [InlineData(Wiki, "root = /b, fallback = own.html", "own.html")]
    [InlineData(Application, "root = /b", "index.html")]
    [InlineData(Application, "root = /b, listing = off", "index.html")]
    public void Path_with_its_own_root_omits_only_a_fallback_that_it_cannot_use(string site, string path, string expected) =>
        Assert.Equal(expected, ReadFallback(Text(site, path), "/b"));

    [Theory]
    [InlineData("root = /b, listing = on", "index = below.html, listing = off", "")]
    [InlineData("root = /b", "index = below.html, listing = on", "")]
    [InlineData("root = /b, internal = on", "index = below.html, root = /c", "index.html")]
    public void Path_below_it_follows(string path, string below, string expected)
    {
        var backends = TestConfig.ReadValid(Text($"{Application}, paths.\"/b/c\" {{ {below} }}", path)).Services.Backends;

        Assert.Equal(expected, backends.Select(each => each.Http.Folder).Single(folder => folder?.Index == "below.html")!.Fallback);
    }

    [Theory]
    [InlineData(Application, "listing = on", "cannot be combined with fallback")]
    [InlineData(Application, "root = /b, listing = on, fallback = own.html", "cannot be combined with fallback")]
    [InlineData(Wiki, "root = /b, fallback = \"a.php?b\"", "can have a query only with php")]
    [InlineData(Wiki, "php-scripts = [a.php]", "must include the fallback /doku.php")]
    public void Fallback_of_the_same_root_is_still_refused(string site, string path, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError(Text(site, path)).Rule);

    private static string Text(string site, string path) =>
        $"ha.sites.\"a.example.com\" {{ root = /a, {site}, paths.\"/b\" {{ {path} }} }}";

    private static string ReadFallback(string text, string root) =>
        TestConfig.ReadValid(text).Services.Backends.Select(each => each.Http.Folder).Single(folder => folder?.Root == root)!.Fallback;
}
