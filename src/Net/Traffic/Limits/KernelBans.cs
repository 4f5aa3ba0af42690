using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Traffic.Limits;

/// <summary>
/// Makes the kernel drop new connections from banned clients to frontend ports, using an nftables table that is created at the first ban.
/// It handles single IPv4 addresses and IPv6 /64 networks, which are the two forms in which client limits ban a client. The event loops
/// reject all other banned clients. Runs on its own thread.
/// </summary>
public sealed partial class KernelBans : IDisposable
{
    /// <summary>The table's name, in the inet family.</summary>
    public const string Table = "haactors_bans";

    private const int Length4 = 32;
    private const int Length6 = 64;

    // A year, the longest ban. While the clock is decades behind, nftables would reject the remaining time of a stored ban.
    private const long MaxTimeoutSeconds = 365 * 24 * 3600;

    // The maximum number of elements per transaction.
    private const int MaxBatchSize = 1000;

    private readonly Nft _nft;
    private readonly ClientGuard _guard;
    private readonly KernelStateMonitor _states;
    private readonly ILogger _logger;
    private readonly ConcurrentQueue<(IPNetwork Network, long EndUnixMs)> _changes = new();
    private readonly ManualResetEventSlim _stop = new(false, spinCount: 0);
    private readonly ManualResetEventSlim _isNeeded = new(false, spinCount: 0);     // set by the first ban, and on disposal
    private readonly Thread _thread;
    private string _rules = "";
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

    private void OnBanChanged(IPNetwork network, long endUnixMs)
    {
        if (_isDisabled || network.PrefixLength != (network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? Length4 : Length6))
            return;
        _changes.Enqueue((network, endUnixMs));
        _isNeeded.Set();
    }

    private void Run()
    {
        _isNeeded.Wait();
        while (!_stop.Wait(KernelStateMonitor.Interval) && !_isDisabled)
        {
            if (TryEnsureTable() && TryUpdatePorts() && TryApplyChanges())
                _states.Check();
        }

        _changes.Clear();
    }

    private bool TryEnsureTable()
    {
        if (_hasTable)
            return true;
        if (_nft.Run(BuildTableScript(_nft.Flags)) is { } error)
            return Disable(error);
        _hasTable = true;
        if (!_nft.OwnsTables)
            _states.Add(new KernelState($"nftables table {Table}", () => _nft.HasTable("inet", Table), RestoreTable));
        return true;
    }

    private bool TryUpdatePorts()
    {
        var rules = BuildRulesScript(_guard.Ports.Union(_guard.ForwardedPorts), _guard.QuicPorts);
        if (rules == _rules)
            return true;
        if (_nft.Run(rules) is { } error)
            return Disable(error);
        _rules = rules;
        return true;
    }

    private bool TryApplyChanges()
    {
        while (!_changes.IsEmpty)
        {
            var changes = new List<(IPNetwork, long)>();
            while (changes.Count < MaxBatchSize && _changes.TryDequeue(out var change))
                changes.Add(change);
            if (_nft.Run(BuildElementsScript(changes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), _guard)) is { } error)
                return Disable(error);
        }

        return true;
    }

    /// <summary>Recreates the table after another program has removed it, and adds all current bans again.</summary>
    private string? RestoreTable()
    {
        _rules = "";
        if (_nft.Run(BuildTableScript(_nft.Flags)) is { } error)
            return error;
        foreach (var (network, end) in _guard.Bans.All())
            OnBanChanged(network, end);
        return TryUpdatePorts() && TryApplyChanges() ? null : "nftables rejected the set elements";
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

    /// <summary>The script that creates the table without any bans or rules.</summary>
    internal static string BuildTableScript(string flags) => $$"""
        add table inet {{Table}}{{flags}}
        delete table inet {{Table}}
        add table inet {{Table}}{{flags}}
        add set inet {{Table}} ports { type inet_service; }
        add set inet {{Table}} clients4 { type ipv4_addr; flags timeout; }
        add set inet {{Table}} clients6 { type ipv6_addr; flags timeout; }
        add chain inet {{Table}} in { type filter hook prerouting priority -300; policy accept; }

        """;

    /// <summary>The script that replaces the rules. They drop only what begins a connection: a SYN, or QUIC's Initial packet.</summary>
    internal static string BuildRulesScript(IEnumerable<int> tcpPorts, IEnumerable<int> quicPorts)
    {
        List<string> lines = [$"flush chain inet {Table} in", $"flush set inet {Table} ports"];
        List<string> openings = ["tcp flags & (syn | ack) == syn tcp dport @ports"];
        if (string.Join(", ", tcpPorts.Order()) is { Length: > 0 } tcp)
            lines.Add($"add element inet {Table} ports {{ {tcp} }}");
        if (string.Join(", ", quicPorts.Distinct().Order()) is { Length: > 0 } udp)
            openings.Add($"udp dport {{ {udp} }} @th,64,8 & 0xb0 == 0x80");
        foreach (var opening in openings)
        {
            lines.Add($"add rule inet {Table} in {opening} ip saddr @clients4 counter drop");
            lines.Add($"add rule inet {Table} in {opening} ip6 saddr & ffff:ffff:ffff:ffff:: @clients6 counter drop");
        }

        return $"{string.Join('\n', lines)}\n";
    }

    /// <summary>
    /// Builds the nftables script for one transaction. The script adds each client, deletes it, and adds it again with its new timeout. The
    /// first add ensures that the delete cannot fail.
    /// </summary>
    internal static string BuildElementsScript(IEnumerable<(IPNetwork Network, long EndUnixMs)> changes, long nowUnixMs, ClientGuard guard)
    {
        var text = new StringBuilder();
        foreach (var (network, end) in changes)
        {
            var set = network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? "clients4" : "clients6";
            text.Append(
                CultureInfo.InvariantCulture,
                $"add element inet {Table} {set} {{ {network.BaseAddress} }}\n"
                + $"delete element inet {Table} {set} {{ {network.BaseAddress} }}\n");
            if (end > nowUnixMs && !guard.IsAllowed(network.BaseAddress.GetAddressBytes()))
            {
                var seconds = Math.Clamp((end - nowUnixMs) / 1000, 1, MaxTimeoutSeconds);
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"add element inet {Table} {set} {{ {network.BaseAddress} timeout {seconds}s }}\n");
            }
        }

        return text.ToString();
    }

    [LoggerMessage(LogLevel.Information, "Cannot enforce bans in the kernel, so the proxy rejects banned clients itself: {Reason}")]
    private static partial void LogUnavailable(ILogger logger, string reason);
}
