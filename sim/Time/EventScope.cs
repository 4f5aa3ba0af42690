namespace HaActors.Sim.Time;

/// <summary>The events of a process, or of a part of one. They wait while the process is frozen, and are dropped once it ends.</summary>
internal sealed class EventScope(Simulation simulation, EventScope? parent = null)
{
    private readonly List<(EventScope Scope, Action Run)> _held = [];
    private bool _hasEnded;
    private bool _isFrozen;

    public Simulation Simulation => simulation;

    public bool HasEnded => _hasEnded || parent?.HasEnded == true;

    public bool IsRunning => !HasEnded && !Root._isFrozen;

    private EventScope Root => parent?.Root ?? this;

    public void After(TimeSpan delay, Action run) => simulation.After(delay, run, this);

    public void Every(TimeSpan interval, Action run) => simulation.Every(interval, run, this);

    public void End() => _hasEnded = true;

    public void Freeze() => _isFrozen = true;

    public void Resume()
    {
        _isFrozen = false;
        foreach (var (scope, run) in _held)
            scope.After(TimeSpan.Zero, run);
        _held.Clear();
    }

    /// <summary>Returns true if a due event may run now. Otherwise holds or drops it.</summary>
    public bool Admit(Action run)
    {
        if (IsRunning)
            return true;
        if (!HasEnded)
            Root._held.Add((this, run));
        return false;
    }
}
