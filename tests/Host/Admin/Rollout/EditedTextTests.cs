using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Host.Revisions;

namespace HaActors.Host.Tests.Admin.Rollout;

/// <summary>Includes and environment variables in the text of <c>haactors edit</c>.</summary>
public sealed class EditedTextTests : IDisposable
{
    private const string Weight = "ha.backends.app.servers.s1.weight", Variable = "HA_EDITED_TEXT_WEIGHT";

    private readonly RolloutCluster _cluster = new(count: 2);

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(Variable, null);
        _cluster.Dispose();
    }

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

    [Theory]
    [InlineData("7", 7)]
    [InlineData("5", 6)]
    [InlineData(null, 6)]
    public async Task Edit_keeps_a_variable_and_takes_its_value_unless_that_is_missing_or_was_replaced(string? value, int expected)
    {
        const string Line = $"{Weight} = ${{{Variable}}} # Why\n";
        Environment.SetEnvironmentVariable(Variable, "5");
        await EditAsync(text => text + Line);
        Environment.SetEnvironmentVariable(Variable, "6");
        await EditAsync(text => text);
        Environment.SetEnvironmentVariable(Variable, value);

        await EditAsync(text => text + "# Unrelated\n");

        Assert.Equal([expected, expected], _cluster.Weights);
        Assert.Contains(Line, H1.Coordinator.Export());
        Assert.Equal(2, _cluster.Progress.Count(line => line.Contains(Variable)));
    }

    [Theory]
    [InlineData(1, "5", "6")]
    [InlineData(2, "5", "6")]
    [InlineData(2, "7", "7")]
    public async Task Edit_restores_no_value_of_a_revision_from_07(int oldRevisions, string value, string expected)
    {
        Environment.SetEnvironmentVariable(Variable, "5");
        await EditAsync(text => text + $"{Weight} = ${{{Variable}}}\n");
        Environment.SetEnvironmentVariable(Variable, "6");
        await EditAsync(text => text);
        using var store = RevisionStore.Open(_cluster.Files.Folder, "upgraded");
        store.Save(H1.History with { Revisions = [.. H1.History.Revisions.Select(Copy)] });
        Environment.SetEnvironmentVariable(Variable, value);

        var export = ExportedText.Write(H1.Reloader.Loaded, store);
        var chosen = TextVariables.Choose(ConfigLoader.FromText("", export), ExportedText.Find(export)!, store, _ => { });

        Assert.Equal(expected, WrittenValue.FromTree(ConfigTree.Parse(chosen, [])!).Single(each => each.Path == Weight).Value);

        Revision Copy(Revision revision)
        {
            var bundle = H1.Agent.Follower.Store.ReadBundle(revision.Bundle)!;
            var encoded = RevisionJson.Encode(revision.Number <= oldRevisions ? bundle with { Variables = null } : bundle);
            store.AddBundle(encoded);
            return revision with { Bundle = ConfigBundle.IdOf(encoded) };
        }
    }

    [Fact]
    public async Task Export_without_its_first_line_restores_a_value_that_an_edit_has_replaced()
    {
        Environment.SetEnvironmentVariable(Variable, "5");
        await EditAsync(text => text + $"{Weight} = ${{{Variable}}}\n");
        Environment.SetEnvironmentVariable(Variable, "6");
        await EditAsync(text => text);
        Environment.SetEnvironmentVariable(Variable, "5");

        await H1.Coordinator.ApplyAsync(() => ConfigLoader.FromText("next", H1.Coordinator.Export().Split('\n', 2)[1]), _cluster.Options);

        Assert.Equal([5, 5], _cluster.Weights);
    }

    private async Task EditAsync(Func<string, string> edit)
    {
        var draft = _cluster.Files.Write(EditDraft.CreateName(), edit(H1.Coordinator.Export()));
        var result = await H1.Coordinator.ApplyAsync(() => ConfigLoader.Load(draft), _cluster.Options with { Comment = EditDraft.Comment });
        Assert.True(result.Ok, result.Text);
    }
}
