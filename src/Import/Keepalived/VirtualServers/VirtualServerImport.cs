using System.Collections.Immutable;
using System.Net;

namespace HaActors.Import.Keepalived.VirtualServers;

/// <summary>
/// Writes a <c>virtual_server</c> as a frontend and a backend, either in mode tcp, where the proxy replaces IPVS, or in mode kernel
/// (<see cref="ForwardingImport"/>).
/// </summary>
internal sealed class VirtualServerImport(
    KeepalivedBlock server, ImmutableArray<KeepalivedBlock> all, KeepalivedGlobals global, ImportWarnings warnings)
{
    // Maps the IPVS schedulers (ipvsadm(8), --scheduler) to balance algorithms. It covers round robin and least connections (weighted or
    // not), source hashes, fo and ovf. fo uses only the server with the highest weight; ovf uses it until its connections reach its weight.
    // A destination hash always selects the same server for one address.
    private static readonly Dictionary<string, string> Balances = new()
    {
        ["rr"] = "roundrobin",
        ["wrr"] = "roundrobin",
        ["lc"] = "leastconn",
        ["wlc"] = "leastconn",
        ["sed"] = "leastconn",
        ["nq"] = "leastconn",
        ["lblc"] = "leastconn",
        ["lblcr"] = "leastconn",
        ["sh"] = "source",
        ["mh"] = "source",
        ["twos"] = "random",
        ["fo"] = "first",
        ["ovf"] = "first",
        ["dh"] = "first",
    };

    private const int MaxWeight = 256;

    // A connection limit that is never reached in practice. Neither HAProxy nor HaActors has another way to make one server take all
    // connections.
    private const string UnlimitedConnections = "1000000";

    private readonly string _method = ReadScheduler(server);
    private readonly ForwardingImport _forwarding =
        new(server, all, ReadScheduler(server), Balances.GetValueOrDefault(ReadScheduler(server), "leastconn"));
    private ImmutableArray<int> _ports = [];

    private bool UsesBalanceFirst => !_forwarding.IsKernel && Balances.GetValueOrDefault(_method) == "first";

    public void Write(HoconBlock ha)
    {
        var head = server.Head;
        var binds = VirtualAddresses.Read(server, all, warnings);
        if (binds.IsEmpty)
        {
            server.ConsumeAll();
            return;
        }

        if (server.FindLast("real_server") is null)
        {
            warnings.AddNeedsAction(server.ConsumeAll(), "not imported: keepalived also ignores a virtual server without a real_server.");
            return;
        }

        _ports = [.. binds.Select(bind => IPEndPoint.Parse(bind).Port)];
        var name = head[1] == "group"
            ? $"vs-{new ImportNames().GetUniqueName(head[2])}"
            : $"vs-{string.Concat(head[1].Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'))}-{head[2]}";
        if (_forwarding.IsUdp)
            name += "-udp";
        var frontend = ha.GetOrAddBlock("frontends").GetOrAddBlock(name, head);
        frontend.SetList("bind", _forwarding.IsUdp ? binds.Select(bind => $"udp {bind}") : binds);
        frontend.Set("mode", _forwarding.IsKernel ? "kernel" : "tcp");
        if (_forwarding.IsDirect)
            frontend.Set("direct-routing", "true");
        frontend.Set("backend", name);
        var backend = ha.GetOrAddBlock("backends").GetOrAddBlock(name, head);
        if (_forwarding.IsKernel)
            _forwarding.Write(backend, warnings);
        else
            WriteProxySettings(frontend, backend);
        _forwarding.ReportDifferences(warnings);
        if (_forwarding.Persistence is { } persistence)
        {
            backend.SetQuoted("stick", "on src");
            backend.GetOrAddBlock("stick-table").Set("expire", ImportDurations.Format(persistence));
        }

        WriteServers(backend);
    }

    private void WriteProxySettings(HoconBlock frontend, HoconBlock backend)
    {
        var idle = ImportDurations.Format(global.IdleTimeout);
        frontend.Set("timeout-client", idle);
        frontend.Set("timeout-server", idle);
        backend.Set("balance", Balances.GetValueOrDefault(_method, "leastconn"));
        _forwarding.WarnAboutProxying(warnings);
        if (!Balances.ContainsKey(_method))
            warnings.AddChanged(server.Head, $"lb_algo {_method}", "unknown scheduler. Imported as balance = leastconn.");
    }

    private static string ReadScheduler(KeepalivedBlock server) =>
        server.ReadValue("lb_algo") is { Length: > 0 } own ? own : server.ReadValue("lvs_sched") is { Length: > 0 } sched ? sched : "wlc";

    private void WriteServers(HoconBlock backend)
    {
        var servers = backend.GetOrAddBlock("servers");
        var real = new List<(HoconBlock Block, HoconBlock? Check)>();
        // balance first uses servers in file order; fo and ovf use them in order of weight.
        var ordered = server.Inner.Where(inner => inner.Keyword == "real_server").ToArray();
        var scale = (double)MaxWeight / ordered.Select(ReadWeight).Append(MaxWeight).Max();
        foreach (var inner in _method is "fo" or "ovf" ? [.. ordered.OrderByDescending(ReadWeight)] : ordered)
        {
            var one = servers.GetOrAddBlock($"s{Array.IndexOf(ordered, inner) + 1}", inner.Head);
            var port = WriteAddress(one, inner.Head);
            // Only the weighted schedulers use weights, but with every scheduler a server with weight 0 gets no new connections.
            var weight = ReadWeight(inner);
            if (weight == 0
                || (_method is not ("rr" or "lc" or "fo" or "ovf") && (inner.FindLast("weight") ?? server.FindLast("weight")) is not null))
            {
                one.Set("weight", $"{Math.Ceiling(weight * scale)}");
            }

            if (MaxConnectionsOf(inner) is { } max)
                one.Set("maxconn", max);
            var checker = new RealServerCheckImport(server, inner, global, warnings);
            checker.WriteStateSettings(one);
            real.Add((one, checker.Read(port)));
        }

        if (server.FindLast("sorry_server") is { } last)
        {
            var sorry = servers.GetOrAddBlock("sorry", last.Head);
            WriteAddress(sorry, last.Head);
            sorry.Set("backup", "true");
            if (UsesBalanceFirst)
                sorry.Set("maxconn", UnlimitedConnections);
        }

        ImportWeights.ApplyDefaults(real.Select(each => each.Block));
        WriteChecks(backend, real, !servers.Has("sorry"));
        new RealServerNotifyImport(server, ordered, global, warnings).Write(backend);
    }

    /// <summary>Returns the server's connection limit, or null if it has none.</summary>
    private string? MaxConnectionsOf(KeepalivedBlock real) =>
        _forwarding.IsKernel ? null
        : real.ReadValue("uthreshold") is { Length: > 0 } max && max != "0" ? max
        : !UsesBalanceFirst ? null
        : _method == "ovf" ? $"{Math.Max(ReadWeight(real), 1)}" : UnlimitedConnections;

    private int ReadWeight(KeepalivedBlock real) => real.ReadNumber("weight") ?? server.ReadNumber("weight") ?? 1;

    /// <summary>
    /// Writes one check for the backend if all servers have the same one, and otherwise one per server. keepalived does not check a sorry
    /// server or a real server without a checker.
    /// </summary>
    private static void WriteChecks(HoconBlock backend, List<(HoconBlock Block, HoconBlock? Check)> real, bool onlyReal)
    {
        if (onlyReal && real.Select(each => each.Check?.ToString()).Distinct().ToArray() is [not null])
            backend.Add("check", real[0].Check!);
        else
            real.ForEach(each => each.Block.Add("check", each.Check));
    }

    /// <summary>
    /// Writes a real server's address and port. With direct routing or tunnelling, the port is always that of the virtual server. With NAT,
    /// the virtual server's port is the default.
    /// </summary>
    /// <returns>The port.</returns>
    private string WriteAddress(HoconBlock block, Statement head)
    {
        var keepsPort = head.Consume(3)[2] is "" or "0" || (!_forwarding.IsNat && server.Head[1] != "group");
        var text = (keepsPort ? server.Head : head)[2];
        if (_forwarding.IsDirect && server.Head[1] == "group" && !_ports.Any(own => $"{own}" == text))
        {
            if (!keepsPort)
            {
                warnings.AddNeedsAction(
                    head, $"port {text}", $"this port is not in the virtual_server_group. "
                        + $"Imported as {_ports[0]}; verify the check's port.");
            }
            text = $"{_ports[0]}";
        }
        else if (!_forwarding.IsDirect && server.Head[1] == "group" && (keepsPort || !_forwarding.IsNat))
        {
            text = _ports.Any(own => $"{own}" == text) ? text : $"{_ports[0]}";
            if (_ports.Distinct().Count() > 1)
                warnings.AddBlocker(head, $"{head}", $"all ports of the group go to port {text}. Define a frontend for each port.");
        }

        block.SetQuoted(
            "address", IPAddress.TryParse(head[1], out var address) && ushort.TryParse(text, out var port)
                ? new IPEndPoint(address, port).ToString()
                : head[1]);
        return text;
    }
}
