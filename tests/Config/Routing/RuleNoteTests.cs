using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Routing;

/// <summary>Valid settings that do less than they seem to, or cost more.</summary>
public sealed class RuleNoteTests : IDisposable
{
    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("rules = [\"replace-path ^/item/(.*) /show?id=$1\"], paths.\"/a\".compress = on",
        @"sends $1 as text. For the group, write \1")]
    [InlineData("response-rules = [\"replace-header Location (a)(b) ${2}$3\"]", @"sends ${2} as text. For the group, write \2,")]
    [InlineData("rules = [\"replace-path ^/item/(?:.*) /price/$1\"]", null)]
    [InlineData("clean-urls = on, rules = [\"deny if { path /about }\"]", null)]
    [InlineData("paths.\"*.js\".forward-auth-headers = [X-Group]", "Repeat forward-auth in the pattern")]
    [InlineData("paths.\"*.js\" { forward-auth = \"http://10.77.0.12/\", forward-auth-headers = [X-Group] }", null)]
    public void Setting_that_does_less_than_it_seems_to_is_noted(string keys, string? note) => AssertNote(keys, note);

    [Theory]
    [InlineData("(?s)a@", 300, "at least 100 MB of memory, mainly those of the rule \"deny if")]
    [InlineData("@a.{30}b|a.{30}b", 300, "at least 100 MB")]
    [InlineData("(?s)a@", 250, null)]
    [InlineData("spider@[-/][0-9]+", 3000, null)]
    [Trait("Tier", "Full")]
    public void Regular_expressions_are_noted_from_100_MB(string pattern, int count, string? note)
    {
        var list = _files.Write("list", string.Join('\n', Enumerable.Range(0, count).Select(i => pattern.Replace("@", $"{i}"))));

        AssertNote($"rules = [\"deny if {{ path-reg -f {list} }}\"]", note);
    }

    [Fact]
    public void Missing_error_page_is_refused_except_at_a_start()
    {
        var file = _files.Write("node.conf", $$"""
            ha.frontends.www { bind = "*:80", mode = http, backend = closed }
            ha.backends.closed.error-files.503 = "{{_files.Folder}}/gone/503.html"
            """);

        var start = new HaConfigReader(TestConfig.Machine, "h1") { OmitsUnusablePages = true }.ReadFile(file, revision: 1);

        Assert.Empty(start.Errors);
        Assert.Contains("503.html is missing", Assert.Single(start.OmittedPages));
        Assert.Contains("no such file", Assert.Single(TestConfig.File(file).Errors).Rule);
    }

    private void AssertNote(string keys, string? note)
    {
        var root = Path.GetDirectoryName(_files.Write("www/index.html", "page"));
        var result = TestConfig.Text($"ha.sites.\"a.test\" {{ https = off, root = \"{root}\", {keys} }}");
        Assert.Empty(result.Errors);
        if (note is null)
            Assert.Empty(result.Warnings);
        else
            Assert.Contains(note, Assert.Single(result.Warnings));
    }
}
