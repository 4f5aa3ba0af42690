using System.Net;
using System.Text;
using HaActors.Host.Downloads;
using HaActors.Host.Revisions;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Downloads;

/// <summary>The downloads of two nodes, whose requests to each other are calls.</summary>
public sealed class ListDownloadsTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly TempFiles _files = new();
    private readonly ManualClock _clock = new();
    private readonly HttpsStandIn _source;
    private readonly Dictionary<string, ListDownloads> _nodes = [];
    private NodeConfiguration _settings;
    private bool _areConnected = true;

    public ListDownloadsTests()
    {
        _source = new HttpsStandIn(_ca);
        _settings = Read($"ha.clients.banned = [\"list:x\"], ha.lists.x {{ url = \"{_source.Url}\", headers = [\"X-Key: secret\"] }}");
        Restart("a");
        Restart("b");
    }

    private ListDownload List => _settings.Downloads[0];

    public void Dispose()
    {
        _source.Dispose();
        _ca.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task One_node_downloads_hourly_and_both_get_the_copy_and_its_event()
    {
        var changes = 0;
        _source.Serve("192.0.2.1");
        await PollAsync(TimeSpan.Zero);
        _nodes["b"].Changed += () => changes++;
        _source.Serve(string.Concat(Enumerable.Repeat("# a line of a long comment\n", 10_000)) + "192.0.2.2");

        await PollAsync(TimeSpan.FromMinutes(59));
        Assert.Equal("192.0.2.1 192.0.2.1", LastLines());
        await PollAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(("192.0.2.2 192.0.2.2", 2, 1), (LastLines(), _source.Requests.Count, changes));
        Assert.All(_source.Requests, head => Assert.Contains("X-Key: secret", head));
    }

    [Fact]
    public async Task Other_node_tries_after_a_failure_and_keeps_the_duty()
    {
        _source.Serve("192.0.2.1");
        await PollAsync(TimeSpan.Zero);
        _source.Serve("nonsense");
        await PollAsync(List.Interval);
        Assert.Equal(("192.0.2.1 192.0.2.1", "a", 1), (LastLines(), AttemptAt("b").Node, AttemptAt("b").Failures));

        _source.Serve("192.0.2.2");
        await PollAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(("192.0.2.2 192.0.2.2", "b"), (LastLines(), AttemptAt("a").Node));
        await PollAsync(List.Interval);
        Assert.Equal(("b", 4), (AttemptAt("a").Node, _source.Requests.Count));
    }

    [Fact]
    public async Task Held_download_stays_held_over_a_restart_and_is_not_repeated_sooner()
    {
        _source.Serve("192.0.2.1");
        await PollAsync(TimeSpan.Zero);
        _source.Serve("0.0.0.0/0");
        await PollAsync(List.Interval);
        Restart("a");
        Restart("b");
        await PollAsync(TimeSpan.FromMinutes(59));
        Assert.Equal(("192.0.2.1 192.0.2.1", true, 2), (LastLines(), AttemptAt("b").IsHeld, _source.Requests.Count));

        await _nodes["b"].UpdateAsync([List], acceptsChange: true);

        Assert.Equal("0.0.0.0/0 0.0.0.0/0", LastLines());
    }

    [Fact]
    public async Task Newest_copy_wins_after_a_partition_and_replaces_a_damaged_file()
    {
        _areConnected = false;
        _source.Serve("192.0.2.1");
        await PollAsync(TimeSpan.Zero);
        _clock.Advance(TimeSpan.FromSeconds(1));
        _source.Serve("192.0.2.2");
        await _nodes["b"].UpdateAsync([List], acceptsChange: false);
        _areConnected = true;
        await PollAsync(TimeSpan.Zero);
        Assert.Equal("192.0.2.2 192.0.2.2", LastLines());

        File.AppendAllText(Path.Combine(_files.Folder, "a", CopyStore.FolderName, $"{List.Id}.list"), "0");
        Restart("a");
        Assert.Equal("none 192.0.2.2", LastLines());
        await PollAsync(TimeSpan.Zero);
        Assert.Equal(("192.0.2.2 192.0.2.2", 3), (LastLines(), _source.Requests.Count));
    }

    [Fact]
    public async Task Only_a_new_list_or_use_must_load_and_an_earlier_copy_counts()
    {
        var (a, withList) = (_nodes["a"], _settings);
        Assert.Empty(await a.LoadNewAsync(withList));

        _settings = Read("");
        Assert.EndsWith("status 404", Assert.Single(await a.LoadNewAsync(withList)));
        _source.Serve("192.0.2.1");
        Assert.Empty(await a.LoadNewAsync(withList));
        await PollAsync(TimeSpan.Zero);
        Assert.Empty(await _nodes["b"].LoadNewAsync(withList));
        Assert.Equal(2, _source.Requests.Count);

        var ports = Read($"ha.frontends.www {{ bind = \"*:81\", mode = http, rules = [\"deny if {{ dst_port -f {_source.Url} }}\"] }}");
        Assert.Contains("must be a number", Assert.Single(await a.LoadNewAsync(ports)));
    }

    [Fact]
    public void Oldest_unused_copies_are_deleted()
    {
        var store = new CopyStore(_files.Folder);
        var ids = Enumerable.Range(0, CopyStore.MaxUnused + 2).Select(i => $"{i:x32}").ToList();
        foreach (var (i, id) in ids.Index())
            File.SetLastWriteTimeUtc(_files.Write($"{CopyStore.FolderName}/{id}.list", ""), DateTime.UnixEpoch.AddDays(i));

        store.Prune(new HashSet<string> { ids[0] });

        var left = Directory.GetFiles(Path.Combine(_files.Folder, CopyStore.FolderName)).Select(Path.GetFileNameWithoutExtension);
        Assert.Equal([ids[1]], ids.Except(left));
    }

    private NodeConfiguration Read(string text) =>
        TestConfig.ReadValid($"{TestConfig.Node}ha.list-defaults.ca-file = \"{_ca.CaFile}\"\n{text}").Services;

    private ListAttempt AttemptAt(string node) => _nodes[node].Store.Find(List.Id).Attempt!;

    private string LastLines() => string.Join(
        ' ', _nodes.Values.Select(node => node.Read("list:x") is { } copy ? Encoding.UTF8.GetString(copy).Split('\n')[^1] : "none"));

    private async Task PollAsync(TimeSpan after)
    {
        _clock.Advance(after);
        await _nodes["b"].PollAsync();
        await _nodes["a"].PollAsync();
    }

    private void Restart(string name)
    {
        ClusterNode other = new(name == "a" ? "b" : "a", "");
        var store = new CopyStore(Path.Combine(_files.Folder, name));
        _nodes[name] = new ListDownloads(store, Settings, _clock, NullLogger.Instance, new WebProxy())
        {
            Peers = new(() => _areConnected ? [other] : [], async (peer, request) => await _nodes[peer.Name].HandleAsync(request)),
        };

        NodeConfiguration Settings() => _settings with { Node = _settings.Node with { Name = name } };
    }
}
