namespace HaActors.Host.Import.Keepalived;

/// <summary>
/// Decides whether a <c>virtual_server</c> becomes a frontend in mode kernel. It does with <c>protocol UDP</c>, which the proxy does not
/// support, and with an explicit <c>lb_kind NAT</c> if mode kernel supports all its settings.
/// </summary>
internal sealed class ForwardingImport
{
    private readonly KeepalivedBlock _server;
    private readonly string _method;
    private readonly string _balance;
    private readonly Statement? _kind;
    private readonly string? _unsupportedSetting;

    /// <param name="method">The virtual server's lb_algo.</param>
    /// <param name="balance">The equivalent balance algorithm of the proxy.</param>
    public ForwardingImport(KeepalivedBlock server, string method, string balance)
    {
        (_server, _method, _balance) = (server, method, balance);
        _kind = (server.Last("lb_kind") ?? server.Last("lvs_method"))?.Head;
        IsUdp = server.Value("protocol") == "UDP";
        _unsupportedSetting = !IsKernelBalance ? $"lb_algo {method}"
            : server.Last("persistence_timeout") is { } persistence ? $"{persistence.Head}"
            : server.Inner.Any(HasLimit) ? "uthreshold"
            : null;
        IsKernel = IsUdp || (_kind?[1] == "NAT" && _unsupportedSetting is null);
    }

    public bool IsUdp { get; }

    public bool IsKernel { get; }

    // The algorithms that the configuration accepts for mode kernel.
    private bool IsKernelBalance => _balance is "roundrobin" or "random" or "source";

    /// <summary>Writes the backend's balance algorithm and source address setting for a frontend in mode kernel.</summary>
    public void Write(HoconBlock backend, ImportWarnings warnings)
    {
        var persistence = _server.Last("persistence_timeout");
        var balance = persistence is not null ? "source" : IsKernelBalance ? _balance : "roundrobin";
        backend.Set("balance", balance);
        if (persistence is not null)
            warnings.Add(persistence.Head, $"{persistence.Head}: balance = source was taken, by which a client keeps its server always");
        else if (!IsKernelBalance)
            warnings.Add((_server.Last("lb_algo") ?? _server.Last("lvs_sched"))?.Head ?? _server.Head, $"lb_algo {_method}: Linux does not know here how busy servers are; balance = roundrobin was taken");
        // With DR and TUN, servers respond directly to clients and need no route through the load balancer.
        if (_kind is null || _kind[1] == "NAT")
            backend.Set("source-client", "true");
        else
            warnings.Add(_kind, $"{_kind}: servers answer through this node and see its address; source-client = true shows them the client's, and needs a route back");
        if (_server.Inner.FirstOrDefault(HasLimit) is { } limited)
            warnings.Add(limited.Head, $"{limited.Head}: uthreshold is nothing that mode kernel has");
    }

    /// <summary>Returns the warning for lb_kind when the connections are proxied.</summary>
    public string WarningFor(Statement kind) => _kind?[1] == "NAT"
        ? $"{kind}: connections go through the proxy, as mode kernel does not have {_unsupportedSetting}; servers see this node's address unless source-client or send-proxy is set"
        : $"{kind}: connections go through the proxy; servers see this node's address unless source-client or send-proxy is set";

    private static bool HasLimit(KeepalivedBlock inner) => inner.Keyword == "real_server" && inner.Value("uthreshold") is { Length: > 0 } and not "0";
}
