using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Traffic.Limits;

/// <summary>
/// Makes the kernel enforce bans, using an nftables table that is created at the first ban: completely for frontends of mode kernel, and
/// for the proxy's ports the new connections of single clients. The event loops enforce the rest. Runs on its own thread.
/// </summary>
public sealed partial class KernelBans : IDisposable
{
    /// <summary>The table's name, in the inet family.</summary>
    public const string Table = "haactors_bans";

    // The maximum number of elements per transaction.
    private const int MaxBatchSize = 1000;

    // Bans that follow each other closely share a transaction.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(20);

    private readonly Nft _nft;
    private readonly ClientGuard _guard;
    private readonly KernelStateMonitor _states;
    private readonly ILogger _logger;
    private readonly ConcurrentQueue<IPNetwork> _changes = new();
    private readonly ManualResetEventSlim _stop = new(false, spinCount: 0);
    private readonly ManualResetEventSlim _isNeeded = new(false, spinCount: 0);     // set by each ban, and on disposal
    private readonly Thread _thread;
    private ImmutableHashSet<BanShape> _shapes = BanScript.ClientShapes;
    private BanRules? _rules;
    private bool _forwards;     // true from the first frontend of mode kernel
    private bool _hasTable;
    private bool _isDisabled;

    /// <param name="inherited">The <see cref="Descriptor"/> before an upgrade, or negative. Its table stays until it is replaced.</param>
    public KernelBans(ClientGuard guard, KernelDriftEvents news, ILogger logger, int inherited = -1)
    {
        _nft = new Nft(inherited: inherited);
        (_guard, _logger, _states) = (guard, logger, new KernelStateMonitor(news));
        // Open nftables now, before clients connect: libnftables uses select(2), so it needs a descriptor number below 1024.
        if (!_nft.OwnsTables || inherited < 0)
            _ = _nft.DeleteTable("inet", Table);       // left over from a previous run, or from a saved rule set
        guard.Bans.Changed += OnBanChanged;
        _thread = new Thread(Run) { Name = "ha-bans", IsBackground = true };
        _thread.Start();
    }

    /// <summary>The descriptor that owns the table, or a negative value.</summary>
    public int Descriptor => _nft.Descriptor;

    public void Dispose()
    {
        _guard.Bans.Changed -= OnBanChanged;
        _stop.Set();
        _isNeeded.Set();
        _thread.Join();
        if (_hasTable)
            _ = _nft.DeleteTable("inet", Table);
        _nft.Dispose();
        _stop.Dispose();
        _isNeeded.Dispose();
    }

    private void OnBanChanged(NetworkBan ban)
    {
        if (_isDisabled)
            return;
        _changes.Enqueue(ban.Network);
        _isNeeded.Set();
    }

    private void Run()
    {
        _isNeeded.Wait();
        while (!_isDisabled && !_stop.IsSet)
        {
            _isNeeded.Reset();
            // An inherited table stays until the frontends are known.
            var hasFrontends = _hasTable || !_guard.Ports.IsEmpty || !_guard.Forwarded.IsEmpty;
            if (hasFrontends && TryEnsureTable() && TryApplyChanges())
                _states.Check();
            if (!_stop.Wait(MinInterval))
                _isNeeded.Wait(KernelStateMonitor.Interval);
        }

        _changes.Clear();
    }

    private bool TryEnsureTable()
    {
        if (_hasTable)
            return true;
        if (_nft.Run(BanScript.BuildTable(_nft.Flags)) is { } error)
            return Disable(error);
        _hasTable = true;
        if (!_nft.OwnsTables)
            _states.Add(new KernelState($"nftables table {Table}", () => _nft.HasTable("inet", Table), RestoreTable));
        return true;
    }

    private bool TryUpdateRules()
    {
        var rules = new BanRules(_guard.Ports, _guard.QuicPorts, _guard.Forwarded, _guard.Lists, _shapes);
        if (rules == _rules)
            return true;
        if (_nft.Run(BanScript.BuildRules(rules, resets: true)) is not null
            && _nft.Run(BanScript.BuildRules(rules, resets: false)) is { } error)
        {
            return Disable(error);
        }

        _rules = rules;
        return true;
    }

    private bool TryApplyChanges()
    {
        if (!_forwards && !_guard.Forwarded.IsEmpty)
        {
            _forwards = true;
            EnqueueAll();
        }

        do
        {
            var bans = new List<NetworkBan>();
            while (bans.Count < MaxBatchSize && _changes.TryDequeue(out var network))
                bans.Add(_guard.Bans.Find(network) ?? new NetworkBan(network, 0));
            if (_forwards)
                _shapes = bans.Aggregate(_shapes, (shapes, ban) => shapes.Add(BanShape.Of(ban.Network)));
            if (!TryUpdateRules())
                return false;
            var script = BanScript.BuildElements(bans, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), _guard, _forwards);
            if (script.Length > 0 && _nft.Run(script) is { } error)
                return Disable(error);
        }
        while (!_changes.IsEmpty);

        return true;
    }

    private void EnqueueAll()
    {
        foreach (var ban in _guard.Bans.All())
            _changes.Enqueue(ban.Network);
    }

    /// <summary>Recreates the table after another program has removed it, and adds all current bans again.</summary>
    private string? RestoreTable()
    {
        _rules = null;
        if (_nft.Run(BanScript.BuildTable(_nft.Flags)) is { } error)
            return error;
        EnqueueAll();
        return TryApplyChanges() ? null : "nftables rejected the set elements";
    }

    private bool Disable(string error)
    {
        _isDisabled = true;
        LogUnavailable(_logger, error);
        // A node without nftables or privileges is meant to do without.
        if (_nft.FindObstacle() is null)
            _states.ReportFeature(KernelFeature.Bans, _nft.AddVersions(error));
        return false;
    }

    [LoggerMessage(LogLevel.Information, "Cannot enforce bans in the kernel, so the proxy rejects banned clients itself: {Reason}")]
    private static partial void LogUnavailable(ILogger logger, string reason);
}
