using System.Collections.Immutable;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>
/// Polls the files of <c>file-exists</c> for the worker, which cannot see them. A file on a disk that hangs keeps its last state, and has
/// one outstanding check. Used by the control thread.
/// </summary>
internal sealed class FlagFileState : IDisposable
{
    // A poll collects the checks that the previous one has started, so a change takes up to two intervals.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400), FirstCheckTimeout = TimeSpan.FromSeconds(3);

    private readonly WorkerSet _workers;
    private readonly Timer _timer;
    private Dictionary<string, Task<bool>> _checks = [];
    private ImmutableArray<string> _existing = [];

    public FlagFileState(ControlThread control, WorkerSet workers)
    {
        _workers = workers;
        _timer = new Timer(_ => control.Post(Poll));
    }

    /// <summary>Polls exactly the files of these configurations. When it returns, the worker has the state of each new one.</summary>
    public void Watch(params ProxyConfiguration[] configurations)
    {
        var known = _checks;
        _checks = configurations.SelectMany(ListFiles).Distinct()
            .ToDictionary(file => file, file => known.GetValueOrDefault(file) ?? Check(file));
        if (_checks.Count + known.Count == 0)
            return;
        Task.WaitAll([.. _checks.Values.Except(known.Values)], FirstCheckTimeout);
        Poll();
        _timer.Change(_checks.Count > 0 ? Interval : Timeout.InfiniteTimeSpan, Interval);
    }

    public void Replay(WorkerProcess worker)
    {
        if (!_existing.IsEmpty)
            worker.Send(new WorkerRequest.SetFlagFiles(_existing));
    }

    public void Dispose()
    {
        _timer.Dispose();
        _checks = [];
        _existing = [];
    }

    private static IEnumerable<string> ListFiles(ProxyConfiguration configuration) =>
        configuration.Frontends.SelectMany(ConditionLeaves.Of).Concat(configuration.Pools.Values.SelectMany(ConditionLeaves.Of))
            .OfType<HttpCondition.FileExists>().Select(test => test.Path);

    private static Task<bool> Check(string file) => DiskThreads.RunAsync(() => Path.Exists(file));

    private void Poll()
    {
        var results = _checks.Where(check => check.Value.IsCompletedSuccessfully)
            .ToDictionary(check => check.Key, check => check.Value.Result);
        ImmutableArray<string> existing = [.. _checks.Keys.Where(file => results.GetValueOrDefault(file, _existing.Contains(file)))];
        _checks = _checks.ToDictionary(check => check.Key, check => check.Value.IsCompleted ? Check(check.Key) : check.Value);
        if (existing.SequenceEqual(_existing))
            return;
        _existing = existing;
        _workers.Current?.Send(new WorkerRequest.SetFlagFiles(existing));
    }
}
