using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Steering;

/// <summary>
/// Implements <see cref="IHandoverNetwork"/> on Linux with nftables. A dedicated thread does all work in order, in the network namespace of
/// the creating thread. If the process dies, a crash guard reverts the changes, and the next run removes whatever remains.
/// </summary>
public sealed partial class HandoverNetwork : IHandoverNetwork
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private readonly JobQueue _jobs = new();
    private readonly Dictionary<string, VipSettings> _kept = [];
    private readonly Dictionary<string, SavedArpSettings> _settings = [];
    private readonly LoopbackAddresses _loopback = new();
    private readonly string _interface;
    private readonly IPAddress _address;
    private readonly ILogger _logger;
    private readonly ArpSettings _arp;
    private readonly Nft _nft;
    private readonly KernelStateMonitor _states;
    private readonly RedirectTables _redirects;
    private readonly SlotTables _slots;
    private readonly ConnectionCounts _connections = new(TcpSockets.CountByLocalAddress);
    private readonly Thread _thread;
    private CrashGuard? _guard;
    private bool _isUnsupported;

    /// <summary>Starts the worker thread, which first removes leftovers of a previous run.</summary>
    /// <param name="interfaceName">The node's interface.</param>
    /// <param name="address">The node's own address on that interface.</param>
    /// <param name="arp">Shared with other users of the ARP settings in this process; null if there are none.</param>
    /// <param name="driftEvents">Receives reports of kernel state that other programs removed.</param>
    /// <param name="ownsTables">False to act as if nftables did not support table ownership.</param>
    public HandoverNetwork(
        string interfaceName,
        IPAddress address,
        ILogger logger,
        ArpSettings? arp = null,
        KernelDriftEvents? driftEvents = null,
        bool ownsTables = true)
    {
        _arp = arp ?? new ArpSettings();
        _nft = new Nft(ownsTables);
        _states = new KernelStateMonitor(driftEvents ?? new KernelDriftEvents());
        _redirects = new RedirectTables(_nft, _states);
        _slots = new SlotTables(_nft, _states);
        (_interface, _address, _logger) = (interfaceName, address, logger);
        _thread = new Thread(Run) { Name = "handover", IsBackground = true };
        _ = InvokeAsync(Initialize, false);
        _thread.Start();
    }

    public Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime) => InvokeAsync(() => KeepAddresses(vip, lifetime), null);

    public Task StopKeepingAsync(VipSettings vip, bool abort) => InvokeAsync(
        () =>
        {
            StopKeeping(vip.Name, abort);
            return true;
        },
        false);

    public Task<int> CountConnectionsAsync(VipSettings vip)
    {
        var requestedAt = Stopwatch.GetTimestamp();
        return InvokeAsync(() => _connections.CountFor(MovableAddresses(vip), requestedAt), 0);
    }

    public Task<bool> RedirectAsync(VipSettings vip, Neighbour to, TimeSpan lifetime, bool isOwner)
    {
        var requestedAt = Stopwatch.GetTimestamp();
        return InvokeAsync(() => Redirect(vip, to, lifetime, isOwner, requestedAt), false);
    }

    public Task StopRedirectAsync(VipSettings vip) => InvokeAsync(
        () =>
        {
            StopRedirect(vip.Name);
            return true;
        },
        false);

    public Task ResetAsync() => InvokeAsync(
        () =>
        {
            Reset(vip => vip.Spread == VipSpread.None);
            return true;
        },
        false);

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
            StopKeeping(vip.Name, abort: false);
            return true;
        },
        false);

    /// <summary>Undoes everything and ends the thread.</summary>
    public void Dispose()
    {
        if (_jobs.IsClosed)
            return;
        _jobs.Add(() => Reset(_ => true));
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

    private void StopWorker()
    {
        _jobs.Close();
        if (_thread.Join(StopTimeout))
            _jobs.Dispose();
    }

    private void Run()
    {
        while (!_jobs.IsCompleted)
        {
            if (!_jobs.TryRunNext(_states.IsEmpty ? null : KernelStateMonitor.Interval))
                _states.Check();
        }

        _loopback.Dispose();
        _nft.Dispose();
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

    private bool Initialize()
    {
        foreach (var address in _loopback.ListOwnAddresses())
            _ = _loopback.Remove(address);
        var listed = _nft.TryRun("list tables netdev", out var output);
        foreach (var name in listed ? output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Where(IsOurs) : [])
        {
            if (name.StartsWith(SavedArpSettings.TablePrefix, StringComparison.Ordinal))
                SavedArpSettings.RestoreFrom(_nft, _arp, name);
            else
                _ = _nft.DeleteTable("netdev", name);
        }

        // Check kernel support by creating and deleting a table.
        var probe = $"{RedirectScript.Prefix}probe";
        var script = RedirectScript.Build(
            probe,
            _nft.Flags,
            "lo",
            [new IpPrefix(IPAddress.Loopback, 32)],
            new Neighbour(IPAddress.Loopback, null),
            TimeSpan.FromSeconds(1),
            isOwner: false,
            []);
        if (!_nft.TryRun($"{script}delete table netdev {probe}", out output))
        {
            _isUnsupported = true;
            LogUnsupported(_logger, Nft.FirstLine(output));
        }

        return true;
    }

    private static bool IsOurs(string name) => name.StartsWith(RedirectScript.Prefix, StringComparison.Ordinal);

    private Neighbour? KeepAddresses(VipSettings vip, TimeSpan lifetime)
    {
        if (_isUnsupported || InterfaceInfo.Find(vip.Interface) is not { } info)
            return null;
        if (!_settings.ContainsKey(vip.Interface) && vip.Addresses.Any(IsV4))
        {
            var settings = new SavedArpSettings(_nft, _arp, info.Index, vip.Interface);
            var error = settings.Apply();
            _settings.Add(vip.Interface, settings);
            if (error is not null)
            {
                LogKeepFailed(_logger, vip.Name, Nft.FirstLine(error));
                RestoreUnusedArpSettings();
                return null;
            }

            foreach (var state in settings.States)
                _states.Add(state);
        }

        // Tell the crash guard about the addresses before adding them. If the process dies in between, removing a missing address is
        // harmless.
        _kept[vip.Name] = vip;
        UpdateCrashGuard();
        foreach (var address in MovableAddresses(vip))
        {
            var errno = _loopback.Add(address.Address, lifetime);
            if (errno == 0)
                continue;
            LogKeepFailed(_logger, vip.Name, new LinuxException("RTM_NEWADDR on lo", errno).Message);
            StopKeeping(vip.Name, abort: false);
            return null;
        }

        if (MovableAddresses(vip).Any(address => _loopback.IsForeign(address.Address)))
            UpdateCrashGuard();
        _states.Add(_loopback.State);
        // If the handover interface is missing, continue without it. The node still serves the packets that reach it directly.
        var link = vip.HandoverInterface is { } name ? InterfaceInfo.Find(name) ?? info : info;
        return new Neighbour(OwnAddress(link), link.LinkLocal.IsNone ? null : link.LinkLocal.ToIPAddress()) { Mac = link.Mac };
    }

    private IPAddress? OwnAddress(InterfaceInfo info) =>
        info.Name == _interface && _address.AddressFamily == AddressFamily.InterNetwork ? _address
        : info.OwnV4.IsEmpty ? null : info.OwnV4[0].ToIPAddress();

    private void StopKeeping(string name, bool abort)
    {
        if (!_kept.Remove(name, out var vip))
            return;
        foreach (var address in MovableAddresses(vip))
        {
            foreach (var flow in abort ? TcpSockets.ListConnectionsTo(address.Address) : [])
                TcpSockets.Abort(flow);
            var errno = _loopback.Remove(address.Address);
            if (errno != 0)
                LogRemoveFailed(_logger, name, address.Address, new LinuxException("RTM_DELADDR", errno).Message);
        }

        if (_kept.Count == 0)
            _states.Remove(_loopback.State.Description);
        RestoreUnusedArpSettings();
        UpdateCrashGuard();
    }

    private bool Redirect(VipSettings vip, Neighbour to, TimeSpan lifetime, bool isOwner, long requestedAt)
    {
        if (_isUnsupported || InterfaceInfo.Find(vip.Interface) is not { } info)
            return false;
        // A hosting provider's network does not deliver forwarded packets, so do not redirect without a handover interface. A reset is
        // better for the client than a connection that hangs.
        if (vip is { Provider: not null, HandoverInterface: null })
            return false;
        _redirects.Register(vip, info.Index);
        UpdateCrashGuard();
        if (_redirects.SetRedirect(
            vip, MovableAddresses(vip), to, lifetime, isOwner, hasFlows: _connections.CountFor(MovableAddresses(vip), requestedAt) > 0)
                is not { } error)
        {
            return true;
        }

        LogRedirectFailed(_logger, vip.Name, error);
        StopRedirect(vip.Name);
        return false;
    }

    private void StopRedirect(string name)
    {
        if (_redirects.Remove(name) is { } error)
            LogUpdateFailed(_logger, name, error);
        UpdateCrashGuard();
    }

    private string? Spread(VipSettings vip, SlotRouting routing)
    {
        if (InterfaceInfo.Find(vip.Interface) is not { } info)
            return $"there is no interface {vip.Interface}";
        if (_slots.Vips.Length == 0)
            _slots.WarmUp(vip);
        _slots.Register(vip, info.Index);
        UpdateCrashGuard();
        return _slots.SetRouting(vip, MovableAddresses(vip), routing);
    }

    private void StopSpread(string name)
    {
        if (_slots.Remove(name) is { } error)
            LogUpdateFailed(_logger, name, error);
        UpdateCrashGuard();
    }

    private void Reset(Func<VipSettings, bool> condition)
    {
        foreach (var name in _redirects.Vips)
            StopRedirect(name);
        foreach (var vip in _kept.Values.Where(condition).ToArray())
        {
            StopSpread(vip.Name);
            StopKeeping(vip.Name, abort: false);
        }
    }

    private void RestoreUnusedArpSettings()
    {
        foreach (var name in _settings.Keys.Where(name => _kept.Values.All(vip => vip.Interface != name || !vip.Addresses.Any(IsV4)))
            .ToArray())
        {
            foreach (var state in _settings[name].States)
                _states.Remove(state.Description);
            _settings[name].Restore();
            _settings.Remove(name);
        }
    }

    private void UpdateCrashGuard()
    {
        // The crash guard keeps the nftables descriptor open, so that the rules are removed last. A node that redirects packets to another
        // node must never deliver them locally, even while its process is crashing.
        _guard ??= CrashGuard.TryStart(out _, _nft.Descriptor);
        _guard?.SetCleanupItems([
            .. _kept.Values.SelectMany(vip => MovableAddresses(vip)).Where(address => !_loopback.IsForeign(address.Address))
                .Select(address => CrashGuard.AddressItem(address with { Length = 128 }, "lo")),
            .. _redirects.GuardItems,
            .. _slots.GuardItems,
            .. _settings.Values.SelectMany(settings => settings.GuardItems)]);
    }

    /// <summary>
    /// The addresses whose connections can survive a planned move. Link-local addresses are excluded, because packets for them cannot be
    /// received through another interface. An address owner needs no handover, because it keeps its addresses and their connections anyway.
    /// </summary>
    private static ImmutableArray<IpPrefix> MovableAddresses(VipSettings vip) =>
        vip.AddressOwner ? [] : [.. vip.Addresses.Where(address => !address.Address.IsIPv6LinkLocal)];

    private static bool IsV4(IpPrefix address) => address.Address.AddressFamily == AddressFamily.InterNetwork;

    [LoggerMessage(LogLevel.Warning, "Cannot preserve connections during a planned move: {Reason}")]
    private static partial void LogMoveFailed(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "Planned moves break the TCP connections of the moved address: {Reason}. Preserving them requires "
        + "nftables with the fwd statement on the ingress hook.")]
    private static partial void LogUnsupported(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: its connections cannot be preserved during the move: {Reason}")]
    private static partial void LogKeepFailed(ILogger logger, string vip, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot remove {Address} from lo, so the address stays until its lifetime "
        + "expires: {Reason}")]
    private static partial void LogRemoveFailed(ILogger logger, string vip, IPAddress address, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot forward packets to the previous owner: {Reason}")]
    private static partial void LogRedirectFailed(ILogger logger, string vip, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot update the nftables rules: {Reason}")]
    private static partial void LogUpdateFailed(ILogger logger, string vip, string reason);
}
