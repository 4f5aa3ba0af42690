using HaActors.Net.Folders;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Listings;

/// <summary>Returns true if the client of a listing would be refused an entry. Has no side effect.</summary>
/// <param name="link">See <see cref="ListingPage.LinkTo"/>.</param>
internal delegate bool EntryTest(RequestContext request, string link, StaticFile file);

/// <summary>
/// A request that finds out which guarded entries of its listing the client may get. It stands in for the request's content until the
/// stage responds. Used only on the loop's thread.
/// </summary>
internal sealed class ListingCheck(RequestContext request, EntryTest isRefused, ListingKey key, Listing listing)
    : IContentSource, IAwaitedWork
{
    // Takes about a millisecond.
    private const int EntriesPerTurn = 200;

    private readonly byte[] _refused = new byte[(listing.Guarded.Length + 7) / 8];
    private int _next;

    public RequestContext Request => request;

    public ListingKey Key => key;

    public Listing Listing => listing;

    public bool HasEnded { get; private set; }

    /// <summary>Null if the client may get all entries.</summary>
    public ListingSelection? Selection => _refused.AsSpan().ContainsAnyExcept((byte)0) ? new(listing.Guarded, _refused) : null;

    bool IContentSource.IsComplete => true;

    bool IContentSource.HasFailed => false;

    /// <summary>Checks the next entries. Returns true after the last one.</summary>
    public bool TakeTurn()
    {
        for (var end = Math.Min(_next + EntriesPerTurn, listing.Guarded.Length); _next < end; _next++)
        {
            var (link, verdict) = listing.Guarded[_next];
            var isFolder = link.EndsWith('/');
            var lookup = new FileLookup(key.Folder, Path.Join(key.Relative, Uri.UnescapeDataString(link.TrimEnd('/'))), isFolder);
            var file = new StaticFile(lookup, isFolder ? FileMatch.Listing : FileMatch.File, checkedAt: 0) { Verdict = verdict };
            if (isRefused(request, link, file))
                ListingSelection.Refuse(_refused, _next);
        }

        return _next == listing.Guarded.Length;
    }

    public void Release() => HasEnded = true;

    ReadOnlyMemory<byte> IContentSource.TakeNext() => default;

    void IAwaitedWork.Cancel(RequestContext waiting) => Release();
}

/// <summary>Gives one waiting check a turn in each iteration of the loop, so that large listings delay no other request.</summary>
internal sealed class ListingChecks(EventLoop loop) : IResumable
{
    // A request adds at most one.
    private readonly Queue<ListingCheck> _waiting = [];

    public void Add(ListingCheck check)
    {
        _waiting.Enqueue(check);
        if (_waiting.Count == 1)
            loop.ScheduleResume(this);
    }

    public void Resume()
    {
        var check = _waiting.Dequeue();
        if (_waiting.Count > 0)
            loop.ScheduleResume(this);
        if (check.HasEnded)
            return;
        if (check.TakeTurn())
            check.Request.Resume();
        else
            Add(check);
    }

    // The check has left the queue, and its request ends at its deadline.
    public void OnFault()
    {
    }
}
