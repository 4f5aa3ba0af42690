using System.Text.Json;
using HaActors.Host.Lists;
using HaActors.Host.Worker;
using HaActors.Net.Files;
using HaActors.Net.Model;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Prepares and commits versions of lists and maps as the socket's commands do, with a real worker.</summary>
[Trait("Tier", "Full")]
public sealed class ListVersionTests : WorkerTest
{
    private const int MoreThanHalf = RuntimeLists.MaxChanges * 6 / 10;

    public ListVersionTests() => Proxy.ListOptions = new ListOptions { KeepsContent = () => true };

    [Fact]
    public async Task Request_sees_one_version_in_all_rules()
    {
        var map = Files.Write("a.map", "active blue\n");
        // The rules between the two take time, in which a change could arrive.
        var others = Enumerable.Range(0, 300).Select(i => $"deny 500 if {{ str(active),map({map}) other{i} }}");
        ConfigureRules([Route("blue"), .. others, Route("green")]);
        var requests = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(CollectAsync)));

        for (var step = 0; !requests.IsCompleted; step++)
            await ReplaceAsync(map, [("active", step % 2 == 0 ? "green" : "blue")]);

        Assert.Equal(["blue", "green"], (await requests).SelectMany(seen => seen).Distinct().Order());

        string Route(string colour) => $"return 200 text/plain {colour} if {{ str(active),map({map}) {colour} }}";

        async Task<HashSet<string>> CollectAsync()
        {
            HashSet<string> seen = [];
            for (var i = 0; i < 1000; i++)
                seen.Add(await GetAsync());
            return seen;
        }
    }

    [Fact]
    public async Task Version_counts_in_place_of_the_one_that_it_replaces()
    {
        var (list, other) = (ConfigureBlockList(), Files.Write("b.lst", ""));
        ConfigureRules(Block(list), Block(other));
        await ReplaceAsync(list, Addresses(MoreThanHalf));
        await ReplaceAsync(list, [.. Addresses(MoreThanHalf), ("127.0.0.1", "")]);
        Assert.Equal("blocked", await GetAsync());

        var second = await PrepareAsync(other, Addresses(MoreThanHalf));
        Assert.Contains("100000", await RefusalAsync(other, (lists, each) => lists.Commit(each, second)));
        await ReplaceAsync(list, []);
        await ChangeAsync(other, (lists, each) => lists.Commit(each, second));
        Assert.Equal("app", await GetAsync());
    }

    [Fact]
    public async Task Abandoned_versions_make_room_and_cannot_be_committed()
    {
        var list = ConfigureBlockList("127.0.0.1\n");
        var abandoned = await PrepareAsync(list, Addresses(MoreThanHalf));
        var next = await PrepareAsync(list, Addresses(MoreThanHalf));

        Assert.Contains("has lost entries", await RefusalAsync(list, (lists, each) => lists.Add(each, abandoned, [("10.0.0.1", "")])));
        Assert.Contains("has lost entries", await RefusalAsync(list, (lists, each) => lists.Commit(each, abandoned)));
        Assert.Equal("blocked", await GetAsync());
        await ChangeAsync(list, (lists, each) => lists.Commit(each, next));
        Assert.Equal("app", await GetAsync());

        await ChangeAsync(list, (lists, each) =>
        {
            for (var i = 0; i < 1000; i++)
                lists.Prepare(each);
            Assert.Equal(ListVersions.MaxPrepared, each.Versions.Prepared.Count);
        });
    }

    [Theory]
    [InlineData("10.0.0.256", 1, true)]
    [InlineData("10.0.0.0/33", 1, true)]
    [InlineData("10.0.0.256", 2, false)]
    [InlineData("10.0.0.0/255.0.255.0", 1, false)]
    [InlineData("10.0.0.1", RuntimeLists.MaxChanges, false)]
    public async Task Version_that_lacks_a_valid_entry_is_committed_only_after_a_new_start(string entry, int count, bool isWhole)
    {
        var list = ConfigureBlockList();
        var version = await PrepareAsync(list, [("127.0.0.1", "")]);
        await RefusalAsync(list, (lists, each) => lists.Add(each, version, [(entry, ""), .. Addresses(count - 1)]));

        if (!isWhole)
        {
            Assert.Contains("has lost entries", await RefusalAsync(list, (lists, each) => lists.Commit(each, version)));
            Assert.Equal("app", await GetAsync());
            await ChangeAsync(list, (lists, each) => lists.Clear(each, version));
            await ChangeAsync(list, (lists, each) => lists.Add(each, version, [("127.0.0.1", "")]));
        }

        await ChangeAsync(list, (lists, each) => lists.Commit(each, version));
        Assert.Equal("blocked", await GetAsync());
    }

    [Fact]
    public async Task Prepared_version_outlasts_a_worker_and_a_new_file_but_not_a_reload()
    {
        var list = ConfigureBlockList();
        var version = await PrepareAsync(list, [("127.0.0.1", "")]);
        await KillWorkerAsync();
        await RestartWorkerAsync();
        ConfigureBlockList("192.0.2.1\n");
        await ChangeAsync(list, (lists, each) => lists.Commit(each, version));
        await KillWorkerAsync();
        await RestartWorkerAsync();
        Assert.Equal("blocked", await GetAsync());

        await ChangeAsync(list, (lists, _) => lists.EndChanges());
        version = await PrepareAsync(list, [("127.0.0.1", "")]);
        Assert.True(((IListAccess)Proxy).HasChanges);
        await ChangeAsync(list, (lists, _) => Assert.False(lists.EndChanges()));
        Assert.Contains("has lost entries", await RefusalAsync(list, (lists, each) => lists.Commit(each, version)));
        Assert.Equal("app", await GetAsync());
    }

    [Fact]
    public async Task Version_that_does_not_fit_the_new_rules_is_not_committed()
    {
        var list = Files.Write("a.lst", "");
        ConfigureRules($"deny 403 if {{ path -f {list} }}");
        var version = await PrepareAsync(list, [("/a", "")]);
        ConfigureRules(Block(list));

        Assert.Contains("not a valid", await RefusalAsync(list, (lists, each) => lists.Commit(each, version)));
    }

    [Fact]
    public async Task Upgrade_passes_a_committed_version_on_even_if_it_is_empty()
    {
        var list = ConfigureBlockList("127.0.0.1\n");
        await ReplaceAsync(list, []);

        var json = Proxy.Detach().ToJson();
        Proxy.Reattach();
        var next = new RuntimeLists(_ => { }, File.ReadAllBytes, ProxyHandoff.FromJson(json).Lists!.Value);
        next.Reconfigure(Proxy.Configuration!, FileSnapshot.Empty, [], () => { });

        Assert.Empty(next.All.Single(each => each.DiffersFromFile).Entries.All);
    }

    [Fact]
    public void List_keeps_its_entries_if_the_worker_rejects_a_version()
    {
        ConfigureBlockList("192.0.2.1\n");
        var requests = 0;
        var lists = new RuntimeLists(_ => RejectFirst(), File.ReadAllBytes, []);
        lists.Reconfigure(Proxy.Configuration!, FileSnapshot.Empty, [], () => { });
        var list = lists.All.Single();

        Assert.Throws<ListException>(() => lists.Commit(list, lists.Prepare(list)));

        Assert.Equal((0, "192.0.2.1", 2), (list.Versions.Current, list.Entries.All.Single().Key, requests));

        void RejectFirst()
        {
            if (++requests == 1)
                throw new ListenException("rejected", errno: 22);
        }
    }

    private static (string, string)[] Addresses(int count) =>
        [.. Enumerable.Range(0, count).Select(i => ($"10.{i >> 16}.{(i >> 8) & 255}.{i & 255}", ""))];

    private static string Block(string list) => $"return 200 text/plain blocked if {{ src -f {list} }}";

    private string ConfigureBlockList(string content = "")
    {
        var list = Files.Write("a.lst", content);
        ConfigureRules(Block(list));
        return list;
    }

    private void ConfigureRules(params string[] rules) => Configure($"ha.frontends.www.rules = {JsonSerializer.Serialize(rules)}");

    private async Task<int> PrepareAsync(string file, (string, string)[] entries)
    {
        var version = 0;
        await ChangeAsync(file, (lists, list) => lists.Add(list, version = lists.Prepare(list), entries));
        return version;
    }

    private async Task ReplaceAsync(string file, (string, string)[] entries)
    {
        var version = await PrepareAsync(file, entries);
        await ChangeAsync(file, (lists, list) => lists.Commit(list, version));
    }

    private async Task<string> RefusalAsync(string file, Action<RuntimeLists, RuntimeList> change) =>
        (await Assert.ThrowsAsync<ListException>(() => ChangeAsync(file, change))).Message;

    private async Task ChangeAsync(string file, Action<RuntimeLists, RuntimeList> change) => await ((IListAccess)Proxy).RunAsync(lists =>
    {
        change(lists, lists.All.Single(list => list.Name == file));
        return true;
    });
}
