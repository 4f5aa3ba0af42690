using System.Collections.Immutable;
using System.Globalization;
using System.Net;

namespace HaActors.Host.Import.Keepalived;

/// <summary>
/// Writes a <c>virtual_server</c> as a frontend and a backend, either in mode tcp, where the proxy replaces IPVS, or in mode kernel
/// (<see cref="ForwardingImport"/>).
/// </summary>
internal sealed class VirtualServerImport(KeepalivedBlock server, ImmutableArray<KeepalivedBlock> all, KeepalivedGlobals global, MailImport mail, ImportWarnings warnings)
{
    // ipvsadm(8), --scheduler: round robin and least connections (weighted or not), source hashes, and the server with the highest weight,
    // either alone (fo) or until its connections reach its weight (ovf). A destination hash always selects the same server for one address.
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

    // Effectively unlimited. Neither HAProxy nor HaActors has another way to specify a server that takes all connections.
    private const string UnlimitedConnections = "1000000";

    private readonly string _method = MethodOf(server);
    private readonly ForwardingImport _forwarding = new(server, MethodOf(server), Balances.GetValueOrDefault(MethodOf(server), ""));

    private bool UsesBalanceFirst => !_forwarding.IsKernel && Balances.GetValueOrDefault(_method) == "first";

    public void Write(HoconBlock ha)
    {
        var head = server.Head;
        var binds = VirtualAddresses.Read(server, all, warnings);
        if (binds.IsEmpty)
            return;
        var name = head[1] == "group" ? $"vs-{new ImportNames().For(head[2])}" : $"vs-{string.Concat(head[1].Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'))}-{head[2]}";
        if (_forwarding.IsUdp)
            name += "-udp";
        var frontend = ha.Block("frontends").Block(name, head);
        frontend.SetList("bind", _forwarding.IsUdp ? binds.Select(bind => $"udp {bind}") : binds);
        frontend.Set("mode", _forwarding.IsKernel ? "kernel" : "tcp");
        frontend.Set("backend", name);
        var backend = ha.Block("backends").Block(name, head);
        if (_forwarding.IsKernel)
            _forwarding.Write(backend, warnings);
        else
            WriteProxySettings(frontend, backend);
        WriteServers(backend);
        foreach (var inner in server.Inner)
            WriteSetting(backend, inner);
    }

    private void WriteProxySettings(HoconBlock frontend, HoconBlock backend)
    {
        var idle = ImportDurations.Format(global.IdleTimeout);
        frontend.Set("timeout-client", idle);
        frontend.Set("timeout-server", idle);
        backend.Set("balance", Balances.GetValueOrDefault(_method, "leastconn"));
        if (!Balances.ContainsKey(_method))
            warnings.Add(server.Head, $"lb_algo {_method}: no scheduler that is known here; balance = leastconn was taken");
    }

    private static string MethodOf(KeepalivedBlock server) =>
        server.Value("lb_algo") is { Length: > 0 } own ? own : server.Value("lvs_sched") is { Length: > 0 } sched ? sched : "wlc";

    private void WriteServers(HoconBlock backend)
    {
        var servers = backend.Block("servers");
        var real = new List<(HoconBlock Block, HoconBlock? Check)>();
        // balance first uses servers in file order; fo and ovf use them in order of weight.
        var ordered = server.Inner.Where(inner => inner.Keyword == "real_server").ToArray();
        foreach (var inner in _method is "fo" or "ovf" ? [.. ordered.OrderByDescending(Weight)] : ordered)
        {
            var one = servers.Block($"s{Array.IndexOf(ordered, inner) + 1}", inner.Head);
            WriteAddress(one, inner.Head);
            if (_method is not ("fo" or "ovf") && (inner.Value("weight") + server.Value("weight")).Length > 0)
                one.Set("weight", $"{Math.Min(Weight(inner), 256)}");
            if (MaxConnectionsOf(inner) is { } max)
                one.Set("maxconn", max);
            real.Add((one, new RealServerCheckImport(server, inner, warnings).Read()));
        }

        if (server.Last("sorry_server") is { } last)
        {
            var sorry = servers.Block("sorry", last.Head);
            WriteAddress(sorry, last.Head);
            sorry.Set("backup", "true");
            if (UsesBalanceFirst)
                sorry.Set("maxconn", UnlimitedConnections);
        }

        ImportWeights.ApplyDefaults(real.Select(each => each.Block));
        WriteChecks(backend, real, !servers.Has("sorry"));
        WriteNotify(backend, ordered);
    }

    /// <summary>Returns the server's connection limit, or null if it has none.</summary>
    private string? MaxConnectionsOf(KeepalivedBlock real) =>
        _forwarding.IsKernel ? null
        : real.Value("uthreshold") is { Length: > 0 } max && max != "0" ? max
        : !UsesBalanceFirst ? null
        : _method == "ovf" ? $"{Math.Max(Weight(real), 1)}" : UnlimitedConnections;

    private int Weight(KeepalivedBlock real) =>
        int.TryParse(real.Value("weight") is { Length: > 0 } own ? own : server.Value("weight"), NumberStyles.None, CultureInfo.InvariantCulture, out var weight) ? weight : 1;

    private void WriteSetting(HoconBlock backend, KeepalivedBlock inner)
    {
        var head = inner.Head;
        switch (head.Keyword)
        {
            case "persistence_timeout" when !_forwarding.IsKernel:
                // keepalived.conf(5): the default is 6 minutes.
                backend.SetQuoted("stick", "on src", head);
                backend.Block("stick-table").Set("expire", ImportDurations.Format(ImportDurations.TryParse(head[1], 1000) ?? TimeSpan.FromMinutes(6)), head);
                break;
            case "persistence_granularity" when head[1] is not ("255.255.255.255" or "128"):
                warnings.Add(head, $"{head}: each client sticks by itself; balance = source with hashes of networks does not exist");
                break;
            case "lb_kind" or "lvs_method" when !_forwarding.IsKernel:
                warnings.Add(head, _forwarding.WarningFor(head));
                break;
            case "quorum" when head[1] is not ("0" or "1"):
                warnings.Add(head, $"{head}: backups serve when no other server can; the VIP's requires asks for one usable server");
                break;
            case "quorum_up" or "quorum_down":
                warnings.Add(head, $"{head}: notify-up and notify-down of the backend run a program when a server changes");
                break;
        }
    }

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
    /// A notify program that all servers share becomes the backend's. One that only some have gets a warning, because the backend would run
    /// it for all.
    /// </summary>
    private void WriteNotify(HoconBlock backend, KeepalivedBlock[] real)
    {
        foreach (var keyword in new[] { "notify_up", "notify_down" })
        {
            var key = keyword.Replace('_', '-');
            var programs = real.Select(each => each.Value(keyword)).Distinct().ToArray();
            if (programs is [{ Length: > 0 } program])
                backend.SetList(key, Words(program));
            else if (real.Select(each => each.Last(keyword)).FirstOrDefault(each => each is not null) is { } some)
                warnings.Add(some.Head, $"{some.Head}: {key} of the backend runs one program for all its servers, with HA_SERVER and HA_ADDRESS in its environment");
            else if (mail.IsSentForServers(server) && real.Any(each => each.Inner.Any(RealServerCheckImport.IsChecker)))
                backend.SetList(key, mail.ServerCommand(server.Head));
        }

        static ImmutableArray<string> Words(string program)
        {
            var (command, arguments) = ProgramImport.FromCommandLine([.. program.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
            return [command, .. arguments];
        }
    }

    private static void WriteAddress(HoconBlock block, Statement head) => block.SetQuoted(
        "address", IPAddress.TryParse(head[1], out var address) && ushort.TryParse(head[2], out var port) ? new IPEndPoint(address, port).ToString() : head[1]);
}
