using HaActors.Net.Common;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Listings;

/// <summary>A request that waits for a listing. It stands in for the request's content until the stage responds.</summary>
internal sealed class ListingWait(EventLoop loop, RequestContext request, ListingStore store, ListingKey key)
    : WheelTimer, IContentSource, IAwaitedWork
{
    /// <summary>Longer than for a file, because a mounted object store reads a large folder slowly.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly long _deadline = loop.Now + (long)Timeout.TotalMilliseconds;
    private bool _hasEnded;

    public ListingKey Key => key;

    public Listing Result { get; private set; } = Listing.Unreadable;

    bool IContentSource.IsComplete => true;

    bool IContentSource.HasFailed => false;

    /// <summary>Returns null if the request will be resumed.</summary>
    public Listing? Begin()
    {
        var known = store.FindOrBegin(key, request.Site, Post);
        if (known is null)
            loop.Wheel.Set(this, _deadline);
        return known;
    }

    public override void Expire()
    {
        if (loop.Now < _deadline)
            loop.Wheel.Set(this, _deadline);
        else
            Complete(Listing.Unreadable);
    }

    public void Release()
    {
        _hasEnded = true;
        loop.Wheel.Cancel(this);
        store.Cancel(key, Post);
    }

    ReadOnlyMemory<byte> IContentSource.TakeNext() => default;

    void IAwaitedWork.Cancel(RequestContext waiting) => Release();

    private void Post(Listing listing) => loop.PostUnlessStopped(_ => Complete(listing));

    private void Complete(Listing listing)
    {
        if (_hasEnded)
            return;
        Release();
        Result = listing;
        request.Resume();
    }
}
