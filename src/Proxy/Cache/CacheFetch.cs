using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Content;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Cache;

/// <summary>
/// One request to a server on behalf of the cache. It decides whether the response is stored, and is the body filter that copies it.
/// It belongs to one loop; other threads only purge it or wait for it.
/// </summary>
/// <param name="stale">The expired response that the request has found, or null.</param>
/// <param name="requestIdHeader">See <see cref="StoredHead.ReadVary"/>.</param>
internal sealed class CacheFetch(EventLoop loop, ResponseCache cache, CacheRequest request, StoredResponse? stale, string requestIdHeader)
    : IResponseReceiver
{
    // Room in a stored head for Age, Content-Length and Content-Range.
    private const int ReservedBytes = 256, ReservedFields = 4;

    private readonly TaskCompletionSource<bool> _completion = new();
    private StoredResponse? _incoming;
    private volatile bool _isPurged;
    private bool _isOpen;

    public ResponseCache Cache => cache;

    public CacheRequest Request => request;

    public StoredResponse? Stale => stale;

    public byte[] Url { get; } = request.Url.ToArray();

    /// <summary>Equal for the requests that wait for each other. Null if this one neither waits nor makes others wait.</summary>
    public byte[]? LockKey { get; init; }

    /// <summary>The time of the pass that orders the request in the queue. The maximum if it has none, or nothing is queued.</summary>
    public long PassTime { get; init; } = long.MaxValue;

    /// <summary>True if a response with <c>X-Accel-Redirect</c> stands for a file that only its own client may get.</summary>
    public bool HasInternalPaths { get; init; }

    /// <summary>The loop time until which other requests wait for this one.</summary>
    public long LockDeadline { get; } = loop.Now + (long)cache.Settings.LockTimeout.TotalMilliseconds;

    /// <summary>True if the request has the validators of <see cref="Stale"/>.</summary>
    public bool Revalidates { get; set; }

    public bool IsPurged { get => _isPurged || stale is { IsPurged: true }; set => _isPurged = value; }

    /// <summary>Completes when the cache is up to date. False means that waiting for another fetch would not help either.</summary>
    public Task<bool> Completion => _completion.Task;

    /// <summary>The stale response with its new headers, after the server has confirmed it.</summary>
    public StoredResponse? Confirmed { get; private set; }

    /// <summary>Final once the response has been received.</summary>
    public NotStoredReason NotStored { get; private set; }

    /// <summary>True if no response has arrived, or an error that the stale response may replace.</summary>
    public bool HasFailed { get; private set; }

    public bool IsReceiving => _incoming is not null;

    public bool ChangesLength => false;

    /// <summary>Starts the fetch, unless another one is already getting the same response.</summary>
    /// <returns>The other fetch, or null.</returns>
    public CacheFetch? BeginOrJoin()
    {
        if (cache.BeginOrJoin(this, loop.Now) is { } leader)
            return leader;
        _isOpen = true;
        loop.Memory.Charge(request.Size);
        stale?.Body.Retain();
        return null;
    }

    /// <summary>True if the other fetch may still be queued, behind the position that this one would get.</summary>
    public bool Overtakes(CacheFetch other) => PassTime < other.PassTime && !other.IsReceiving;

    public bool MayServeStale(CacheResult reason) => !IsPurged && stale?.MayServeStale(reason, loop.Now, cache.Settings) == true;

    public void OnHead(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        stale?.IsSlow = false;
        // RFC 5861 section 4.
        if (head.Status is 500 or (>= 502 and <= 504) && MayServeStale(CacheResult.StaleIfError))
        {
            Fail(CacheResult.StaleIfError);
            return;
        }

        var isConfirmed = Revalidates && head.Status == 304;
        if (HasInternalPaths && !isConfirmed && InternalRedirect.IsIn(head, bytes))
        {
            Reject(NotStoredReason.Private, head.Status);
            return;
        }

        var isWhole = request.WantsWholeRange && StoredHead.IsWholeRange(head, bytes);
        var status = isWhole ? 200 : head.Status;
        var writer = new HeadWriter(loop.Memory.HeadBuffer[..(loop.Memory.BufferSize - ReservedBytes)]);
        if (isConfirmed)
            StoredHead.WriteUpdated(ref writer, stale!.Head, head, bytes);
        else
            StoredHead.Write(ref writer, head, bytes, isWhole);
        if (writer.Overflowed || writer.Written.Count((byte)'\n') > MessageHead.MaxFields - ReservedFields)
        {
            Confirmed = isConfirmed ? stale : null;
            Reject(NotStoredReason.TooLarge, status);
            return;
        }

        if (isConfirmed)
            status = stale!.Policy.Status;
        var policy = new ResponsePolicy(status, StoredHead.LinesOf(writer.Written), StoredHead.ReadAge(head, bytes), request.Audience);
        var vary = StoredHead.ReadVary(StoredHead.LinesOf(writer.Written), requestIdHeader);
        if (isConfirmed)
            Confirmed = new StoredResponse(writer.Written.ToArray(), policy, stale!.Body, loop.Now);
        if (FindObstacle(policy, vary, head, StreamingContent.IsStreamingResponse(head, bytes)) is not NotStoredReason.None and var reason)
            Reject(reason, status);
        else
            Accept(writer.Written.ToArray(), policy, vary, head);
    }

    public void OnFailure() => Fail(CacheResult.StaleIfDown);

    /// <summary>Called on any loop whose requests have waited in vain, so that later ones do not.</summary>
    public void OnLockTimeout()
    {
        // The body may be endless, or its client slow. Neither is a failure of the server.
        if (IsReceiving)
            cache.Unshared.Add(request, NotStoredReason.None);
        else
            stale?.LastFailure = CacheResult.StaleIfDown;
    }

    public ReadOnlySpan<byte> Transform(ReadOnlySpan<byte> data, bool isEnd)
    {
        if (_incoming is not { } response)
            return data;
        if (!Fits(response.Body.Length + (long)data.Length))
            Reject(NotStoredReason.TooLarge, response.Policy.Status);
        else if (!response.Body.TryAppend(data))
            GiveUpForMemory();
        else if (isEnd)
            Store(response);
        return data;
    }

    public void Release()
    {
        if (!_isOpen)
            return;
        _isOpen = false;
        // If the fetch was abandoned, one of the waiting requests takes over.
        Finish(IsReceiving ? NotStoredReason.Incomplete : NotStoredReason.None, mayRepeat: true);
        loop.Memory.Release(request.Size);
        stale?.Body.Release();
    }

    private bool Fits(long length) => length <= Math.Min(cache.Settings.MaxObjectSize, cache.Settings.MaxSize - loop.Memory.BufferSize);

    private NotStoredReason FindObstacle(in ResponsePolicy policy, byte[]? vary, ResponseHead head, bool isStreaming)
    {
        if (request.IsHead && Confirmed is null)
            return NotStoredReason.Method;
        if (request.ForbidsStoring)
            return NotStoredReason.Request;
        if (policy.FindObstacle(request.IsCoveredBy(vary), cache.Settings) is not NotStoredReason.None and var reason)
            return reason;
        if (head.Body == BodyKind.UntilClose || (head.Body == BodyKind.Chunked && (head.HasOtherTransferCoding || isStreaming)))
            return NotStoredReason.Incomplete;
        return head.Body == BodyKind.Length && !Fits(head.ContentLength) ? NotStoredReason.TooLarge : NotStoredReason.None;
    }

    private void Accept(byte[] stored, in ResponsePolicy policy, byte[]? vary, ResponseHead head)
    {
        var selector = new HeadWriter(loop.Memory.HeadBuffer);
        request.WriteSelector(ref selector, vary);
        if (vary is null || selector.Overflowed)
        {
            Reject(NotStoredReason.Vary, policy.Status);
            return;
        }

        var body = Confirmed?.Body ?? new StoredBody(cache.Registry, head.Body == BodyKind.Length ? (int)head.ContentLength : 0);
        var response = new StoredResponse(stored, policy, body, loop.Now) { Url = Url, Vary = vary, Selector = selector.Written.ToArray() };
        if (Confirmed is null)
        {
            _incoming = response;
            body.ExpectLifetime(policy.GetFreshTime(cache.Settings));
        }

        if (!IsUsable(response))
            cache.Unshared.Add(request, NotStoredReason.None);
        if (head.Body == BodyKind.None)
            Store(response);
    }

    private void Store(StoredResponse response)
    {
        _incoming?.Body.Complete();
        if (!cache.Registry.TryMakeRoom(response.SizeWithoutBody))
        {
            GiveUpForMemory();
            return;
        }

        if (IsUsable(response))
            cache.Unshared.Remove(request);
        else
            cache.Unshared.Add(request, NotStoredReason.None);
        Finish(cache.TryStore(response, this) ? NotStoredReason.None : NotStoredReason.Purged, mayRepeat: true);
    }

    private bool IsUsable(StoredResponse response) =>
        response.GetTimeToLive(loop.Now, cache.Settings) > 0
        || response.MayServeStale(CacheResult.StaleWhileRevalidate, loop.Now, cache.Settings);

    private void Reject(NotStoredReason reason, int status)
    {
        var concernsUrl = reason is not (NotStoredReason.Method or NotStoredReason.Request) && status is not (206 or 304 or 416);
        if (concernsUrl)
            cache.Unshared.Add(request, reason);
        // The old response must not come back in an outage after the server has replaced or withdrawn it.
        var isReplaced = concernsUrl && request.Audience == Audience.Anonymous && status is < 400 or 401 or 403 or 404 or 410 or 451;
        if (isReplaced && stale is not null)
            cache.Remove(stale);
        Finish(reason, mayRepeat: false);
    }

    private void GiveUpForMemory()
    {
        cache.Unshared.Add(request, NotStoredReason.Memory);
        Finish(NotStoredReason.Memory, mayRepeat: false);
    }

    private void Fail(CacheResult reason)
    {
        HasFailed = true;
        stale?.LastFailure = reason;
        Finish(NotStoredReason.None, mayRepeat: false);
    }

    private void Finish(NotStoredReason reason, bool mayRepeat)
    {
        if (Completion.IsCompleted)
            return;
        _incoming?.Body.Release();
        _incoming = null;
        NotStored = reason;
        if (reason != NotStoredReason.None)
            cache.Counters.Count(loop.Index, reason);
        cache.End(this);
        _completion.SetResult(mayRepeat);
    }
}
