using HaActors.Host.Revisions;
using HaActors.Host.Tests.Rollout;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>A moved mail user stays moved. The nodes share one disk, so h3 is down while the map changes through h1.</summary>
public sealed class SharedMailMapTests : IDisposable
{
    private const string First = "10.77.0.21", Second = "10.77.0.22";

    private readonly RolloutCluster _cluster = new() { HaveSameFiles = false };

    private RolloutCluster.Node H3 => _cluster.Nodes[2];

    private string MapFile => Path.Combine(_cluster.Files.Folder, "mail-users");

    private string Settings => $$"""
        ha.mailboxes { storage = local, default-server = {{First}}, map = "{{MapFile}}", hash-domain = on }
        ha.services.imap { protocol = imap, balance = user, to = [{{First}}, {{Second}}], login.allow-plaintext = on }
        ha.services.imap.backend.tls { enabled = on, verify = none }

        """;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("alice 1", "alice 1, carol 2", "alice 1, carol 2, dave 2", true)]
    [InlineData("alice 1", "alice 1, carol 2", "alice 1, dave 2", false)]
    [InlineData("alice 1, bob 1", "alice 2, bob 1", "alice 1, bob 2", false)]
    [InlineData("alice 1", "alice 1, carol 2", "alice 1, Carol 1", false)]
    public async Task Reload_of_an_outdated_map_undoes_no_move(string start, string onH1, string onH3, bool isPublished)
    {
        Write(start);
        Assert.True((await _cluster.ApplyAsync(2, Settings)).Ok);
        H3.IsUp = false;
        Write(onH1);
        Assert.True((await _cluster.Nodes[0].ReloadAsync()).Ok);
        Write(onH3);
        await H3.RestartAsync();

        var result = await H3.ReloadAsync();

        var expected = isPublished ? onH3 : onH1;
        Assert.Equal(isPublished, result.Ok);
        Assert.All(_cluster.Nodes, node => Assert.Equal(
            Format(expected).Order(), File.ReadAllLines(Assert.Single(node.Reloader.Loaded.Overlay!.Files).Copy).Order()));
    }

    [Fact]
    public async Task Reload_of_an_emptied_map_says_how_many_would_move_and_changes_nothing()
    {
        Write("alice 2, bob 2, carol 1");
        Assert.True((await _cluster.ApplyAsync(2, Settings)).Ok);
        File.WriteAllText(MapFile, "");

        var result = await _cluster.Nodes[0].ReloadAsync();

        Assert.False(result.Ok);
        Assert.Matches("moves 2 users .* --allow-removal", result.Text);
        Assert.All(_cluster.Nodes, node => Assert.NotEmpty(node.Reloader.Current.Services.Mailboxes!.Rules.Map));
    }

    [Fact]
    public async Task New_map_is_refused_without_hash_domain()
    {
        Write("alice 2");

        var text = Settings.Replace(", hash-domain = on", "");

        var refusal = await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(2, text));

        Assert.Contains("ha.mailboxes.hash-domain = off", refusal.Message);
    }

    [Fact]
    public async Task Reload_publishes_no_line_that_matches_no_login()
    {
        Write("alice 2");
        Assert.True((await _cluster.ApplyAsync(2, Settings)).Ok);
        Write("alice 2, bob: 2");

        var result = await _cluster.Nodes[0].ReloadAsync();

        Assert.False(result.Ok);
        Assert.Contains("matches no login", result.Text);
        Assert.All(_cluster.Nodes, node => Assert.Single(File.ReadAllLines(Assert.Single(node.Reloader.Loaded.Overlay!.Files).Copy)));
    }

    [Fact]
    public async Task Preview_has_the_notes_that_a_change_adds()
    {
        const string Bypass = $"ha.services.pop3 {{ protocol = pop3, to = {First} }}\n";
        Write("alice 1");
        await _cluster.ApplyAsync(2, Settings);
        Assert.Contains(_cluster.Progress, line => line.Contains("without verified TLS"));
        _cluster.Progress.Clear();

        await _cluster.ApplyAsync(2, $"\n{Settings}{Bypass}", _cluster.Options with { IsDryRun = true });

        Assert.Contains(_cluster.Progress, line => line.StartsWith("note: ha.services.pop3: lacks balance", StringComparison.Ordinal));
        Assert.DoesNotContain(_cluster.Progress, line => line.Contains("without verified TLS"));
    }

    private static IEnumerable<string> Format(string map) => map.Split(", ").Select(line => line.Replace(" ", " 10.77.0.2"));

    private void Write(string map) => File.WriteAllLines(MapFile, Format(map));
}
