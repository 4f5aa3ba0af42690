namespace HaActors.Proxy.Http2;

/// <summary>
/// A connection's open streams, and the queue of those whose head waits for buffer space. Used only on the loop's thread.
/// </summary>
internal sealed class StreamTable
{
    private readonly List<Http2Stream> _all = [];
    private Http2Stream? _lastFound;        // cached, because the frames of a stream usually arrive together
    private readonly LinkedList<Http2Stream> _waiting = [];     // oldest first

    public int Count => _all.Count;

    public int BlockedCount => _waiting.Count;

    /// <summary>Null if there are no streams.</summary>
    public Http2Stream? Last => _all.Count > 0 ? _all[^1] : null;

    public void Add(Http2Stream stream)
    {
        stream.TableIndex = _all.Count;
        _all.Add(stream);
    }

    public void Remove(Http2Stream stream)
    {
        var last = _all[^1];
        (_all[stream.TableIndex], last.TableIndex) = (last, stream.TableIndex);
        _all.RemoveAt(_all.Count - 1);
        if (ReferenceEquals(stream, _lastFound))
            _lastFound = null;
        if (stream.WaitNode.List is not null)
            _waiting.Remove(stream.WaitNode);
    }

    public Http2Stream? Find(int id)
    {
        if (_lastFound?.Id == id)
            return _lastFound;
        foreach (var stream in _all)
        {
            if (stream.Id == id)
                return _lastFound = stream;
        }

        return null;
    }

    /// <summary>Queues a blocked stream, unless it is already queued.</summary>
    public void EnqueueBlocked(Http2Stream stream)
    {
        if (stream.WaitNode.List is null)
            _waiting.AddLast(stream.WaitNode);
    }

    /// <summary>Removes the stream that has waited longest.</summary>
    public Http2Stream? DequeueBlocked()
    {
        if (_waiting.First is not { } node)
            return null;
        _waiting.Remove(node);
        return node.Value;
    }

    /// <summary>Adjusts the send window of every stream (RFC 9113 section 6.9.2). Returns false if one overflows.</summary>
    public bool TryIncreaseWindows(int increment)
    {
        foreach (var stream in _all)
        {
            if (!stream.TryIncreaseWindow(increment))
                return false;
        }

        return true;
    }

    /// <summary>
    /// Marks the streams with an ID above <c>last</c> as refused, because the peer will not process them. Requests that are still unsent
    /// are marked too.
    /// </summary>
    public void RefuseAfter(int last)
    {
        // Iterate backwards: a refused stream may remove itself, and a removal moves only the last element, which has already been visited.
        for (var i = _all.Count - 1; i >= 0; i--)
        {
            if (i < _all.Count && (_all[i].Id > last || _all[i].IsHeadPending))
                _all[i].OnRefused();
        }
    }
}
