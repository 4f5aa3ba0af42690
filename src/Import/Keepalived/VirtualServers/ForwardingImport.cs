using System.Collections.Immutable;
using System.Net;

namespace HaActors.Import.Keepalived.VirtualServers;

/// <summary>
/// Selects the mode for a <c>virtual_server</c>. <c>protocol UDP</c> always gets mode kernel, because the proxy does not support UDP.
/// <c>lb_kind NAT</c>, the default, and <c>lb_kind DR</c> get mode kernel if that mode supports all settings of the virtual server.
/// </summary>
internal sealed class ForwardingImport
{
    private readonly KeepalivedBlock _server;
    private readonly string _method;
    private readonly string _balance;
    private readonly Statement? _kind;
    private readonly string? _unsupportedSetting;
    private readonly bool _mayBeLocal;

    /// <param name="all">The top-level blocks of the file.</param>
    /// <param name="method">The virtual server's lb_algo.</param>
    /// <param name="balance">The equivalent balance algorithm of the proxy.</param>
    public ForwardingImport(KeepalivedBlock server, ImmutableArray<KeepalivedBlock> all, string method, string balance)
    {
        (_server, _method, _balance) = (server, method, balance);
        _kind = server.Consume("lb_kind") ?? server.Consume("lvs_method");

        // keepalived.conf(5): without a value, persistence lasts 6 minutes. keepalived ignores the value 0.
        Persistence = server.FindLast("persistence_timeout") is { Head.Words: [_] } && server.ReadValue("persistence_timeout") is ""
            ? TimeSpan.FromMinutes(6)
            : server.ReadDuration("persistence_timeout") is { Ticks: > 0 } timeout ? timeout : null;
        IsUdp = server.ReadValue("protocol").Equals("UDP", StringComparison.OrdinalIgnoreCase);
        // Mode kernel does not support least connections. With direct routing, use mode kernel anyway: replacing the algorithm by a hash
        // changes the behaviour less than switching to the proxy would.
        _unsupportedSetting = !IsKernelBalance && !(IsDirectRequested && balance == "leastconn") ? $"lb_algo {method}"
            : server.Inner.Any(HasLimit) ? "uthreshold"
            : IsDirectRequested && server.Inner.Any(inner => IsOnNode(inner, all)) ? "direct routing to a server on a node"
            : server.Inner.Any(IsLoopback) ? "a server with a loopback address"
            : null;

        // A single server with notify_down is the usual way to monitor a database on the node itself. Direct routing cannot reach such a
        // server, and the proxy would compete for its port. NAT works wherever the server runs.
        _mayBeLocal = IsDirectRequested && !server.Inner.Any(IsLoopback)
            && server.Inner.Where(inner => inner.Keyword == "real_server").ToArray() is [var only]
            && only.FindLast("notify_down") is not null;
        IsDirect = IsDirectRequested && _unsupportedSetting is null && !_mayBeLocal;
        IsKernel = IsUdp || _mayBeLocal || IsDirect || (IsNat && _unsupportedSetting is null);
    }

    public bool IsUdp { get; }

    public bool IsKernel { get; }

    /// <summary>True if the frontend gets <c>direct-routing</c>.</summary>
    public bool IsDirect { get; }

    /// <summary>How long a client stays with its server; null without persistence.</summary>
    public TimeSpan? Persistence { get; }

    /// <summary>keepalived also uses NAT for a method that it does not know, such as one in lower case.</summary>
    public bool IsNat => _kind?[1] is not ("DR" or "TUN");

    private bool IsDirectRequested => _kind?[1] == "DR";

    private Statement Scheduler => (_server.FindLast("lb_algo") ?? _server.FindLast("lvs_sched") ?? _server).Head;

    // True if mode kernel supports the balance algorithm.
    private bool IsKernelBalance => _balance is "roundrobin" or "random" or "source";

    /// <summary>Writes the backend's balance algorithm and source address setting for a frontend in mode kernel.</summary>
    public void Write(HoconBlock backend, ImportWarnings warnings)
    {
        if (IsDirect)
        {
            WriteDirect(backend, warnings);
            return;
        }

        backend.Set("balance", IsKernelBalance ? _balance : "roundrobin");
        if (!IsKernelBalance)
        {
            warnings.AddChanged(Scheduler, $"lb_algo {_method}",
                "mode kernel does not support this scheduler. Imported as balance = roundrobin.");
        }

        // With DR and TUN, servers respond directly to clients and need no route through the load balancer.
        if (IsNat)
        {
            backend.Set("source-client", "true");
        }
        else
        {
            warnings.AddChanged(_kind!, $"imported as NAT{(_mayBeLocal ? ", because the only server may run on this node" : "")}: "
                + "servers see the node's address. Set source-client if they route through the node.");
        }
        if (_server.Inner.FirstOrDefault(HasLimit) is { } limited)
            warnings.AddChanged(limited.Head, "uthreshold", "not imported: mode kernel has no connection limit.");
    }

    /// <summary>Reports how the selected mode and algorithm differ from IPVS.</summary>
    public void ReportDifferences(ImportWarnings warnings)
    {
        if (IsNat && _kind is not null && _kind[1] != "NAT")
            warnings.AddNeedsAction(_kind, "imported as NAT, which keepalived uses for an unknown method. Write NAT, DR or TUN.");
        if (_server.FindLast("protocol") is null)
        {
            warnings.AddDifference(_server.Head, "a virtual server without a protocol is imported as TCP. keepalived 2 defaults to UDP. "
                + "Add protocol TCP or protocol UDP.", WarningGrade.ChangesBehaviour);
        }

        if (!IsKernel)
        {
            warnings.AddDifference(_server.Head, "the proxy listens on the virtual server's port. A program on the node that uses this "
                + "port must bind the node's own address instead of all addresses, or the node does not start.");
        }

        if (_balance == "source")
            warnings.AddDifference(Scheduler, "the source hash differs from that of IPVS, so clients can change servers at the migration.");
        if (!IsDirect && (_method == "twos" || (!IsKernel && _method is "sed" or "nq" or "lblc" or "lblcr" or "dh")))
            warnings.AddChanged(Scheduler, $"lb_algo {_method}", $"this scheduler is approximated by balance = {_balance}.");
        if (!IsKernel && (_method == "ovf" || _server.Inner.Any(HasLimit)))
            warnings.AddDifference(_server.Head, "clients wait for timeout-queue if all servers are at their limit. IPVS rejects them.");
        if (_server.FindLast("sorry_server") is { } sorry && _server.FindLast("sorry_server_inhibit") is null)
            warnings.AddDifference(sorry.Head, "connections to a sorry server stay open when a real server returns.");
        if (Persistence is not null)
            ReportPersistence(_server.FindLast("persistence_timeout")!.Head, warnings);
    }

    public void WarnAboutProxying(ImportWarnings warnings) => warnings.AddChanged(_kind ?? _server.Head, $"lb_kind {_kind?[1] ?? "NAT"}",
        "connections go through the proxy"
        + (IsNat || IsDirectRequested ? $", because mode kernel does not support {_unsupportedSetting}. " : ". ")
        + (IsNat ? "" : "Servers must listen on their own addresses. ")
        + "Servers see the node's address unless you set source-client or send-proxy.");

    private void ReportPersistence(Statement line, ImportWarnings warnings)
    {
        const string Expiry = "the timeout runs from a client's last new connection, even while that connection is open. "
            + "Raise stick-table.expire if connections last long.";
        if (IsKernel)
            warnings.AddChanged(line, $"{Expiry} Nodes do not share the table, so clients can get another server when the VIP moves.");
        else
            warnings.AddDifference(line, $"with persistence, {Expiry}");
        if (!IsKernel && _server.FindLast("sorry_server") is { } sorry)
        {
            warnings.AddChanged(sorry.Head, "sorry_server", "clients also stick to the sorry server, even after a real server returns. "
                + "Set it to maint to move them back.");
        }
    }

    private void WriteDirect(HoconBlock backend, ImportWarnings warnings)
    {
        var balance = _balance == "source" || Persistence is not null ? "source" : "random";
        backend.Set("balance", balance);
        if (_balance != "source")
        {
            warnings.AddChanged(Scheduler, $"lb_algo {_method}",
                $"direct routing selects servers by a weighted hash, not by round robin or load. Imported as balance = {balance}.");
        }

        warnings.AddDifference(_kind!, "with direct routing, servers must not run on the nodes, and a node remembers the server of an idle "
            + "connection for 15 minutes, regardless of lvs_timeouts.");
    }

    /// <summary>True for a server with a loopback address, or with the source or peer address of a VRRP instance.</summary>
    private static bool IsOnNode(KeepalivedBlock server, ImmutableArray<KeepalivedBlock> all) =>
        server.Keyword is "real_server" or "sorry_server"
        && (IsLoopback(server)
            || all.Where(block => block.Keyword == "vrrp_instance").SelectMany(instance => instance.Inner).Any(line =>
                (line.Keyword is "unicast_src_ip" or "mcast_src_ip" && line.Head[1] == server.Head[1])
                || (line.Keyword == "unicast_peer" && line.Inner.Any(peer => peer.Keyword == server.Head[1]))));

    private static bool IsLoopback(KeepalivedBlock server) => server.Keyword is "real_server" or "sorry_server"
        && IPAddress.TryParse(server.Head[1], out var address) && IPAddress.IsLoopback(address);

    private static bool HasLimit(KeepalivedBlock inner) =>
        inner.Keyword == "real_server" && inner.ReadValue("uthreshold") is { Length: > 0 } and not "0";
}
