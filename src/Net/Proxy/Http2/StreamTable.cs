namespace HaActors.Net.Proxy.Http2;

/// <summary>The open streams of a connection, and the queue of those that wait for room or window. Used by the loop's thread.</summary>
internal sealed class StreamTable
{
    private readonly List<Http2Stream> _all = [];
    private Http2Stream? _found;        // frames of a stream come in a row
    private readonly LinkedList<Http2Stream> _waiting = [];     // that has waited longest first

    public int Count => _all.Count;

    /// <summary>How many wait.</summary>
    public int Waiting => _waiting.Count;

    /// <summary>Null: there is none.</summary>
    public Http2Stream? Last => _all.Count > 0 ? _all[^1] : null;

    public void Add(Http2Stream stream)
    {
        stream.Place = _all.Count;
        _all.Add(stream);
    }

    public void Remove(Http2Stream stream)
    {
        var last = _all[^1];
        (_all[stream.Place], last.Place) = (last, stream.Place);
        _all.RemoveAt(_all.Count - 1);
        if (ReferenceEquals(stream, _found))
            _found = null;
        if (stream.Turn.List is not null)
            _waiting.Remove(stream.Turn);
    }

    public Http2Stream? Find(int id)
    {
        if (_found?.Id == id)
            return _found;
        foreach (var stream in _all)
        {
            if (stream.Id == id)
                return _found = stream;
        }

        return null;
    }

    /// <summary>Has a stream wait for its turn.</summary>
    public void Await(Http2Stream stream)
    {
        if (stream.Turn.List is null)
            _waiting.AddLast(stream.Turn);
    }

    /// <summary>Takes the one that has waited longest.</summary>
    public Http2Stream? NextWaiting()
    {
        if (_waiting.First is not { } turn)
            return null;
        _waiting.Remove(turn);
        return turn.Value;
    }

    /// <summary>Changes the windows of all (RFC 9113 section 6.9.2); false: one becomes too large.</summary>
    public bool Widen(int more)
    {
        foreach (var stream in _all)
        {
            if (!stream.Widen(more))
                return false;
        }

        return true;
    }

    /// <summary>The peer has not looked at those behind this one, and will not. Requests that are still unsent are refused too.</summary>
    public void RefuseBehind(int last)
    {
        // They leave the list on their way, which moves none but the last one.
        for (var i = _all.Count - 1; i >= 0; i--)
        {
            if (i < _all.Count && (_all[i].Id > last || _all[i].IsUnbegun))
                _all[i].Refuse();
        }
    }
}
