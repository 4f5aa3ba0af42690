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

    /// <summary>Records a disputed rule before it is applied. Returns false if a value does not fit.</summary>
    /// <param name="hasBackend">True if an earlier rule has selected a backend.</param>
    public bool TryAdd(CompiledRule rule, scoped in MessageView message, bool matches, bool hasBackend)
    {
        if (rule.Backend is null)
            return matches ? TryAddPreviousValue(rule, message) : Values.TryAdd(rule, message);
        if (hasBackend && !_isBackendOpen)
            return true;
        Backends.Enqueue(rule.Backend);
        _isBackendOpen |= matches;
        return true;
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

    private bool TryAddPreviousValue(CompiledRule rule, scoped in MessageView message)
    {
        var before = Values.Length;
        message.TryGetVariable(rule.LowerName, out var value);
        if (Values.TryAppend(rule.Name) && Values.TryAppend(": "u8) && Values.TryAppend(value) && Values.TryAppend("\r\n"u8))
            return true;
        Values.Truncate(before);
        return false;
    }
}
