namespace HaActors.Host.Alerts;

/// <summary>Adds up the time for which a condition has held within a sliding window.</summary>
internal sealed class RecentTime
{
    private readonly Queue<(TimeSpan End, TimeSpan Length)> _steps = [];

    public TimeSpan Total { get; private set; }

    /// <summary>When the condition first held in the window. Valid while <see cref="Total"/> is not zero.</summary>
    public TimeSpan First => _steps.Peek().End;

    /// <param name="length">For how long it has held since the previous call.</param>
    public void Add(TimeSpan length, TimeSpan now, TimeSpan window)
    {
        if (length > TimeSpan.Zero)
            _steps.Enqueue((now, length));
        Total += length;
        while (_steps.Count > 0 && now - _steps.Peek().End > window)
            Total -= _steps.Dequeue().Length;
    }

    public void Clear()
    {
        _steps.Clear();
        Total = TimeSpan.Zero;
    }
}
