namespace HaActors.Proxy.Rules;

/// <summary>
/// What the rules would have done for another reading of a request's path; see <see cref="IndirectGuard"/>. Only guards use it, so it
/// changes neither the request nor its backend. Pooled with the request.
/// </summary>
internal sealed class Disputes(RuleEnvironment environment)
{
    // True while only disputed rules have matched, so that another reading reaches the later ones.
    private bool _isBackendOpen;

    /// <summary>The other values of variables. An empty one stands for a variable that is not set.</summary>
    public FieldLines Values { get; } = new(environment);

    /// <summary>The backends whose guards the request has yet to pass. It may include the selected one.</summary>
    public Queue<IRuleBackend> Backends { get; } = [];

    /// <summary>Records a disputed rule that selects a backend.</summary>
    /// <param name="hasBackend">True if an earlier rule has selected a backend.</param>
    public void AddBackend(IRuleBackend backend, bool matches, bool hasBackend)
    {
        if (hasBackend && !_isBackendOpen)
            return;
        Backends.Enqueue(backend);
        _isBackendOpen |= matches;
    }

    /// <summary>Records the default backend, or that of a rule which matches every reading.</summary>
    public void Settle(IRuleBackend backend)
    {
        if (_isBackendOpen)
            Backends.Enqueue(backend);
        _isBackendOpen = false;
    }

    public void Clear()
    {
        _isBackendOpen = false;
        Values.Clear();
        Backends.Clear();
    }

    /// <summary>Records the value that a disputed rule leaves for the other reading. Returns false if it does not fit.</summary>
    public bool TryAddValue(FieldTemplate variable, scoped in MessageView message, bool matches)
    {
        if (!matches)
            return Values.TryAdd(variable, message);
        message.TryGetVariable(variable.LowerName, out var value);
        return Values.TryAdd(variable.Name, value);
    }
}
