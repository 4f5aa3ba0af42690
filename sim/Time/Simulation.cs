using HaActors.Lab.Explore;

namespace HaActors.Sim.Time;

/// <summary>Virtual time: one queue of events that run in order on one thread, the random numbers, and the trace.</summary>
/// <param name="trace">Null to keep only the hash of the trace.</param>
internal sealed class Simulation(int seed, TextWriter? trace = null)
{
    private readonly PriorityQueue<(EventScope? Scope, Action Run), DueTime> _events = new();
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private long _scheduled;
    private volatile string? _escape;

    /// <summary>The time since the start of the simulation.</summary>
    public TimeSpan Now { get; private set; }

    public SeededRandom Random { get; } = new(seed);

    /// <summary>Covers the time and text of every <see cref="Record"/>. Equal hashes show that a run has repeated exactly.</summary>
    public ulong Hash { get; private set; }

    public bool IsTracing => trace is not null;

    /// <summary>FNV-1a. <see cref="string.GetHashCode()"/> differs between processes.</summary>
    public static ulong HashOf(string text, ulong hash = 0xCBF29CE484222325)
    {
        foreach (var character in text)
            hash = (hash ^ character) * 0x100000001B3;
        return hash;
    }

    /// <param name="scope">The process that runs the event; null for the network, a kernel or an observer.</param>
    public void After(TimeSpan delay, Action run, EventScope? scope = null)
    {
        if (Environment.CurrentManagedThreadId != _thread)
            _escape = Environment.StackTrace;
        else
            _events.Enqueue((scope, run), new DueTime(Now.Ticks + Math.Max(0, delay.Ticks), _scheduled++));
    }

    public void Every(TimeSpan interval, Action run, EventScope? scope = null)
    {
        After(interval, Repeat, scope);

        void Repeat()
        {
            run();
            After(interval, Repeat, scope);
        }
    }

    /// <exception cref="InvalidOperationException">Simulated code has used another thread, so the run cannot be repeated.</exception>
    public void RunFor(TimeSpan duration)
    {
        // A test framework's context would move the continuations of tasks to other threads.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        var end = Now + duration;
        try
        {
            while (_events.TryPeek(out var next, out var due) && due.Ticks <= end.Ticks)
            {
                _events.Dequeue();
                Now = new TimeSpan(due.Ticks);
                if (next.Scope?.Admit(next.Run) != false)
                    next.Run();
            }
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }

        Now = end;
        if (_escape is not null)
            throw new InvalidOperationException($"Simulated code ran on another thread:\n{_escape}");
    }

    /// <summary>
    /// A random number that depends only on the seed, the time and the key. Use it where the order of the calls follows a hash table,
    /// because that order differs between processes.
    /// </summary>
    public ulong Draw(ulong key)
    {
        var bits = (key ^ (ulong)Now.Ticks ^ ((ulong)seed << 32)) * 0x9E3779B97F4A7C15;
        bits = (bits ^ (bits >> 30)) * 0xBF58476D1CE4E5B9;
        return bits ^ (bits >> 27);
    }

    /// <summary>Adds a line to the trace and to its hash.</summary>
    public void Record(string source, string text)
    {
        Hash += HashOf(text, HashOf(source) ^ (ulong)Now.Ticks);
        Log(source, text);
    }

    /// <summary>Adds a line to the trace only.</summary>
    public void Log(string source, string text) => trace?.WriteLine($"{Now.TotalSeconds,8:0.0000} {source} {text}");

    private readonly record struct DueTime(long Ticks, long Order) : IComparable<DueTime>
    {
        public int CompareTo(DueTime other) => Ticks != other.Ticks ? Ticks.CompareTo(other.Ticks) : Order.CompareTo(other.Order);
    }
}
