using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using HaActors.Net.Steering.Flows;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Steering;

/// <summary>
/// Implements <see cref="IHandoverNetwork"/> on Linux with nftables. A dedicated thread does all work in order, in the network namespace of
/// the creating thread. If the process dies, a crash guard reverts the changes, and the next run removes whatever remains.
/// </summary>
public sealed partial class HandoverNetwork : IHandoverNetwork
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan QuicCloseTimeout = TimeSpan.FromMilliseconds(100);

    private readonly JobQueue _jobs = new();
    private readonly Dictionary<string, VipSettings> _kept = [];
    private readonly LoopbackAddresses _loopback = new();
    private readonly string _interface;
    private readonly IPAddress _address;
    private readonly ILogger _logger;
    private readonly ArpSettings _arp;
    private readonly Nft _nft;
    private readonly KernelStateMonitor _states;
    private readonly ArpSuppression _suppression;
    private readonly KernelRelay _relay;
    private readonly SlotTables _slots;
    private readonly ConnectionCounts _connections = new(TcpSockets.CountByLocalAddress);
    private readonly Thread _thread;
    private Task _closingQuic = Task.CompletedTask;
    private CrashGuard? _guard;
    private string? _relayError;        // why the kernel cannot relay at all

    /// <summary>Starts the worker thread, which first removes leftovers of a previous run.</summary>
    /// <param name="interfaceName">The node's interface.</param>
    /// <param name="address">The node's own address on that interface.</param>
    /// <param name="arp">Shared with other users of the ARP settings in this process; null if there are none.</param>
    /// <param name="driftEvents">Receives reports of kernel state that other programs removed.</param>
    /// <param name="ownsTables">False to act as if nftables did not support table ownership.</param>
    /// <param name="inherited">The <see cref="Descriptor"/> before an upgrade, or negative.</param>
    /// <param name="adoptsRelay">True to continue the relay of the program before an upgrade, without a gap.</param>
    public HandoverNetwork(
        string interfaceName,
        IPAddress address,
        ILogger logger,
        ArpSettings? arp = null,
        KernelDriftEvents? driftEvents = null,
        bool ownsTables = true,
        int inherited = -1,
        bool adoptsRelay = false)
    {
        _arp = arp ?? new ArpSettings();
        _nft = new Nft(ownsTables, inherited);
        Descriptor = _nft.Descriptor;
        _states = new KernelStateMonitor(driftEvents ?? new KernelDriftEvents());
        _suppression = new ArpSuppression(_nft, _arp, _states);
        _relay = new KernelRelay(_nft, _suppression, _states, AddressesOn, UpdateCrashGuard);
        _slots = new SlotTables(_nft, _states);
        (_interface, _address, _logger) = (interfaceName, address, logger);
        _thread = new Thread(Run) { Name = "handover", IsBackground = true };
        _ = InvokeAsync(() => Initialize(adoptsRelay), false);
        _thread.Start();
    }

    /// <summary>The descriptor that owns the tables, or a negative value.</summary>
    public int Descriptor { get; }

    /// <summary>The sockets that the rules of the relay refer to.</summary>
    public IEnumerable<int> RelayDescriptors => _relay.Descriptors;

    /// <summary>The connections that drains must consider besides those of the kernel.</summary>
    public IQuicConnections? Quic { get; init; }

    public Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime) => InvokeAsync(() => KeepAddresses(vip, lifetime), null);

    public Task<RelayResult> RelayAsync(RelayPlan plan) => InvokeAsync(() => Relay(plan), RelayResult.Unsupported);

    public Task AbortConnectionsAsync(VipSettings vip) => InvokeAsync(
        () =>
        {
            AbortConnections(vip, _ => true);
            CloseQuicConnections(vip);
            return true;
        },
        false);

    public Task<ImmutableHashSet<string>> FindDatabaseVipsAsync(
        IReadOnlyList<(VipSettings Vip, DatabasePorts Ports)> vips, bool needsListener) =>
        InvokeAsync(() => DatabaseFlows.FindVips(vips, needsListener), []);

    public Task AbortDatabaseSessionsAsync(VipSettings vip, DatabasePorts ports) => InvokeAsync(
        () =>
        {
            AbortConnections(vip, ports.Contains);
            return true;
        },
        false);

    public async Task<int> CountConnectionsAsync(VipSettings vip)
    {
        var requestedAt = Stopwatch.GetTimestamp();
        var count = await InvokeAsync(() => _connections.CountFor(vip.RelayedAddresses(), requestedAt), 0).ConfigureAwait(false);
        return Quic is { MayExist: true } ? count + await Quic.CountAsync(AddressesOf(vip)).ConfigureAwait(false) : count;
    }

    public Task<int> CountOtherConnectionsAsync(VipSettings vip, IReadOnlySet<int> ports) => InvokeAsync(
        () => vip.RelayedAddresses().SelectMany(prefix => TcpSockets.ListConnectionsTo(prefix.Address))
            .Count(flow => !ports.Contains(flow.LocalPort)),
        0);

    public Task<string?> SpreadAsync(VipSettings vip, SlotRouting routing) => InvokeAsync(() => Spread(vip, routing),
        "the kernel rejected the change");

    public void FailOverSlots(ImmutableArray<IPAddress> node) => InvokeAsync(
        () =>
        {
            _slots.FailOverSlots(node);
            return true;
        },
        false,
        isUrgent: true);

    public Task StopSpreadAsync(VipSettings vip) => InvokeAsync(
        () =>
        {
            StopSpread(vip.Name);
            StopKeeping(vip.Name);
            return true;
        },
        false);

    /// <summary>Undoes everything and ends the thread.</summary>
    public void Dispose()
    {
        if (_jobs.IsClosed)
            return;
        _jobs.Add(Reset);
        StopWorker();
        _guard?.Dispose();
    }

    /// <summary>Stops the thread without reverting anything, as if the process and its guard had both died.</summary>
    internal void StopWithoutCleanup()
    {
        StopWorker();
        _guard?.SetCleanupItems([]);
        _guard?.Dispose();
    }

    /// <summary>Simulates a killed process, and waits until the crash guard has reverted everything.</summary>
    internal void SimulateCrash()
    {
        StopWorker();
        _guard?.SimulateCrash();
    }

    private static ImmutableArray<IPAddress> AddressesOf(VipSettings vip) => [.. vip.RelayedAddresses().Select(prefix => prefix.Address)];

    private static void AbortConnections(VipSettings vip, Func<int, bool> hasPort)
    {
        foreach (var flow in vip.RelayedAddresses().SelectMany(prefix => TcpSockets.ListConnectionsTo(prefix.Address)))
        {
            // Another interface may have the same link-local address. Linux records the interface only for a link-local client.
            var isScoped = flow.Local.IsIPv6LinkLocal && flow.InterfaceIndex != 0;
            if (hasPort(flow.LocalPort) && (!isScoped || flow.InterfaceIndex == InterfaceInfo.Find(vip.Interface)?.Index))
                TcpSockets.Abort(flow);
        }
    }

    // The proxy can notify the clients only until the next plan removes the address. A slow worker delays this thread once.
    private void CloseQuicConnections(VipSettings vip)
    {
        if (Quic is not { MayExist: true })
            return;
        var timeout = _closingQuic.IsCompleted ? QuicCloseTimeout : TimeSpan.Zero;
        _closingQuic = Quic.CloseAsync(AddressesOf(vip));
        _ = Task.WaitAny([_closingQuic], timeout);
    }

    private void StopWorker()
    {
        _jobs.Close();
        if (_thread.Join(StopTimeout))
            _jobs.Dispose();
    }

    private void Run()
    {
        var checkedAt = Stopwatch.GetTimestamp();
        while (!_jobs.IsCompleted)
        {
            _ = _jobs.TryRunNext(_states.IsEmpty ? null : KernelStateMonitor.Interval);
            if (Stopwatch.GetElapsedTime(checkedAt) < KernelStateMonitor.Interval)
                continue;
            checkedAt = Stopwatch.GetTimestamp();
            _states.Check();
        }

        _loopback.Dispose();
        _nft.Dispose();
        _relay.Dispose();
    }

    /// <summary>Runs work on the worker thread. An error is logged and yields the failure result.</summary>
    private Task<T> InvokeAsync<T>(Func<T> work, T failureResult, bool isUrgent = false)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_jobs.IsClosed)
            return Task.FromResult(failureResult);
        _jobs.Add(() =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e) when (e is LinuxException or IOException or UnauthorizedAccessException)
            {
                LogMoveFailed(_logger, e.Message);
                done.TrySetResult(failureResult);
            }
        }, isUrgent);
        return done.Task;
    }

    private bool Initialize(bool adoptsRelay)
    {
        foreach (var address in _loopback.ListOwnAddresses())
            _ = _loopback.Remove(address);
        var listed = _nft.TryRun("list tables netdev", out var output);
        foreach (var name in listed ? output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Where(IsOurs) : [])
        {
            var hasArpSettings = name.StartsWith(SavedArpSettings.TablePrefix, StringComparison.Ordinal);
            if (hasArpSettings && adoptsRelay)
                _suppression.Adopt(name);
            else if (hasArpSettings)
                SavedArpSettings.RestoreFrom(_nft, _arp, name);
            else if (name != RelayTables.Name)
                _ = _nft.DeleteTable("netdev", name);
        }

        if (_relay.Initialize(adoptsRelay) is { } error)
        {
            _relayError = _nft.AddVersions(error);
            LogUnsupported(_logger, _relayError);
        }

        return true;
    }

    private static bool IsOurs(string name) => name.StartsWith(Nft.TablePrefix, StringComparison.Ordinal);

    private Neighbour? KeepAddresses(VipSettings vip, TimeSpan lifetime)
    {
        if (_nft.FindObstacle() is { } obstacle)
        {
            _states.ReportFeature(KernelFeature.Spread(vip.Name), obstacle);
            return null;
        }

        if (InterfaceInfo.Find(vip.Interface) is not { } info)
            return null;
        if (_suppression.Require(vip, info.Index) is { } error)
        {
            LogKeepFailed(_logger, vip.Name, error);
            _states.ReportFeature(KernelFeature.Spread(vip.Name), error);
            return null;
        }

        // Tell the crash guard about the addresses before adding them. If the process dies in between, removing a missing address is
        // harmless.
        _kept[vip.Name] = vip;
        UpdateCrashGuard();
        foreach (var address in vip.MovableAddresses())
        {
            var errno = _loopback.Add(address.Address, lifetime);
            if (errno == 0)
                continue;
            LogKeepFailed(_logger, vip.Name, new LinuxException("RTM_NEWADDR on lo", errno).Message);
            StopKeeping(vip.Name);
            return null;
        }

        if (vip.MovableAddresses().Any(address => _loopback.IsForeign(address.Address)))
            UpdateCrashGuard();
        _states.Add(_loopback.State);
        // If the handover interface is missing, continue without it. The node still serves the packets that reach it directly.
        var link = vip.HandoverInterface is { } name ? InterfaceInfo.Find(name) ?? info : info;
        return AddressesOn(link);
    }

    private Neighbour AddressesOn(InterfaceInfo link)
    {
        var address = link.OwnV4.IsEmpty ? null : link.OwnV4[0].ToIPAddress();
        if (link.Name == _interface && _address.AddressFamily == AddressFamily.InterNetwork)
            address = _address;
        return new Neighbour(address, link.LinkLocal.IsNone ? null : link.LinkLocal.ToIPAddress()) { Mac = link.Mac };
    }

    private void StopKeeping(string name)
    {
        if (!_kept.Remove(name, out var vip))
            return;
        foreach (var address in vip.MovableAddresses())
        {
            var errno = _loopback.Remove(address.Address);
            if (errno != 0)
                LogRemoveFailed(_logger, name, address.Address, new LinuxException("RTM_DELADDR", errno).Message);
        }

        if (_kept.Count == 0)
            _states.Remove(_loopback.State.Description);
        RestoreUnusedArpSettings();
        UpdateCrashGuard();
    }

    private RelayResult Relay(RelayPlan plan)
    {
        if (_relayError is not null)
        {
            _states.ReportFeature(KernelFeature.Relay, plan.Links.Any(link => !link.Peers.IsEmpty) ? _relayError : null);
            return RelayResult.Unsupported;
        }

        var result = _relay.Apply(plan);
        RestoreUnusedArpSettings();
        UpdateCrashGuard();
        return result;
    }

    private string? Spread(VipSettings vip, SlotRouting routing)
    {
        if (InterfaceInfo.Find(vip.Interface) is not { } info)
            return $"there is no interface {vip.Interface}";
        if (_slots.Vips.Length == 0)
            _slots.WarmUp(vip);
        _slots.Register(vip, new SlotLink(info.Name, info.Index, info.Mac));
        UpdateCrashGuard();
        var error = _slots.SetRouting(vip, vip.MovableAddresses(), routing);
        _states.ReportFeature(KernelFeature.Spread(vip.Name), error is null ? null : _nft.AddVersions(error));
        return error;
    }

    private void StopSpread(string name)
    {
        _states.ReportFeature(KernelFeature.Spread(name), null);
        if (_slots.Remove(name) is { } error)
            LogUpdateFailed(_logger, name, error);
        UpdateCrashGuard();
    }

    private void Reset()
    {
        foreach (var vip in _kept.Keys.ToArray())
        {
            StopSpread(vip);
            StopKeeping(vip);
        }

        _ = Relay(RelayPlan.Empty);
    }

    private void RestoreUnusedArpSettings() => _suppression.Retain([.. _kept.Values, .. _relay.Held]);

    private void UpdateCrashGuard()
    {
        if (_guard is null && (_kept.Count > 0 || _slots.Vips.Length > 0 || _relay.IsActive))
        {
            // The crash guard keeps these descriptors open, so that the rules are removed last. A node must not reset the connections of
            // its peers, even while its process is crashing.
            var descriptors = CloseLastOnExit.QueueDescriptors([_nft.Descriptor, .. _relay.Descriptors]);
            _guard = CrashGuard.TryStart(out _, descriptors);
            _ = FileDescriptor.Close(descriptors);
        }

        _guard?.SetCleanupItems([
            .. _kept.Values.SelectMany(vip => vip.MovableAddresses()).Where(address => !_loopback.IsForeign(address.Address))
                .Select(address => CrashGuard.AddressItem(address with { Length = 128 }, "lo")),
            .. _relay.GuardItems,
            .. _slots.GuardItems,
            .. _suppression.GuardItems]);
    }

    [LoggerMessage(LogLevel.Warning, "Cannot preserve connections during a planned move: {Reason}")]
    private static partial void LogMoveFailed(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "Planned moves break the TCP connections of the moved address: {Reason}. Preserving them requires "
        + "nftables with the modules that docs/start/requirements.md lists.")]
    private static partial void LogUnsupported(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: its connections cannot be preserved during the move: {Reason}")]
    private static partial void LogKeepFailed(ILogger logger, string vip, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot remove {Address} from lo, so the address stays until its lifetime "
        + "expires: {Reason}")]
    private static partial void LogRemoveFailed(ILogger logger, string vip, IPAddress address, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot update the nftables rules: {Reason}")]
    private static partial void LogUpdateFailed(ILogger logger, string vip, string reason);
}
