using System.Collections.Immutable;
using HaActors.Net.Folders;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Content;
using HaActors.Proxy.Frontends;

namespace HaActors.Proxy.Listings;

/// <summary>
/// Shares the pages of listings between requests, and bounds their memory. The folder is read again after a second, because a file's new
/// size does not change the folder's time. While its entries are unchanged, all clients with one key get the same page.
/// Thread-safe.
/// </summary>
internal sealed class ListingStore
{
    // In milliseconds.
    private const long SharedFor = 900, KeptFor = 5000;

    private const int MaxBacklog = 256;
    private const long MaxSize = 256 << 20;

    // The objects and the table entry around a page. The key's texts add to it.
    private const int Bookkeeping = 640;

    private readonly Lock _lock = new();
    private readonly ListingQueues _queues = new(MaxBacklog, TimeProvider.System);
    private readonly Dictionary<ListingKey, HashSet<Action<Listing>>> _pending = [];
    private readonly Dictionary<ListingKey, Listing> _latest = [];

    // The pages that are in memory, each with the time until which the store is one of its holders; null once it is not.
    private readonly Dictionary<StoredBody, (ListingKey Key, long? KeptUntil)> _pages = [];
    private readonly ListingMaker _maker;
    private readonly long _maxSize;
    private long _size;

    /// <param name="broker">Null to read folders directly.</param>
    public ListingStore(IMemoryRoom room, BrokerClient? broker)
    {
        _maker = new ListingMaker(room, broker, Fits);
        _maxSize = Math.Min(MaxSize, room.Budget.Memory / 2);
    }

    public long Size => Volatile.Read(ref _size);

    /// <summary>Returns the result, or null if it will be passed to <paramref name="waiter"/> on another thread.</summary>
    public Listing? FindOrBegin(ListingKey key, LoopSite? site, Action<Listing> waiter)
    {
        lock (_lock)
        {
            if (_latest.TryGetValue(key, out var latest) && Environment.TickCount64 - latest.StartedAt < SharedFor)
                return latest;
            if (!_pending.TryGetValue(key, out var waiters))
            {
                if (!_queues.TryRun(key.Folder.Root, key.Relative, () => Run(key, site)))
                    return Listing.Unreadable;
                _pending[key] = waiters = [];
            }

            waiters.Add(waiter);
            return null;
        }
    }

    public void Cancel(ListingKey key, Action<Listing> waiter)
    {
        lock (_lock)
            _pending.GetValueOrDefault(key)?.Remove(waiter);
    }

    /// <inheritdoc cref="Net.Traffic.DataPlaneCounters.OverdueListings"/>
    public ImmutableArray<string>? FindOverdue() => _queues.FindOverdue(DiskQueue.Deadline) is [_, ..] folders ? [.. folders] : null;

    /// <summary>Frees the pages that are no longer requested. Not for a loop's thread.</summary>
    public void Sweep(long now)
    {
        if (Size == 0)
            return;
        lock (_lock)
        {
            foreach (var (page, (key, keptUntil)) in _pages.Where(each => (each.Value.KeptUntil ?? now) <= now).ToList())
            {
                _pages[page] = (key, null);
                if (keptUntil is not null)
                    page.Release();
                if (page.IsHeld)
                    continue;
                _pages.Remove(page);
                _size -= SizeOf(key, page);
                if (_latest.GetValueOrDefault(key)?.Page == page)
                    _latest.Remove(key);
            }
        }
    }

    private static long SizeOf(ListingKey key, StoredBody page) =>
        Bookkeeping + (2 * (key.Relative.Length + key.Url.Length + key.OwnUrl.Length)) + page.Length;

    private void Run(ListingKey key, LoopSite? site)
    {
        Listing? previous;
        lock (_lock)
        {
            previous = _latest.GetValueOrDefault(key);
            // All its clients have left.
            if (_pending[key].Count == 0 && _pending.Remove(key))
                return;
        }

        var listing = _maker.Make(key, site, previous);
        HashSet<Action<Listing>>? waiters;
        lock (_lock)
        {
            _pending.Remove(key, out waiters);
            if (listing.Page is { } page)
                Keep(key, listing, page);
        }

        foreach (var waiter in waiters!)
            waiter(listing);
    }

    /// <param name="page">The caller's hold on it passes to the store.</param>
    private void Keep(ListingKey key, Listing listing, StoredBody page)
    {
        if (!_pages.TryGetValue(page, out var known))
            _size += SizeOf(key, page);
        else if (known.KeptUntil is not null)
            page.Release();
        // A replaced page is needed only by the clients that are receiving it.
        if (_latest.GetValueOrDefault(key)?.Page is { } replaced && replaced != page && _pages[replaced].KeptUntil is not null)
        {
            _pages[replaced] = (key, null);
            replaced.Release();
        }

        _pages[page] = (key, Environment.TickCount64 + KeptFor);
        _latest[key] = listing;
    }

    private bool Fits(ListingKey key, StoredBody page)
    {
        var size = SizeOf(key, page);
        if (Size + size > _maxSize)
            Sweep(Environment.TickCount64 + KeptFor);
        return Size + size <= _maxSize;
    }
}
