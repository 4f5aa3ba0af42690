using System.Text;
using HaActors.Host.Rollout;
using HaActors.Host.Tests.Rollout;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>A shared list with an entry that is not UTF-8.</summary>
public sealed class SharedEncodingTests : IDisposable
{
    private const string Entry = "Müller\n";

    private readonly RolloutCluster _cluster = new(count: 1);

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private string List => Path.Combine(_cluster.Files.Folder, "list");

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Reload_does_not_publish_it()
    {
        await ApplyAsync();
        File.WriteAllText(List, Entry, Encoding.Latin1);

        var result = await H1.ReloadAsync();

        Assert.Equal((false, 1), (result.Ok, H1.History.Head.Number));
        Assert.Contains($"line 1 of {List} contains invalid UTF-8", result.Text);
    }

    [Fact]
    public async Task Stored_copy_opens_and_a_reload_replaces_it_once_the_file_is_converted()
    {
        await ApplyAsync();
        File.WriteAllText(List, Entry, Encoding.Latin1);
        // Release 0.12 made such a revision.
        var store = H1.Agent.Follower.Store;
        var bundle = store.ReadBundle(H1.History.Head.Bundle)!.WithFiles(new() { [List] = File.ReadAllBytes(List) });
        var change = new RolloutChange(H1.History, _cluster.Options) { Supplied = store.Versions.FindNewFiles(bundle) };
        Assert.True((await H1.Coordinator.Steps.OfferAsync(bundle, change)).Ok);
        Assert.False((await H1.ReloadAsync()).Ok);

        File.WriteAllText(List, Entry);
        var result = await H1.ReloadAsync();

        Assert.True(result.Ok, result.Text);
        Assert.Empty(H1.Reloader.Loaded.Undecided);
    }

    private async Task ApplyAsync()
    {
        File.WriteAllText(List, "Meier\n");
        var result = await _cluster.ApplyAsync(1, $"ha.backends.app.rules = [\"deny if {{ hdr(x) -f {List} }}\"]");
        Assert.True(result.Ok, result.Text);
    }
}
