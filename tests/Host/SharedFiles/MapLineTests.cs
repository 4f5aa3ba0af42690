using System.Text;
using HaActors.Host.Tests.Rollout;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>A map gets a line that cannot match, on a node that reads it from its own path or from a revision.</summary>
public sealed class MapLineTests : IDisposable
{
    private readonly RolloutCluster _cluster = new(count: 1);

    private RolloutCluster.Node Node => _cluster.Nodes[0];

    private string Map => $"{_cluster.Files.Folder}/moved.map";

    public static MatrixTheoryData<string, bool> Faults => new(
        ["/a /b\n/c\u00A0/d", "/a /b\n\u200B/c /d", "# moved\r\n/a,/b\r\n/c,/d", "/a /b\n/c,/d", "\n/a, /b\n/c, /d", "\n\"/a\";\"/b\""],
        [false, true]);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task Line_that_cannot_match_fails_the_reload(string map, bool isShared)
    {
        var (ok, text) = await ReloadAsync(Encoding.UTF8.GetBytes(map), isShared);

        Assert.False(ok);
        Assert.Contains($"line 2 of {Map} has ", text);
    }

    [Theory]
    [InlineData("")]
    [InlineData("/a /b,c")]
    [InlineData("/a,1.html\t/b")]
    [InlineData("/a\n/b,1.html")]
    [InlineData("/a\u00A0b /c\n/\u0645\u06CC\u200C\u0631 /d\n/e\u00A0 /f")]
    public async Task Unusual_key_or_value_is_accepted(string map)
    {
        var (ok, text) = await ReloadAsync(Encoding.UTF8.GetBytes(map), isShared: false);

        Assert.True(ok, text);
        Assert.DoesNotContain("line ", text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Key_that_ends_with_a_comma_is_noted(bool isShared)
    {
        var (ok, text) = await ReloadAsync("/a /b\n/c, /d"u8.ToArray(), isShared);

        Assert.True(ok, text);
        Assert.Contains($"note: line 2 of {Map} has a comma", text);
    }

    [Theory]
    [InlineData("utf-16", "/a /b\n", "/sale /offers\n")]
    [InlineData("utf-16BE", "/a /b\r\n", "/sale /offers\n")]
    [InlineData("utf-16", "/a /\u0A2A\u0A30", "")]
    [InlineData("utf-16BE", "/a /b\n", "")]
    [InlineData("utf-16BE", "/a /\u4E0A", "")]
    public async Task Utf16_is_refused_only_with_appended_utf8(string name, string map, string appended)
    {
        var encoding = Encoding.GetEncoding(name);

        var (ok, text) = await ReloadAsync([.. encoding.Preamble, .. encoding.GetBytes(map), .. Encoding.UTF8.GetBytes(appended)], true);

        Assert.Equal((appended == "", appended != ""), (ok, text.Contains($"line 2 of {Map} contains invalid UTF-8")));
    }

    private async Task<(bool Ok, string Text)> ReloadAsync(byte[] content, bool isShared)
    {
        File.WriteAllText(Map, "/old /new\n");
        var rule = $"ha.frontends.www.rules = [\"redirect location %[path,map({Map})]\"]";
        Node.WriteOwnFile(rule);
        Assert.True((await (isShared ? _cluster.ApplyAsync(2, rule) : Node.ReloadAsync())).Ok);
        File.WriteAllBytes(Map, content);

        var result = await Node.Coordinator.Files.ReloadAsync(() => Node.Reloader.ReloadAsync(), _cluster.Options);
        return (result.Ok, string.Join('\n', [.. _cluster.Progress, result.Text, result.Warning]));
    }
}
