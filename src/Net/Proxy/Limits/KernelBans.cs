using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Link;

namespace HaActors.Net.Proxy;

/// <summary>
/// Has the kernel drop new connections of banned clients to the ports of frontends, by a table of nftables that is made for the first ban. It knows single
/// IPv4 addresses and IPv6 networks of /64, which is what limits ban; all others are turned away by the event loops. One thread of its own does it all.
/// </summary>
public sealed class KernelBans : IDisposable
{
    /// <summary>Of family inet.</summary>
    public const string Table = "haactors_bans";

    private const int Length4 = 32;
    private const int Length6 = 64;

    // Elements of one transaction.
    private const int MostAtOnce = 1000;

    private readonly Nft _nft = new();
    private readonly ClientGuard _guard;
    private readonly KernelStates _states;
    private readonly Action<string> _notice;
    private readonly ConcurrentQueue<(IPNetwork Network, long EndUnixMs)> _changes = new();
    private readonly ManualResetEventSlim _stop = new(false, spinCount: 0);
    private readonly ManualResetEventSlim _isNeeded = new(false, spinCount: 0);     // from the first ban on, and for the end
    private readonly Thread _thread;
    private string _ports = "";
    private bool _hasTable;
    private bool _isRefused;

    /// <param name="notice">Is told why the kernel does not take part; at most once.</param>
    public KernelBans(ClientGuard guard, SystemNews news, Action<string> notice)
    {
        (_guard, _notice, _states) = (guard, notice, new KernelStates(news));
        // Now, as it needs one of the lowest descriptors.
        if (!_nft.Owns)
            _ = _nft.TryRun($"delete table inet {Table}", out _);       // that a former run has left
        guard.Bans.Changed += Note;
        _thread = new Thread(Run) { Name = "ha-bans", IsBackground = true };
        _thread.Start();
    }

    public void Dispose()
    {
        _guard.Bans.Changed -= Note;
        _stop.Set();
        _isNeeded.Set();
        _thread.Join();
        if (_hasTable)
            _ = _nft.TryRun($"delete table inet {Table}", out _);
        _nft.Dispose();
        _stop.Dispose();
        _isNeeded.Dispose();
    }

    private void Note(IPNetwork network, long endUnixMs)
    {
        if (_isRefused || network.PrefixLength != (network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? Length4 : Length6))
            return;
        _changes.Enqueue((network, endUnixMs));
        _isNeeded.Set();
    }

    private void Run()
    {
        _isNeeded.Wait();
        while (!_stop.Wait(KernelStates.Interval) && !_isRefused)
        {
            if (Begin() && SetPorts() && TakeChanges())
                _states.Check();
        }

        _changes.Clear();
    }

    private bool Begin()
    {
        if (_hasTable)
            return true;
        if (Do(Frame(_nft.Flags)) is { } refusal)
            return Refuse(refusal);
        _hasTable = true;
        if (!_nft.Owns)
            _states.Keep(new KernelState($"table {Table} of nftables", () => _nft.Has("inet", Table), Restore));
        return true;
    }

    private bool SetPorts()
    {
        var ports = string.Join(", ", _guard.Ports.Union(_guard.ForwardedPorts).Order());
        if (ports == _ports)
            return true;
        if (Do($"flush set inet {Table} ports\n{(ports.Length == 0 ? "" : $"add element inet {Table} ports {{ {ports} }}\n")}") is { } refusal)
            return Refuse(refusal);
        _ports = ports;
        return true;
    }

    private bool TakeChanges()
    {
        while (!_changes.IsEmpty)
        {
            var changes = new List<(IPNetwork, long)>();
            while (changes.Count < MostAtOnce && _changes.TryDequeue(out var change))
                changes.Add(change);
            if (Do(Elements(changes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), _guard)) is { } refusal)
                return Refuse(refusal);
        }

        return true;
    }

    /// <summary>Another program has removed the table: all that is banned now comes back with the next looks.</summary>
    private string? Restore()
    {
        _ports = "";
        if (Do(Frame(_nft.Flags)) is { } refusal)
            return refusal;
        foreach (var (network, end) in _guard.Bans.All())
            Note(network, end);
        return SetPorts() && TakeChanges() ? null : "nftables refuses its elements";
    }

    private bool Refuse(string refusal)
    {
        _isRefused = true;
        _notice($"Banned clients are turned away without the kernel's help: {refusal}");
        return false;
    }

    private string? Do(string script) => _nft.TryRun(script, out var output) ? null : Nft.Line(output);

    /// <summary>The table without clients; connections that are there go on.</summary>
    internal static string Frame(string flags) => $$"""
        add table inet {{Table}}{{flags}}
        delete table inet {{Table}}
        add table inet {{Table}}{{flags}}
        add set inet {{Table}} ports { type inet_service; }
        add set inet {{Table}} clients4 { type ipv4_addr; flags timeout; }
        add set inet {{Table}} clients6 { type ipv6_addr; flags timeout; }
        add chain inet {{Table}} in { type filter hook prerouting priority -300; policy accept; }
        add rule inet {{Table}} in tcp flags & (syn | ack) == syn tcp dport @ports ip saddr @clients4 counter drop
        add rule inet {{Table}} in tcp flags & (syn | ack) == syn tcp dport @ports ip6 saddr & ffff:ffff:ffff:ffff:: @clients6 counter drop

        """;

    /// <summary>One transaction. Each client is added first, so that its removal cannot fail, and a new end replaces the old one.</summary>
    internal static string Elements(IEnumerable<(IPNetwork Network, long EndUnixMs)> changes, long nowUnixMs, ClientGuard guard)
    {
        var text = new StringBuilder();
        foreach (var (network, end) in changes)
        {
            var set = network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? "clients4" : "clients6";
            text.Append(CultureInfo.InvariantCulture, $"add element inet {Table} {set} {{ {network.BaseAddress} }}\ndelete element inet {Table} {set} {{ {network.BaseAddress} }}\n");
            if (end > nowUnixMs && !guard.IsAllowed(network.BaseAddress.GetAddressBytes()))
                text.Append(CultureInfo.InvariantCulture, $"add element inet {Table} {set} {{ {network.BaseAddress} timeout {Math.Max(1, (end - nowUnixMs) / 1000)}s }}\n");
        }

        return text.ToString();
    }
}
