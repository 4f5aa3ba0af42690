using HaActors.Host.Lifecycle;
using HaActors.Host.Tests.Rollout;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>A list that loses all its entries, on a node with and without a revision.</summary>
public sealed class EmptiedFileTests : IDisposable
{
    private const string Banned = "ha.clients.banned = [\"FILE\"]";
    private const string Site = """
        ha.frontends.sites-http.bind = "10.77.0.11:18081"
        ha.sites."a.test" { to = "10.0.0.21:80", https = off }
        ha.sites."a.test".
        """;

    private readonly RolloutCluster _cluster = new(count: 1);

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private string List => Path.Combine(_cluster.Files.Folder, "list");

    private int Count => H1.Services.Clients.Banned.Length;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true, 10, "")]
    [InlineData(false, 10, "")]
    [InlineData(true, 10, "; header\r\n# comment\n \n")]
    [InlineData(true, 9, "")]
    [InlineData(false, 9, "")]
    public async Task Reload_empties_a_list_of_ten_entries_only_with_consent(bool isShared, int entries, string rest)
    {
        await StartAsync(Banned, entries, isShared);
        File.WriteAllText(List, rest);

        var result = await H1.ReloadAsync();

        Assert.Equal(entries < 10 ? (true, 0) : (false, entries), (result.Ok, Count));
        Assert.Equal(entries >= 10, result.Text.Contains("--allow-removal"));
        Assert.True((await H1.ReloadAsync(allowsRemoval: true)).Ok);
        Assert.Equal(0, Count);
    }

    [Fact]
    public async Task Neither_a_start_nor_a_command_that_wins_conflicts_empties_a_list()
    {
        await StartAsync(Banned, entries: 10, isShared: true);
        File.WriteAllText(List, "");

        await H1.RestartAsync();
        await H1.PollAsync();
        Assert.False((await H1.Coordinator.Copies.ReplaceAsync(List, _cluster.Options)).Ok);
        Assert.False((await _cluster.ApplyAsync(1, Banned.Replace("FILE", List), _cluster.Options with { Published = [List] })).Ok);

        Assert.Equal(10, Count);
        Assert.Contains("--allow-removal", Assert.Single(H1.Problems.Current).Text);
        Assert.True((await H1.Coordinator.Copies.ReplaceAsync(List, _cluster.Options with { AllowsRemoval = true })).Ok);
        Assert.Equal(0, Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_without_a_revision_keeps_an_emptied_list_until_consent_or_its_repair(bool consents)
    {
        await StartAsync(Banned, entries: 10, isShared: false);
        H1.SaveAcceptedFiles();
        var content = File.ReadAllText(List);
        File.WriteAllText(List, "");

        await RestartAsync();
        await RestartAsync();
        Assert.False((await H1.ReloadAsync()).Ok);
        Assert.Equal(10, Count);
        Assert.Contains("--allow-removal", Assert.Single(H1.Problems.Current).Text);

        File.WriteAllText(List, consents ? "" : content);
        Assert.True(await H1.ReloadAsync(allowsRemoval: consents) is { Ok: true, Changed: not false });
        H1.SaveAcceptedFiles();
        await RestartAsync();
        Assert.Equal(consents ? 0 : 10, Count);
        Assert.Empty(H1.ProblemKinds);
    }

    [Fact]
    public async Task Start_restores_no_list_that_had_become_short()
    {
        await StartAsync(Banned, entries: 10, isShared: false);
        H1.SaveAcceptedFiles();
        await StartAsync(Banned, entries: 9, isShared: false);
        H1.SaveAcceptedFiles();
        File.WriteAllText(List, "");

        await RestartAsync();

        Assert.Equal(0, Count);
    }

    [Theory]
    [InlineData($"{Site}allow = [\"FILE\"]", true)]
    [InlineData($"{Site}allow = [\"FILE\", 10.0.0.0/8]", false)]
    [InlineData($"{Site}rules = [\"deny unless {{ src -f FILE }}\"]", true)]
    [InlineData($"{Site}rules = [\"deny unless {{ hdr(x-key) -f FILE }}\"]", true)]
    [InlineData($"{Site}rules = [\"deny unless {{ src -f FILE }} or {{ src 10.0.0.0/8 }}\"]", false)]
    [InlineData($"{Site}rules = [\"deny if {{ src -f FILE }}\"]", false)]
    [InlineData("ha.frontends.www.rules = [\"allow if { src -f FILE }\", \"deny\"]", true)]
    [InlineData("ha.clients.allowed = [\"FILE\"]", false)]
    public async Task Status_warns_while_an_empty_list_refuses_visitors(string keys, bool warns)
    {
        await StartAsync(keys, entries: 1, isShared: true);

        foreach (var content in new[] { "", "10.0.0.1" })
        {
            File.WriteAllText(List, content);
            Assert.True((await H1.ReloadAsync()).Ok);
            EmptyListReports.Update(H1.Reloader.Loaded, filled: [], H1.Problems);

            Assert.Equal(warns && content == "", H1.ProblemKinds.Contains(ProblemKind.EmptyList));
        }
    }

    private async Task RestartAsync()
    {
        Assert.Empty(await H1.RestartAsync());
        H1.SaveAcceptedFiles();
        EmptyListReports.Update(H1.Reloader.Loaded, filled: [], H1.Problems);
    }

    private async Task StartAsync(string keys, int entries, bool isShared)
    {
        File.WriteAllLines(List, Enumerable.Range(1, entries).Select(number => $"192.0.2.{number}"));
        keys = keys.Replace("FILE", List);
        if (!isShared)
            H1.WriteOwnFile(keys);
        var result = await (isShared ? _cluster.ApplyAsync(1, keys) : H1.ReloadAsync());
        Assert.True(result.Ok, result.Text);
    }
}
