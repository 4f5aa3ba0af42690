using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Scripts;

/// <summary>One version of a script on all loops, with its recent errors. Thread-safe; only an error takes a lock.</summary>
internal sealed class SharedScript(ScriptSettings settings, ScriptStats stats)
{
    private const long FailureMilliseconds = 60_000;

    // A handler that has failed this often without a success is broken, even if it has only one client.
    private const int MinErrors = 3;
    private const int HasSucceeded = -1;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, LoopScript> _loops = [];
    private readonly int[] _errorsByHandler = new int[Enum.GetValues<ScriptHandler>().Length];
    private string? _error;
    private UInt128 _client;
    private long _failedAt;
    private long? _otherClientFailedAt;

    public ScriptSettings Settings => settings;

    public ScriptStats Stats => stats;

    /// <summary>Called only by the thread that compiles a configuration.</summary>
    /// <exception cref="ListenException">The script's top level fails.</exception>
    public LoopScript LoadOn(int loop) =>
        _loops.GetValueOrDefault(loop) ?? (_loops[loop] = new LoopScript(this, stats.CellOf(loop), new ScriptBuffers()));

    public void OnSuccess(ScriptHandler handler)
    {
        if (_errorsByHandler[(int)handler] == HasSucceeded)
            return;
        lock (_lock)
            _errorsByHandler[(int)handler] = HasSucceeded;
    }

    public void OnError(ScriptHandler handler, UInt128 client, string error)
    {
        lock (_lock)
        {
            if (_error is not null && client != _client)
                _otherClientFailedAt = _failedAt;
            _error = error;
            _client = client;
            _failedAt = Environment.TickCount64;
            if (_errorsByHandler[(int)handler] is not (HasSucceeded or MinErrors))
                _errorsByHandler[(int)handler]++;
        }
    }

    public ScriptCounters ReadCounters()
    {
        var counters = stats.Read(settings);
        var since = Environment.TickCount64 - FailureMilliseconds;
        lock (_lock)
        {
            return _error is null || _failedAt < since
                ? counters
                : counters with { Failure = new(_error, _otherClientFailedAt >= since, _errorsByHandler.Contains(MinErrors)) };
        }
    }
}
