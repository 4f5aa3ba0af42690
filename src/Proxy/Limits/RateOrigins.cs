namespace HaActors.Proxy.Limits;

/// <summary>Numbers the workers whose counts a <see cref="RateTable"/> has. Position 0 is the table itself. Thread-safe.</summary>
/// <param name="lifetime">See <see cref="RateWindow.Lifetime"/>.</param>
internal sealed class RateOrigins(long lifetime)
{
    private readonly List<(long Id, long ExpiresAt)> _origins = [(Random.Shared.NextInt64(), long.MaxValue)];

    public bool HasOthers => _origins.Count > 1;

    /// <summary>Returns the <see cref="Net.Traffic.Limits.LimitCountBatch.Origin"/> at a position.</summary>
    public long this[int position]
    {
        get
        {
            lock (_origins)
                return _origins[position].Id;
        }
    }

    /// <summary>Returns the position of an origin whose counts are being merged, or -1 if there are too many.</summary>
    public int Register(long id, long now)
    {
        lock (_origins)
        {
            var position = _origins.FindIndex(each => each.Id == id);
            if (position < 0)
                position = _origins.FindIndex(each => each.ExpiresAt < now);
            if (position < 0 && _origins.Count < RateInterval.MaxOrigins)
            {
                position = _origins.Count;
                _origins.Add(default);
            }

            if (position > 0)
                _origins[position] = (id, now + (2 * lifetime));
            return position;
        }
    }
}
