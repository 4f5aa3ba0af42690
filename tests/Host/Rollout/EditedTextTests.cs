using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Host.Revisions;

namespace HaActors.Host.Tests.Rollout;

/// <summary>Includes in the text of <c>haactors edit</c>.</summary>
public sealed class EditedTextTests : IDisposable
{
    private const string Weight = "ha.backends.app.servers.s1.weight";

    private readonly RolloutCluster _cluster = new(count: 2);

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Changed_files_of_a_copied_include_are_reported_until_it_is_included_again()
    {
        var first = _cluster.Files.Write("more/a.conf", $"{Weight} = 5");
        var include = $"include \"{_cluster.Files.Folder}/more/*.conf\"\n";
        await EditAsync(text => text + include);
        await EditAsync(text => text + "# Unrelated\n");
        Assert.Contains("config apply", Assert.Single(_cluster.Progress, line => line.Contains("is read once")));
        Assert.Null((await H1.ReloadAsync()).Warning);
        File.Delete(first);
        _cluster.Files.Write("more/b.conf", $"{Weight} = 6");

        var reload = await H1.ReloadAsync();

        Assert.True(reload.Ok);
        Assert.All([reload.Warning, Assert.Single(H1.Problems.Current).Text], text => Assert.Matches("^Not applied.*config apply", text));
        await EditAsync(text => Regex.Replace(text, "(?s)# Copy of include.*# End of the copy.*?\n", include));
        Assert.Equal([6, 6], _cluster.Weights);
        Assert.Empty(H1.Problems.Current);
    }

    private async Task EditAsync(Func<string, string> edit)
    {
        var draft = _cluster.Files.Write(EditDraft.CreateName(), edit(H1.Coordinator.Export()));
        var result = await H1.Coordinator.ApplyAsync(() => ConfigLoader.Load(draft), _cluster.Options with { Comment = EditDraft.Comment });
        Assert.True(result.Ok, result.Text);
    }
}
