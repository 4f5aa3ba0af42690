using System.Globalization;
using HaActors.Bench.Proxy;

namespace HaActors.Bench.Scripts;

/// <summary>Compares the CPU time that three scripts add to a request with that of HAProxy's Lua and of njs.</summary>
internal sealed class ScriptBench(Workspace workspace, int rounds)
{
    public const int DefaultRounds = 15;

    private const double MaxShareOfHaProxy = 0.25, MaxShareOfNjs = 0.5, MaxWholeShare = 0.55;

    private static readonly ScriptJob[] Jobs = [ScriptJob.None, ScriptJob.Header, ScriptJob.SignedUrl, ScriptJob.Cookie];
    private static readonly Scenario Request = new("scripts", Service.Tcp, ScriptConfigs.SignedPath) { Headers = [ScriptConfigs.Cookie] };

    private readonly LoadGenerator _load = new(workspace);
    private readonly Dictionary<(string Proxy, ScriptJob Job), List<double>> _costs = [];

    /// <summary>Returns 1 if a target is missed.</summary>
    public static int Run(string programs, int rounds)
    {
        var isMet = false;
        Workspace.Run(programs, workspace => isMet = new ScriptBench(workspace, rounds).Measure());
        return isMet ? 0 : 1;
    }

    private bool Measure()
    {
        Console.WriteLine(workspace.Versions);
        using var ours = Contender.StartHaActors(workspace, first => new ScriptConfigs(workspace, first).HaActors);
        using var haProxy = Contender.StartPeer(workspace, Contender.HaProxyName, first =>
            ["haproxy", "-db", "-f", workspace.WriteFile("haproxy.cfg", new ScriptConfigs(workspace, first).HaProxy)]);
        using var nginx = Contender.StartPeer(workspace, Contender.NginxName, first =>
            ["nginx", "-p", workspace.Folder, "-c", workspace.WriteFile("nginx.conf", new ScriptConfigs(workspace, first).Nginx)]);
        var step = 0;
        ProxyBench.AwaitIdleCompiler(ours, () => Saturate(ours, Jobs[step++ % Jobs.Length]));
        (Contender Proxy, ScriptJob Job)[] runs = [.. from proxy in new[] { ours, haProxy, nginx } from job in Jobs select (proxy, job)];
        foreach (var (proxy, job) in runs)
            _costs[(proxy.Name, job)] = [];
        for (var round = 0; round < rounds; round++)
        {
            foreach (var (proxy, job) in round % 2 == 0 ? runs : runs.Reverse())
                _costs[(proxy.Name, job)].Add(Saturate(proxy, job));
        }

        Console.WriteLine("| µs of CPU time per request | HaActors | HAProxy | njs | share of HAProxy's | of njs's | of HAProxy's whole |");
        Console.WriteLine("|---|---|---|---|---|---|---|");
        Print($"| no script | {Whole(Contender.Ours):0.0} | {Whole(Contender.HaProxyName):0.0} | {Whole(Contender.NginxName):0.0} | | | |");
        var areCheap = Jobs[1..].Select(Report).ToList().TrueForAll(isMet => isMet);
        return new RunawayCalls(ours.AtPort((int)ScriptJob.Runaway).EndpointOf(Service.Tcp)).Report() && areCheap;
    }

    private double Saturate(Contender proxy, ScriptJob job) => _load.Saturate(Request, proxy.AtPort((int)job), seconds: 1).Cost;

    private bool Report(ScriptJob job)
    {
        var (ours, haProxy, njs) = (Added(Contender.Ours, job), Added(Contender.HaProxyName, job), Added(Contender.NginxName, job));
        var whole = Whole(Contender.Ours, job) / Whole(Contender.HaProxyName, job);
        var isMet = ours <= MaxShareOfHaProxy * haProxy && ours <= MaxShareOfNjs * njs && whole <= MaxWholeShare;
        var name = isMet ? $"{job}" : $"{job} (missed)";
        Print($"| {name} | +{ours:0.0} | +{haProxy:0.0} | +{njs:0.0} | {ours / haProxy:0.00} | {ours / njs:0.00} | {whole:0.00} |");
        return isMet;
    }

    private double Whole(string proxy, ScriptJob job = ScriptJob.None) => ProxyReport.Median(_costs[(proxy, job)]);

    // The runs of one round had about the same background load.
    private double Added(string proxy, ScriptJob job) =>
        ProxyReport.Median([.. _costs[(proxy, job)].Zip(_costs[(proxy, ScriptJob.None)], (with, without) => with - without)]);

    private static void Print(FormattableString line) => Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));
}
