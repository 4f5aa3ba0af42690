namespace HaActors.Proxy.Messages;

/// <summary>Observes or rewrites the content of one body, without its framing. Must not allocate, lock or wait.</summary>
internal interface IBodyFilter
{
    /// <summary>True if the output may be longer or shorter than the input. The message then loses its Content-Length.</summary>
    bool ChangesLength { get; }

    /// <summary>Returns the bytes to forward. They need to stay valid only until the loop turns to another message.</summary>
    /// <param name="data">At most one buffer, unless an earlier filter has expanded it. Empty only at the end.</param>
    /// <param name="isEnd">True for the last call of a complete body.</param>
    ReadOnlySpan<byte> Transform(ReadOnlySpan<byte> data, bool isEnd);

    /// <summary>Called once when the request ends, even if the body was aborted.</summary>
    void Release();
}

/// <summary>The filters of one body, in the order in which the data passes them. Reused for successive bodies.</summary>
internal sealed class BodyFilterChain
{
    private readonly List<IBodyFilter> _filters = [];

    public bool IsEmpty => _filters.Count == 0;

    public bool ChangesLength => !IsEmpty && _filters.Exists(static filter => filter.ChangesLength);

    /// <summary>The first filter, if it reads ahead.</summary>
    public ReadAhead? ReadAhead => _filters is [ReadAhead first, ..] ? first : null;

    public void Add(IBodyFilter filter) => _filters.Add(filter);

    /// <inheritdoc cref="IBodyFilter.Transform"/>
    public ReadOnlySpan<byte> Transform(ReadOnlySpan<byte> data, bool isEnd)
    {
        foreach (var filter in _filters)
        {
            if (isEnd || !data.IsEmpty)
                data = filter.Transform(data, isEnd);
        }

        return data;
    }

    public void Release()
    {
        while (_filters is [.., var last])
        {
            _filters.RemoveAt(_filters.Count - 1);
            last.Release();
        }
    }
}
