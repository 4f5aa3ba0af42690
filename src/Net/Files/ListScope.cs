namespace HaActors.Net.Files;

/// <summary>
/// Lasts while a thread reads one configuration. Within it, each <see cref="ListSource"/> is read and parsed once, and all settings that
/// name it get the same instance. The node, its messages to the worker and the worker's compiled rules then keep one copy too.
/// </summary>
public sealed class ListScope : IDisposable
{
    [ThreadStatic]
    private static ListScope? _current;

    private readonly ListScope? _outer = _current;
    private readonly Dictionary<(Type Result, object Key), object?> _results = [];

    public ListScope() => _current = this;

    /// <summary>Returns the earlier result of this type for an equal key. Outside a scope, and after an exception, there is none.</summary>
    /// <param name="create">Must depend only on the key and on the content of sources.</param>
    public static T Once<T>(object key, Func<T> create)
    {
        if (_current is not { _results: var results })
            return create();
        if (!results.TryGetValue((typeof(T), key), out var result))
            results[(typeof(T), key)] = result = create();
        return (T)result!;
    }

    /// <summary>Returns all results of this type so far.</summary>
    public static List<T> ListResults<T>() => [.. _current?._results.Values.OfType<T>() ?? []];

    public void Dispose() => _current = _outer;
}
