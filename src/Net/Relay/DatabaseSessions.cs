using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Relay;

/// <summary>
/// Watches the VIPs of this node for sessions of another program's database, and resets those whose VIP has another owner. The rules of
/// the relay already keep their segments away; the reset ends their transactions and locks. Guarded by the relay's lock.
/// </summary>
/// <param name="onChanged">Called under the lock when <see cref="Vips"/> has changed.</param>
internal sealed partial class DatabaseSessions(IHandoverNetwork network, TimeProvider time, Lock gate, Action onChanged, ILogger logger)
    : IDisposable
{
    /// <summary>How long a VIP stays listed after its last session. Clients without a pool are connected only for moments.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(1);

    // With many connections the scans become rarer, so that they take at most one part in this many of a processor.
    private const int PausesPerScan = 50;

    private readonly Dictionary<string, long> _seenAt = [];
    private List<(VipSettings Vip, DatabasePorts Ports)> _watched = [];
    private HashSet<string> _replaced = [];
    private ITimer? _timer;
    private bool _isWaiting;
    private bool _isScanning;
    private bool _isOutdated;

    /// <inheritdoc cref="DatabasePorts.Of"/>
    public ImmutableDictionary<string, DatabasePorts> Ports { get; set; } = [];

    /// <summary>The VIPs to which this node has, or has just had, such sessions, sorted by name. Readable on any thread.</summary>
    public ImmutableArray<string> Vips { get; private set; } = [];

    /// <param name="held">The VIPs that this node owns or drains.</param>
    /// <param name="isReplaced">Selects those that another node is known to own.</param>
    public void Watch(IEnumerable<VipSettings> held, Func<string, bool> isReplaced)
    {
        _watched = [.. held.Where(vip => Ports.ContainsKey(vip.Name)).Select(vip => (vip, Ports[vip.Name]))];
        var before = _replaced;
        _replaced = [.. _watched.Select(each => each.Vip.Name).Where(isReplaced)];
        _isOutdated |= !_replaced.IsSubsetOf(before);
        if (!_isScanning && (_isOutdated || (!_isWaiting && _watched.Count > 0)))
            Scan();
    }

    public void Dispose()
    {
        _watched = [];
        _seenAt.Clear();
        _timer?.Dispose();
    }

    private void Scan()
    {
        _isScanning = true;
        _isOutdated = false;
        var start = time.GetTimestamp();
        // A published port of a container need not have a listener.
        _ = network.FindDatabaseVipsAsync(_watched, needsListener: _replaced.Count == 0).ContinueWith(
            done =>
            {
                lock (gate)
                    OnScanned(done.Result, time.GetElapsedTime(start));
            },
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private void OnScanned(ImmutableHashSet<string> found, TimeSpan duration)
    {
        foreach (var (vip, ports) in _watched.Where(each => found.Contains(each.Vip.Name) && _replaced.Contains(each.Vip.Name)))
        {
            LogReset(logger, vip.Name);
            _ = network.AbortDatabaseSessionsAsync(vip, ports);
        }

        foreach (var vip in found)
            _seenAt[vip] = time.GetTimestamp();
        var expired = _seenAt.Keys.Where(vip => time.GetElapsedTime(_seenAt[vip]) > Retention || !Ports.ContainsKey(vip)).ToList();
        foreach (var vip in expired)
            _seenAt.Remove(vip);

        _isScanning = false;
        _isWaiting = _watched.Count + _seenAt.Count > 0;
        if (_isWaiting)
        {
            var pause = Math.Clamp(duration.Ticks * PausesPerScan, ScanInterval.Ticks, Retention.Ticks / 2);
            _timer ??= time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(_isOutdated ? TimeSpan.Zero : new TimeSpan(pause), Timeout.InfiniteTimeSpan);
        }

        ImmutableArray<string> vips = [.. _seenAt.Keys.Order(StringComparer.Ordinal)];
        if (vips.SequenceEqual(Vips))
            return;
        Vips = vips;
        onChanged();
    }

    private void OnTimer()
    {
        lock (gate)
        {
            if (!_isScanning)
                Scan();
        }
    }

    [LoggerMessage(LogLevel.Information, "{Vip}: resetting the sessions of a database, because another node owns the VIP")]
    private static partial void LogReset(ILogger logger, string vip);
}
