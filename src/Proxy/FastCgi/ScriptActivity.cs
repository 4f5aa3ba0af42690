namespace HaActors.Proxy.FastCgi;

/// <summary>
/// Counts the reads from FastCGI servers on all loops. A client can only learn from such output that a script has written a file, so a
/// lookup that began at the current count has seen every file that a client may expect. Thread-safe.
/// </summary>
internal sealed class ScriptActivity
{
    private long _count;

    public long Count => Volatile.Read(ref _count);

    public void OnOutput() => Interlocked.Increment(ref _count);
}
