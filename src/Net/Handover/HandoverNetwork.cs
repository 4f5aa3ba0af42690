using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Handover;

/// <summary>
/// <see cref="IHandoverNetwork"/> on Linux with nftables. One thread of its own does everything in order, in the network namespace
/// of the thread that made it; a crash guard undoes it when the process dies, and the next run what even that could not.
/// </summary>
public sealed class HandoverNetwork : IHandoverNetwork
{
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(3);

    private readonly JobQueue _jobs = new();
    private readonly Dictionary<string, VipSettings> _kept = [];
    private readonly Dictionary<string, SavedSettings> _settings = [];
    private readonly LoopbackAddresses _loopback = new();
    private readonly string _interface;
    private readonly IPAddress _address;
    private readonly Action<string> _notice;
    private readonly ArpSettings _arp;
    private readonly Nft _nft;
    private readonly KernelStates _states;
    private readonly RedirectTables _redirects;
    private readonly SlotTables _slots;
    private readonly ConnectionCounts _connections = new(TcpSockets.Count);
    private readonly Thread _thread;
    private CrashGuard? _guard;
    private bool _hasObstacle;

    /// <summary>Starts the thread, which first removes what a former run has left.</summary>
    /// <param name="interfaceName">The node's.</param>
    /// <param name="address">The node's own, on that interface.</param>
    /// <param name="notice">Takes one sentence for the operator; called on the thread.</param>
    /// <param name="arp">Shared with who else changes them in this process; null: nobody does.</param>
    /// <param name="news">Hears what other programs take away.</param>
    /// <param name="ownsTables">False: as if nftables had no owners of tables.</param>
    public HandoverNetwork(
        string interfaceName, IPAddress address, Action<string> notice, ArpSettings? arp = null, SystemNews? news = null, bool ownsTables = true)
    {
        _arp = arp ?? new ArpSettings();
        _nft = new Nft(ownsTables);
        _states = new KernelStates(news ?? new SystemNews());
        _redirects = new RedirectTables(_nft, _states);
        _slots = new SlotTables(_nft, _states);
        (_interface, _address, _notice) = (interfaceName, address, notice);
        _thread = new Thread(Run) { Name = "handover", IsBackground = true };
        _ = Do(Begin, false);
        _thread.Start();
    }

    public Task<Neighbour?> KeepAsync(VipSettings vip, TimeSpan lifetime) => Do(() => Keep(vip, lifetime), null);

    public Task ForgetAsync(VipSettings vip, bool abort) => Do(
        () =>
        {
            Forget(vip.Name, abort);
            return true;
        },
        false);

    public Task<int> CountAsync(VipSettings vip)
    {
        var asked = Stopwatch.GetTimestamp();
        return Do(() => _connections.To(Movable(vip), asked), 0);
    }

    public Task<bool> RedirectAsync(VipSettings vip, Neighbour to, TimeSpan lifetime, bool isOwner)
    {
        var asked = Stopwatch.GetTimestamp();
        return Do(() => Redirect(vip, to, lifetime, isOwner, asked), false);
    }

    public Task DirectAsync(VipSettings vip) => Do(
        () =>
        {
            Direct(vip.Name);
            return true;
        },
        false);

    public Task ResetAsync() => Do(
        () =>
        {
            Reset(vip => vip.Spread == VipSpread.None);
            return true;
        },
        false);

    public Task<string?> SpreadAsync(VipSettings vip, SlotRules rules) => Do(() => Spread(vip, rules), "the system refuses it");

    public void Relieve(ImmutableArray<IPAddress> node) => Do(
        () =>
        {
            _slots.Relieve(node);
            return true;
        },
        false,
        isUrgent: true);

    public Task GatherAsync(VipSettings vip) => Do(
        () =>
        {
            Gather(vip.Name);
            Forget(vip.Name, abort: false);
            return true;
        },
        false);

    /// <summary>Undoes everything and ends the thread.</summary>
    public void Dispose()
    {
        if (_jobs.IsClosed)
            return;
        _jobs.Add(() => Reset(_ => true));
        End();
        _guard?.Dispose();
    }

    /// <summary>Ends the thread and undoes nothing, as if the process had gone without its guard.</summary>
    internal void Abandon()
    {
        End();
        _guard?.Watch([]);
        _guard?.Dispose();
    }

    /// <summary>Ends as the process would that is killed, and waits until its guard has undone everything.</summary>
    internal void Crash()
    {
        End();
        _guard?.Abandon();
    }

    private void End()
    {
        _jobs.Close();
        if (_thread.Join(EndLimit))
            _jobs.Dispose();
    }

    private void Run()
    {
        while (!_jobs.IsOver)
        {
            if (!_jobs.TryDoNext(_states.IsEmpty ? null : KernelStates.Interval))
                _states.Check();
        }

        _loopback.Dispose();
        _nft.Dispose();
    }

    /// <summary>What fails on the thread is said and answered as failed.</summary>
    private Task<T> Do<T>(Func<T> work, T failed, bool isUrgent = false)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_jobs.IsClosed)
            return Task.FromResult(failed);
        _jobs.Add(() =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e) when (e is LinuxException or IOException or UnauthorizedAccessException)
            {
                _notice($"A planned move does not keep its connections: {e.Message}");
                done.TrySetResult(failed);
            }
        }, isUrgent);
        return done.Task;
    }

    private bool Begin()
    {
        foreach (var address in _loopback.Ours())
            _ = _loopback.Remove(address);
        var listed = _nft.TryRun("list tables netdev", out var output);
        foreach (var name in listed ? output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Where(IsOurs) : [])
        {
            if (name.StartsWith(SavedSettings.TablePrefix, StringComparison.Ordinal))
                SavedSettings.RestoreFrom(_nft, _arp, name);
            else
                _nft.TryRun($"delete table netdev {name}", out _);
        }

        // Whether the kernel has all that is needed, asked by a table that does not stay.
        var probe = $"{RedirectScript.Prefix}probe";
        var script = RedirectScript.Install(
            probe, _nft.Flags, "lo", [new IpPrefix(IPAddress.Loopback, 32)], new Neighbour(IPAddress.Loopback, null), TimeSpan.FromSeconds(1), isOwner: false, []);
        if (!_nft.TryRun($"{script}delete table netdev {probe}", out output))
        {
            _hasObstacle = true;
            _notice($"Planned moves break the TCP connections of the moved address: {Nft.Line(output)}. They need nftables with fwd at ingress.");
        }

        return true;
    }

    private static bool IsOurs(string name) => name.StartsWith(RedirectScript.Prefix, StringComparison.Ordinal);

    private Neighbour? Keep(VipSettings vip, TimeSpan lifetime)
    {
        if (_hasObstacle || InterfaceInfo.Find(vip.Interface) is not { } info)
            return null;
        if (!_settings.ContainsKey(vip.Interface) && vip.Addresses.Any(IsV4))
        {
            var settings = new SavedSettings(_nft, _arp, info.Index, vip.Interface);
            var refusal = settings.Change();
            _settings.Add(vip.Interface, settings);
            if (refusal is not null)
            {
                _notice($"VIP {vip.Name}: its connections cannot be kept: {Nft.Line(refusal)}");
                RestoreUnused();
                return null;
            }

            foreach (var state in settings.States)
                _states.Keep(state);
        }

        // The guard first: it does no harm to remove what is not there.
        _kept[vip.Name] = vip;
        Guard();
        foreach (var address in Movable(vip))
        {
            var errno = _loopback.Add(address.Address, lifetime);
            if (errno == 0)
                continue;
            _notice($"VIP {vip.Name}: its connections cannot be kept: {new LinuxException("RTM_NEWADDR on lo", errno).Message}");
            Forget(vip.Name, abort: false);
            return null;
        }

        if (Movable(vip).Any(address => _loopback.IsForeign(address.Address)))
            Guard();
        _states.Keep(_loopback.State);
        return new Neighbour(OwnAddress(vip, info), info.LinkLocal.IsNone ? null : info.LinkLocal.ToIPAddress()) { Mac = info.Mac };
    }

    private IPAddress? OwnAddress(VipSettings vip, InterfaceInfo info) =>
        vip.Interface == _interface ? _address
        : info.OwnV4.IsEmpty ? null : info.OwnV4[0].ToIPAddress();

    private void Forget(string name, bool abort)
    {
        if (!_kept.Remove(name, out var vip))
            return;
        foreach (var address in Movable(vip))
        {
            foreach (var flow in abort ? TcpSockets.To(address.Address) : [])
                TcpSockets.End(flow);
            var errno = _loopback.Remove(address.Address);
            if (errno != 0)
                _notice($"VIP {name}: {address.Address} stays on lo until its lifetime ends: {new LinuxException("RTM_DELADDR", errno).Message}");
        }

        if (_kept.Count == 0)
            _states.Forget(_loopback.State.What);
        RestoreUnused();
        Guard();
    }

    private bool Redirect(VipSettings vip, Neighbour to, TimeSpan lifetime, bool isOwner, long asked)
    {
        if (_hasObstacle || InterfaceInfo.Find(vip.Interface) is not { } info)
            return false;
        _redirects.Name(vip, info.Index);
        Guard();
        if (_redirects.Set(vip, Movable(vip), to, lifetime, isOwner, hasFlows: _connections.To(Movable(vip), asked) > 0) is not { } refusal)
            return true;
        _notice($"VIP {vip.Name}: packets cannot be sent on to the former owner: {refusal}");
        Direct(vip.Name);
        return false;
    }

    private void Direct(string name)
    {
        if (_redirects.Remove(name) is { } refusal)
            _notice($"VIP {name}: {refusal}");
        Guard();
    }

    private string? Spread(VipSettings vip, SlotRules rules)
    {
        if (InterfaceInfo.Find(vip.Interface) is not { } info)
            return $"there is no interface {vip.Interface}";
        if (_slots.Vips.Length == 0)
            _slots.Rehearse(vip);
        _slots.Name(vip, info.Index);
        Guard();
        return _slots.Set(vip, Movable(vip), rules);
    }

    private void Gather(string name)
    {
        if (_slots.Remove(name) is { } refusal)
            _notice($"VIP {name}: {refusal}");
        Guard();
    }

    private void Reset(Func<VipSettings, bool> condition)
    {
        foreach (var name in _redirects.Vips)
            Direct(name);
        foreach (var vip in _kept.Values.Where(condition).ToArray())
        {
            Gather(vip.Name);
            Forget(vip.Name, abort: false);
        }
    }

    private void RestoreUnused()
    {
        foreach (var name in _settings.Keys.Where(name => _kept.Values.All(vip => vip.Interface != name || !vip.Addresses.Any(IsV4))).ToArray())
        {
            foreach (var state in _settings[name].States)
                _states.Forget(state.What);
            _settings[name].Restore();
            _settings.Remove(name);
        }
    }

    private void Guard()
    {
        // Whoever sends packets on must not take them for its own, not even while it dies: its rules go last.
        _guard ??= CrashGuard.TryStart(out _, _nft.Descriptor);
        _guard?.Watch([
            .. _kept.Values.SelectMany(vip => Movable(vip)).Where(address => !_loopback.IsForeign(address.Address))
                .Select(address => CrashGuard.AddressItem(address with { Length = 128 }, "lo")),
            .. _redirects.GuardItems,
            .. _slots.GuardItems,
            .. _settings.Values.SelectMany(settings => settings.GuardItems)]);
    }

    /// <summary>
    /// Connections to a link-local address belong to its interface: no other can receive for them. An owner keeps its own addresses, and
    /// their connections, anyway.
    /// </summary>
    private static ImmutableArray<IpPrefix> Movable(VipSettings vip) =>
        vip.AddressOwner ? [] : [.. vip.Addresses.Where(address => !address.Address.IsIPv6LinkLocal)];

    private static bool IsV4(IpPrefix address) => address.Address.AddressFamily == AddressFamily.InterNetwork;
}
