namespace HaActors.Proxy.Limits;

/// <summary>Numbers the workers whose counts a <see cref="RateTable"/> has. Position 0 is the table itself. Thread-safe.</summary>
/// <param name="lifetime">See <see cref="RateWindow.Lifetime"/>.</param>
internal sealed class RateOrigins(long lifetime)
{
    private readonly List<(long Id, long LastWindow, long ExpiresAt)> _origins =
        [(Random.Shared.NextInt64(), RateInterval.IdMask, long.MaxValue)];

    public bool HasOthers => _origins.Count > 1;

    /// <summary>Returns the origin and window of an interval's batch. The interval has only the low bits of its window.</summary>
    public (long Origin, long Window) Expand(int position, int id)
    {
        lock (_origins)
        {
            var (origin, lastWindow, _) = _origins[position];
            return (origin, lastWindow - ((lastWindow - id) & RateInterval.IdMask));
        }
    }

    /// <summary>Returns the position of an origin whose counts are being merged, or -1 if there are too many.</summary>
    public int Register(long id, long window, long now)
    {
        lock (_origins)
        {
            var position = _origins.FindIndex(each => each.Id == id);
            var lastWindow = position < 0 ? window : Math.Max(window, _origins[position].LastWindow);
            if (position < 0)
                position = _origins.FindIndex(each => each.ExpiresAt < now);
            if (position < 0 && _origins.Count < RateInterval.MaxOrigins)
            {
                position = _origins.Count;
                _origins.Add(default);
            }

            if (position > 0)
                _origins[position] = (id, lastWindow, now + (2 * lifetime));
            return position;
        }
    }
}
