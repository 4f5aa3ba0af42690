using System.Diagnostics;
using System.Net;
using HaActors.Lab.Network;

namespace HaActors.Bench.Proxy;

/// <summary>
/// The longest wait of a steady client, before and after reloads of 300 sites. A node and HAProxy run and reload at the same time, so a
/// stall of the machine shows in both, and one that only the node has is its own.
/// </summary>
internal sealed class LongestWait(Workspace workspace)
{
    public const string Name = "longest wait";

    private const int Sites = 300, Port = 9080, Seconds = 90, WarmUpSeconds = 10, ReloadSeconds = 5;
    private const int Hangup = 1, User2 = 12;       // signal(7)
    private const string Host = "site0.test";

    // Far enough apart to include the collection that follows a reload by 15 s.
    private static readonly int[] Reloads = [30, 60];

    private LabNode Node => workspace.Cluster.Nodes[0];

    /// <summary>Returns the waits at the node, and those at HAProxy.</summary>
    public ReloadWaits[] Measure()
    {
        var file = Configure(revision: 0);
        var log = Path.Combine(workspace.Folder, "wait.out");
        var command = BenchNetwork.OnHost(BenchNetwork.Peer, "haproxy", "-W", "-db", "-f", file);
        using var haproxy = Shell.Start(log, command[0], command[1..]);
        Node.Start();
        try
        {
            var (ours, theirs) = Run(haproxy);
            return [Summarize(Contender.Ours, ours), Summarize(Contender.HaProxyName, theirs)];
        }
        finally
        {
            haproxy.Kill(entireProcessTree: true);
            Node.Stop();
        }
    }

    private static ReloadWaits Summarize(string proxy, double[] waits)
    {
        return new ReloadWaits(
            proxy,
            ProxyReport.Median(waits[WarmUpSeconds..]),
            Longest(WarmUpSeconds, Reloads[0], origin: 0),
            [.. Reloads.Select(reload => Longest(reload, reload + ReloadSeconds, reload))],
            [.. Reloads.Zip([.. Reloads[1..], Seconds], (reload, next) => Longest(reload + ReloadSeconds, next, reload))]);

        PeakWait Longest(int from, int to, int origin)
        {
            var second = Enumerable.Range(from, to - from).MaxBy(each => waits[each]);
            return new PeakWait(waits[second], second - origin);
        }
    }

    private (double[] Ours, double[] Theirs) Run(Process haproxy)
    {
        using var ours = new SteadyClient(new IPEndPoint(IPAddress.Parse(Node.Address), Port), Host);
        using var theirs = new SteadyClient(new IPEndPoint(BenchNetwork.PeerAddress, Port), Host);
        workspace.Cluster.Await("both proxies serve", () => ours.TryRequest() && theirs.TryRequest());
        var start = Stopwatch.GetTimestamp();
        double[] ourWaits = [], theirWaits = [];
        var first = NamespaceThread.Start(BenchNetwork.Client, () => ourWaits = ours.Run(start, Seconds));
        var second = NamespaceThread.Start(BenchNetwork.Client, () => theirWaits = theirs.Run(start, Seconds));
        foreach (var reload in Reloads)
        {
            Thread.Sleep(TimeSpan.FromSeconds(reload) - Stopwatch.GetElapsedTime(start));
            Configure(revision: reload);
            LabNative.Signal(Node.ProcessId, Hangup);
            LabNative.Signal(haproxy.Id, User2);
        }

        first.Join();
        second.Join();
        foreach (var client in new[] { ours, theirs })
        {
            if (!client.LastResponse.Contains($"x-revision: {Reloads[^1]}", StringComparison.OrdinalIgnoreCase))
                throw new BenchException($"a proxy has not reloaded: {client.LastResponse}");
        }

        return (ourWaits, theirWaits);
    }

    /// <summary>Writes both configurations, in which a revision changes a header of the client's site. Returns HAProxy's file.</summary>
    private string Configure(int revision)
    {
        var sites = Enumerable.Range(0, Sites).Select(i => (Name: $"site{i}.test", Revision: i == 0 ? revision : 0)).ToList();
        var server = Endpoints.Web[0];
        workspace.Cluster.Configure($$"""
            ha.log.level = warning
            ha.site-defaults.https = off
            ha.frontends.sites-http { bind = "{{Node.Address}}:{{Port}}", log = false }

            """ + string.Concat(sites.Select(site => $$"""
            ha.sites."{{site.Name}}" { to = "{{server}}", headers.X-Revision = {{site.Revision}} }

            """)));
        return workspace.WriteFile("wait.cfg", $"""
            global
                maxconn 1000
            defaults
                mode http
                option forwardfor
                timeout connect 5s
                timeout client 75s
                timeout server 60s
            frontend sites
                bind {BenchNetwork.PeerAddress}:{Port}
                use_backend %[req.hdr(host),lower]

            """ + string.Concat(sites.Select(site => $"""
            backend {site.Name}
                http-response set-header X-Revision {site.Revision}
                server s0 {server} check

            """)));
    }
}
