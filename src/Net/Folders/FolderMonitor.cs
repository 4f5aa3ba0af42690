using HaActors.Net.Model;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Folders;

/// <summary>
/// Probes the static folders about once a second, and raises a problem for each backend whose folder is missing, cannot be read or does
/// not respond. It counts its own ticks instead of reading a clock, so a pause of the node is not taken for a hung disk.
/// </summary>
/// <param name="backends">Returns the current backends, which a reload can change.</param>
public sealed partial class FolderMonitor(NodeProblems problems, Func<IEnumerable<BackendSettings>> backends, ILogger logger)
{
    internal const int TicksPerProbe = 2, TicksUntilHung = 3;

    // A probe takes a thread. A node with many folders probes each less often.
    private const int MaxProbesPerTick = 16, MaxPendingProbes = 128;

    /// <summary>The time between two calls of <see cref="Tick"/>.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<StaticFolder, Health> _folders = [];
    private Dictionary<string, (string Title, string Fault)> _reported = [];
    private long _tick;

    public void Tick()
    {
        _tick++;
        var served = backends().Where(backend => backend.Http.Folder is not null).ToList();
        var current = served.Select(backend => backend.Http.Folder!).ToHashSet();
        foreach (var removed in _folders.Keys.Where(folder => !current.Contains(folder)))
            _folders.Remove(removed);
        foreach (var folder in current)
            _folders.TryAdd(folder, new Health());
        CollectResults();
        StartProbes();
        Report(served.Where(backend => _folders[backend.Http.Folder!].Fault is not null)
            .ToDictionary(backend => backend.Name, backend => (backend.Title, _folders[backend.Http.Folder!].Fault!)));
    }

    private void CollectResults()
    {
        foreach (var (folder, health) in _folders)
        {
            if (health.Pending is { IsCompleted: true } probe)
            {
                health.Fault = probe.Result;
                health.Pending = null;
            }
            else if (health.Pending is not null && _tick - health.ProbedAt >= TicksUntilHung)
            {
                health.Fault = FolderProbe.DescribeHang(folder);
            }
        }
    }

    private void StartProbes()
    {
        var room = Math.Min(MaxProbesPerTick, MaxPendingProbes - _folders.Values.Count(health => health.Pending is not null));
        var due = _folders.Where(each => each.Value.Pending is null && _tick - each.Value.ProbedAt >= TicksPerProbe);
        foreach (var (folder, health) in due.OrderBy(each => each.Value.ProbedAt).Take(room))
        {
            health.ProbedAt = _tick;
            health.Pending = FolderProbe.Begin(folder);
        }
    }

    private void Report(Dictionary<string, (string Title, string Fault)> faults)
    {
        problems.UnreadableFolders = [.. faults.Keys.Order(StringComparer.Ordinal)];
        foreach (var backend in _reported.Keys.Except(faults.Keys))
        {
            problems.Clear(ProblemKind.Folder, backend);
            LogRecovered(logger, _reported[backend].Title);
        }

        foreach (var (backend, (title, fault)) in faults)
        {
            if (_reported.GetValueOrDefault(backend).Fault != fault)
                LogFault(logger, title, fault);
            problems.Raise(
                ProblemKind.Folder, backend, $"{(title == backend ? $"backend {backend}" : title)}: {fault}.", ProblemSeverity.Bad);
        }

        _reported = faults;
    }

    [LoggerMessage(LogLevel.Warning, "backend {Backend}: {Fault}")]
    private static partial void LogFault(ILogger logger, string backend, string fault);

    [LoggerMessage(LogLevel.Information, "backend {Backend}: the fault of its folder has ended")]
    private static partial void LogRecovered(ILogger logger, string backend);

    private sealed class Health
    {
        public Task<string?>? Pending { get; set; }

        public long ProbedAt { get; set; } = -TicksPerProbe;

        public string? Fault { get; set; }
    }
}
