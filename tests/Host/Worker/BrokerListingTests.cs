using System.Text;
using HaActors.Host.Worker;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Content;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Listings;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Worker;

/// <summary>Listings on their way from the broker into the worker's memory.</summary>
public sealed class BrokerListingTests : IDisposable, IMemoryRoom
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly TempFiles _files = new();
    private readonly ResourceBroker _broker = new(queue: null, TimeProvider.System);
    private readonly BrokerClient _client;
    private readonly StaticFolder _site;

    public BrokerListingTests()
    {
        _site = new StaticFolder(Path.GetDirectoryName(_files.Write("site/a", "a"))!, "index.html", "", HasListings: true);
        _broker.Grants.Set("app", new BrokerGrants([], [_site, _site with { HasListings = false }]));
        _broker.Start();
        _client = new BrokerClient(_broker.Queue[1]);
    }

    public void Dispose()
    {
        _broker.Dispose();
        _files.Dispose();
    }

    ResourceBudget IMemoryRoom.Budget => Budget;

    private ResourceBudget Budget { get; set; } = new(descriptors: 100, loops: 1);

    bool IMemoryRoom.TryMakeRoom(int bytes) => true;

    [Fact]
    public void Worker_never_gets_the_descriptor_of_a_folder()
    {
        var lookup = new FileLookup(_site, "", IsFolder: true);

        var found = FileLoader.OpenThrough(_client, lookup);
        _client.CallWithoutTimeout(BrokerRequest.Listing, lookup.ToRequest(), out var entries);

        Assert.Equal((FileMatch.Listing, null), (found.Match, found.File));
        Assert.StartsWith("/memfd:", new FileInfo($"/proc/self/fd/{entries}").LinkTarget);
        Assert.Equal(0, FileDescriptor.Close(entries));
    }

    [Fact]
    public void Worker_cannot_list_more_than_the_configuration_allows()
    {
        _files.Write("site/.git/config", "secret");
        FileLookup[] lookups =
        [
            new(_site, "..", true), new(_site, ".git", true), new(_site, null, true), new(_site with { HasListings = false }, "", true),
            new(_site with { Unhidden = ".git" }, ".git", true), new(_site with { IsInternal = true }, ".git", true),
        ];

        foreach (var lookup in lookups)
        {
            _client.CallWithoutTimeout(BrokerRequest.Listing, lookup.ToRequest(), out var entries);
            Assert.Equal(-1, entries);
        }
    }

    [Fact]
    public void Folder_without_the_new_keys_has_the_request_of_release_0_9()
    {
        var request = new FileLookup(new StaticFolder("/a", "i", "", PageExtension: ".html"), "b", IsFolder: false).ToRequest();

        Assert.Equal("/a|i||b|||on|+0|||.html|", Encoding.UTF8.GetString(request).Replace('\0', '|'));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Clients_share_one_page_while_the_folder_is_unchanged_and_its_memory_is_freed()
    {
        var store = new ListingStore(this, _client);
        var first = await ListAsync(store);
        first.Page!.Retain();
        store.Sweep(long.MaxValue);

        var next = first;
        await Poll.UntilAsync(async () => (next = await ListAsync(store)).StartedAt > first.StartedAt, "the folder is read again");

        Assert.Same(first.Page, next.Page);
        Assert.Equal(first.Page.Length, Budget.ChargedMemory);
        first.Page.Release();
        store.Sweep(long.MaxValue);
        Assert.Equal((0, 0), (store.Size, Budget.ChargedMemory));
    }

    [Fact]
    public async Task Page_is_refused_while_clients_hold_the_share_of_memory()
    {
        Budget = new(descriptors: 100, loops: 1, memory: 40_000);
        var store = new ListingStore(this, _client);
        List<StoredBody> held = [];
        while (held.Count < 100 && (await ListAsync(store, $"/{held.Count}/")).Page is { } page)
        {
            page.Retain();
            held.Add(page);
        }

        Assert.InRange(Budget.ChargedMemory, 10_000, 20_000);
        held.ForEach(page => page.Release());
        Assert.NotNull((await ListAsync(store)).Page);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task Folder_is_listed_whole_up_to_the_limit_and_refused_beyond_it()
    {
        // A disk would take several times as long.
        Assert.SkipUnless(Directory.Exists("/dev/shm"), "needs /dev/shm");
        var large = _site with { Root = Directory.CreateDirectory($"/dev/shm/haactors-test-{Guid.NewGuid()}").FullName };
        _broker.Grants.Set("large", new BrokerGrants([], [large]));
        try
        {
            for (var i = 0; i < FolderLister.MaxEntries; i++)
                File.OpenHandle($"{large.Root}/{i}", FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite).Dispose();
            var page = (await ListAsync(new ListingStore(this, _client), folder: large)).Page!;
            await File.WriteAllTextAsync($"{large.Root}/more", "");
            var refused = await ListAsync(new ListingStore(this, _client), folder: large);

            var lines = 0;
            for (var at = 0; at < page.Length; at += page.Read(at, page.Length).Length)
                lines += page.Read(at, page.Length).Span.Count((byte)'\n');
            Assert.InRange(lines, FolderLister.MaxEntries, FolderLister.MaxEntries + 100);
            Assert.Equal((null, FileMatch.Forbidden), (refused.Page, refused.Found.Match));
            Assert.Contains("more than 250000 entries", refused.Found.Reason);
        }
        finally
        {
            Directory.Delete(large.Root, recursive: true);
        }
    }

    private Task<Listing> ListAsync(ListingStore store, string url = "/", StaticFolder? folder = null)
    {
        var result = new TaskCompletionSource<Listing>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (store.FindOrBegin(new ListingKey(null, folder ?? _site, "", url, url), site: null, result.SetResult) is { } known)
            result.SetResult(known);
        return result.Task.WaitAsync(Timeout);
    }
}
