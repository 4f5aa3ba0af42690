namespace HaActors.Proxy.Frontends;

/// <summary>The paths of a site that apply to one request. Pooled with the request, so its lists stop growing.</summary>
internal sealed class PathMatches
{
    private readonly List<LoopPath> _guards = [];
    private readonly List<LoopPath> _limits = [];
    private int _passedGuards;
    private int _takenLimits;

    /// <summary>The path whose backend serves the request. Null for a site without paths.</summary>
    public LoopPath? Selected { get; set; }

    /// <summary>The path whose guards are among the rules of <see cref="Selected"/>, or null.</summary>
    public LoopPath? Guarded { get; set; }

    /// <summary>The entries without a target. If two set the same key, the first wins.</summary>
    public List<LoopPath> Additions { get; } = [];

    public bool HasPendingLimits => _takenLimits < _limits.Count;

    /// <summary>The path whose guards the request must pass next, or null.</summary>
    public LoopPath? NextGuard => _passedGuards < _guards.Count ? _guards[_passedGuards] : null;

    public void AddGuard(LoopPath path)
    {
        if (path != Guarded && !_guards.Contains(path))
            _guards.Add(path);
    }

    public void PassGuard() => _passedGuards++;

    public void AddLimit(LoopPath path)
    {
        if (!_limits.Contains(path))
            _limits.Add(path);
    }

    /// <summary>Returns the next entry whose rate limit has yet to count the request, or null.</summary>
    public LoopPath? TakeLimit() => HasPendingLimits ? _limits[_takenLimits++] : null;

    public void Clear()
    {
        if (Selected is null)
            return;
        Selected = Guarded = null;
        Additions.Clear();
        _limits.Clear();
        _guards.Clear();
        _passedGuards = _takenLimits = 0;
    }
}
