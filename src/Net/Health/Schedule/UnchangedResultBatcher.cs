namespace HaActors.Net.Health.Schedule;

/// <summary>
/// Batches the reports of checks with unchanged results and sends them once a second. Each report passes through several actors, and waking
/// the node for each one costs more than the report itself. Scheduler thread only.
/// </summary>
internal sealed class UnchangedResultBatcher
{
    private const long Interval = 1000;

    private readonly List<ScheduledCheck> _waiting = [];
    private long _next;

    public void Add(ScheduledCheck check) => _waiting.Add(check);

    /// <summary>Sends the queued reports if the interval has elapsed.</summary>
    /// <param name="now">Milliseconds.</param>
    public void FlushIfDue(long now)
    {
        if (_waiting.Count == 0 || now < _next)
            return;
        _next = now + Interval;
        foreach (var check in _waiting)
            check.Report();
        _waiting.Clear();
    }
}
