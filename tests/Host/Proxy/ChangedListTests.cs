using System.Text.Json;
using HaActors.Host.Lists;
using HaActors.Host.Worker;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Changes lists and maps as the socket's commands do, with a real worker.</summary>
[Trait("Tier", "Full")]
public sealed class ChangedListTests : WorkerTest
{
    private IReadOnlyList<string> _reported = [];

    public ChangedListTests() => Proxy.ListOptions = new ListOptions { KeepsContent = () => true, Report = names => _reported = names };

    [Fact]
    public async Task Change_outlasts_a_worker_and_other_settings_but_not_a_new_version_of_its_file()
    {
        var (list, map) = (Files.Write("a.lst", "10.0.0.0/8\n"), Files.Write("a.map", "/a file\n"));
        string[] rules = [$"set-header X-Note %[path,map({map})]", $"return 200 text/plain blocked if {{ src -f {list} }} {{ path /b }}"];
        ConfigureRules(rules);
        await AddAsync(list, "127.0.0.0/8");
        await ChangeAsync(map, (lists, each) => lists.SetValue(each, each.Entries.Find("/a"), "socket"));
        Assert.Equal([list, map], _reported);

        await KillWorkerAsync();
        await RestartWorkerAsync();
        Assert.Equal(("appsocket", "blocked"), (await GetAsync("/a"), await GetAsync("/b")));

        ConfigureRules([.. rules, $"return 200 text/plain new if {{ src -f {list} 192.0.2.1 }} {{ path /c }}"]);
        Assert.Equal(("appsocket", "blocked", "new"), (await GetAsync("/a"), await GetAsync("/b"), await GetAsync("/c")));

        File.AppendAllText(list, "192.0.2.0/24\n");
        ConfigureRules(rules);
        Assert.Equal(("appsocket", "app"), (await GetAsync("/a"), await GetAsync("/b")));
        Assert.Equal([map], _reported);

        Assert.True(((IListAccess)Proxy).HasChanges);
        Assert.True(await ((IListAccess)Proxy).RunAsync(lists => lists.EndChanges()));
        Assert.False(((IListAccess)Proxy).HasChanges);
        Assert.Equal("appfile", await GetAsync("/a"));
        Assert.Empty(_reported);
    }

    [Fact]
    public async Task Only_a_reload_reads_a_map_again_and_restarted_actors_do_not()
    {
        var map = Files.Write("a.map", "/a first\n");
        var rule = $"set-header X-Note %[path,map({map})]";
        ConfigureRules(rule);
        File.WriteAllText(map, "/a second\n");

        Proxy.Apply(Proxy.Configuration!);
        Assert.Equal("appfirst", await GetAsync("/a"));

        ConfigureRules(rule);
        Assert.Equal("appsecond", await GetAsync("/a"));
    }

    [Fact]
    public async Task Change_resumes_only_with_its_own_version_of_the_file()
    {
        var access = (IListAccess)Proxy;
        var list = Files.Write("a.lst", "/a\n");
        var rule = $"return 200 text/plain listed if {{ path -f {list} }}";
        ConfigureRules(rule);
        await AddAsync(list, "/b");
        var held = await access.RunAsync(lists => lists.Hold());
        File.WriteAllText(list, "/c\n");
        ConfigureRules(rule);
        await access.RunAsync(lists => lists.Resume(held));
        Assert.Equal("app", await GetAsync("/b"));

        File.WriteAllText(list, "/a\n");
        ConfigureRules(rule);
        await access.RunAsync(lists => lists.Resume(held));

        Assert.Equal(("listed", "app"), (await GetAsync("/b"), await GetAsync("/c")));
        Assert.Equal([list], _reported);
    }

    [Fact]
    public async Task Change_begins_from_the_loaded_content_although_a_script_has_written_the_file()
    {
        var list = Files.Write("a.lst", "/a\n");
        ConfigureRules($"return 200 text/plain listed if {{ path -f {list} }}");
        File.WriteAllText(list, "/b\n");

        await AddAsync(list, "/c");

        Assert.Equal(("listed", "app", "listed"), (await GetAsync("/a"), await GetAsync("/b"), await GetAsync("/c")));
        await ChangeAsync(list, (lists, each) => lists.Remove(each, each.Entries.Find("/c")));
        Assert.Empty(_reported);
    }

    [Fact]
    public async Task Host_that_is_added_reaches_a_rule_that_the_index_of_hosts_would_skip()
    {
        var lists = Enumerable.Range(0, 6).Select(i => Files.Write($"{i}.lst", $"host{i}.example\n")).ToList();
        ConfigureRules([.. lists.Select((list, i) => $"return 200 text/plain rule{i} if {{ host -f {list} }}")]);

        await AddAsync(lists[4], "*.example");

        Assert.Equal("rule4", await GetAsync());
    }

    [Fact]
    public async Task Long_list_and_map_follow_generated_changes()
    {
        const int Keys = 2100;
        var (paths, values) = (new HashSet<int>(Enumerable.Range(0, Keys)), Enumerable.Range(0, Keys).ToDictionary(i => i, i => $"v{i}"));
        var list = Files.Write("a.lst", string.Concat(paths.Select(i => $"/p/{i}\n")));
        var map = Files.Write("a.map", "/m/ any\n" + string.Concat(values.Select(each => $"/m/{each.Key}/ {each.Value}\n")));
        ConfigureRules($"return 200 text/plain listed if {{ path -f {list} }}", $"set-header X-Note %[path,map_beg({map})]");
        var random = new Random(1);

        for (var step = 0; step < 40; step++)
        {
            // Long runs of deletions make segments merge.
            var first = random.Next(Keys);
            int[] keys = [.. Enumerable.Range(first, Math.Min(step % 4 == 0 ? 600 : 1, Keys - first))];
            var isAdded = step % 4 == 1 && paths.Add(first) && values.TryAdd(first, $"n{step}");
            await ChangeAsync(list, (lists, each) => Change(lists, each, key => $"/p/{key}", ""));
            await ChangeAsync(map, (lists, each) => Change(lists, each, key => $"/m/{key}/", $"n{step}"));
            foreach (var key in isAdded ? [] : keys)
                _ = paths.Remove(key) && values.Remove(key);
            foreach (var key in new[] { first, keys[^1], random.Next(Keys), random.Next(Keys) })
            {
                Assert.Equal(paths.Contains(key) ? "listed" : "app", await GetAsync($"/p/{key}"));
                Assert.Equal($"app{values.GetValueOrDefault(key, "any")}", await GetAsync($"/m/{key}/x"));
            }

            void Change(RuntimeLists lists, RuntimeList each, Func<int, string> format, string value)
            {
                if (isAdded)
                    lists.Add(each, [(format(first), value)]);
                else
                    lists.Remove(each, [.. keys.SelectMany(key => each.Entries.Find(format(key)))]);
            }
        }
    }

    [Theory]
    [InlineData("rules", "src", "10.0.0.256", "'10.0.0.256' is not a valid IPv4 or IPv6 address.")]
    [InlineData("rules", "host", "a.example/x", "a.example/x: must be a host name or *.DOMAIN")]
    [InlineData("rules", "path", "/a\rb", "An entry cannot contain control characters.")]
    [InlineData("connection-rules", "path", "/a", "this condition uses HTTP request data")]
    public async Task Invalid_entry_is_refused_and_changes_nothing(string key, string test, string entry, string reason)
    {
        var list = Files.Write("a.lst", "");
        Configure($"ha.frontends.www.{key} = [\"{(key == "rules" ? "deny 403" : "reject")} if {{ {test} -f {list} }}\"]");

        Assert.StartsWith(reason, (await Assert.ThrowsAsync<ListException>(() => AddAsync(list, entry))).Message);
        Assert.Empty(_reported);
        Assert.Equal("app", await GetAsync());
    }

    [Fact]
    public async Task Entries_beyond_the_limit_are_refused_until_one_is_deleted()
    {
        var list = Files.Write("a.lst", "");
        ConfigureRules($"deny 403 if {{ src -f {list} }}");
        var entries = Enumerable.Range(0, RuntimeLists.MaxChanges).Select(i => ($"10.{i >> 16}.{(i >> 8) & 255}.{i & 255}", ""));
        await ChangeAsync(list, (lists, each) => lists.Add(each, [.. entries]));

        Assert.Contains("100000", (await Assert.ThrowsAsync<ListException>(() => AddAsync(list, "127.0.0.1"))).Message);
        await ChangeAsync(list, (lists, each) => lists.Remove(each, each.Entries.Find("10.0.0.1")));
        await AddAsync(list, "127.0.0.1");
        Assert.Contains("403", await GetAsync());
    }

    [Fact]
    public async Task Upgrade_passes_the_changes_on_and_an_earlier_release_passes_none()
    {
        var list = Files.Write("a.lst", "/a\n/b\n");
        ConfigureRules($"deny 403 if {{ path -f {list} }}");
        await ChangeAsync(list, (lists, each) => lists.Remove(each, each.Entries.Find("/a")));
        await AddAsync(list, "/c");

        var json = Proxy.Detach().ToJson();
        Proxy.Reattach();
        var next = new RuntimeLists(_ => { }, File.ReadAllBytes, ProxyHandoff.FromJson(json).Lists!.Value);
        next.Reconfigure(Proxy.Configuration!, Net.Files.FileSnapshot.Empty, [], () => { });

        Assert.Equal(["/b", "/c"], next.All.Single(each => each.DiffersFromFile).Entries.All.Select(entry => entry.Key));
        Assert.Null(ProxyHandoff.FromJson(json.Replace("\"Lists\"", "\"Unknown\"", StringComparison.Ordinal)).Lists);
    }

    private void ConfigureRules(params string[] rules) => Configure($"ha.frontends.www.rules = {JsonSerializer.Serialize(rules)}");

    private Task AddAsync(string file, string entry) => ChangeAsync(file, (lists, list) => lists.Add(list, [(entry, "")]));

    private async Task ChangeAsync(string file, Action<RuntimeLists, RuntimeList> change) => await ((IListAccess)Proxy).RunAsync(lists =>
    {
        change(lists, lists.All.Single(list => list.Name == file));
        return true;
    });
}
