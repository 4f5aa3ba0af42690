using HaActors.Net.Folders;
using HaActors.Net.Status;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

[Trait("Tier", "Full")]
public sealed class FolderFailureTests : WorkerTest
{
    private readonly NodeProblems _problems = new(TimeProvider.System);

    [Fact]
    public async Task Hung_mount_delays_no_other_folder_and_its_known_files_are_still_served()
    {
        Needs.Fuse();
        var remote = Path.GetDirectoryName(Files.Write("remote/index.html", "remote"))!;
        Configure($$"""
            ha.frontends.www.rules = ["use-backend local if { path /local }"]
            ha.backends.local.root = "{{Path.GetDirectoryName(Files.Write("local/local", "local"))}}"
            ha.backends.remote.root = "{{remote}}"
            """, backend: "remote");
        // Only a file that has not changed for a second is kept in memory.
        await Task.Delay(1100);
        Assert.Equal("remote", await GetAsync());

        Task<string[]> waiting;
        using (new HungMount(remote))
        {
            await Task.Delay(1000);
            waiting = Task.WhenAll(Enumerable.Range(0, 40).Select(i => GetAsync($"/{i}")));
            Assert.Equal("remote", await GetAsync());
            Assert.Equal("local", await GetAsync("/local"));
        }

        Assert.All(await waiting, body => Assert.Matches("503|404", body));
        Assert.Contains("404", await GetAsync("/missing"));
    }

    [Fact]
    public async Task Missing_folder_is_a_problem_until_it_returns()
    {
        var monitor = CreateMonitor($"{Files.Folder}/site");

        await TickUntilAsync(monitor, () => _problems.Current.Any(problem => problem.Text.Contains("there is no folder")));
        Assert.Equal((ProblemKind.Folder, "site"), (_problems.Current.Single().Kind, _problems.Current.Single().Subject));

        Files.Write("site/index.html", "page");
        await TickUntilAsync(monitor, () => !_problems.Current.Any());
    }

    [Fact]
    public void Hung_folder_is_a_problem_without_any_request()
    {
        Needs.Fuse();
        var monitor = CreateMonitor(Files.Folder);
        using var mount = new HungMount(Files.Folder);

        for (var i = 0; i <= FolderMonitor.TicksUntilHung; i++)
            monitor.Tick();

        Assert.Contains($"{Files.Folder} does not respond", Assert.Single(_problems.Current).Text);
    }

    private static Task TickUntilAsync(FolderMonitor monitor, Func<bool> condition) => Poll.UntilAsync(() =>
    {
        monitor.Tick();
        return condition();
    });

    private FolderMonitor CreateMonitor(string root)
    {
        var backends = TestConfig.ReadValid($"{TestConfig.Node}ha.backends.site.root = \"{root}\"").Services.Backends;
        return new FolderMonitor(_problems, () => backends, new TestLogger(_ => { }));
    }
}
