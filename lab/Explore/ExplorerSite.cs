using System.Collections.Concurrent;
using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Probes;
using HaActors.Lab.Network;
using HaActors.Lab.Network.Rough;
using HaActors.Lab.Routed;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Explore;

/// <summary>
/// The cluster of the fault explorer: the namespaces and nodes that faults act on. The steps of a round call it concurrently.
/// </summary>
internal sealed class ExplorerSite : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    private readonly LabCluster _cluster;
    private readonly IReadOnlyList<string> _names;

    /// <summary>
    /// One lock per node, held while its process starts or ends. This delays a reload, whose SIGHUP would kill a process that has not
    /// installed its signal handler yet.
    /// </summary>
    private readonly Dictionary<string, Lock> _lifecycle;

    private readonly ConcurrentDictionary<string, int> _inService = new();
    private readonly Lock _config = new();

    /// <summary>Creates the network and the configuration. The nodes are not started.</summary>
    /// <param name="programs">The folder of haactors and pbm.</param>
    public ExplorerSite(string programs, int nodes, bool usesApply, bool hasProvider)
    {
        UsesApply = usesApply;
        _names = SiteLayout.NodeNames(nodes);
        _lifecycle = _names.ToDictionary(name => name, _ => new Lock());
        _cluster = LabCluster.Numbered(programs, nodes);
        _cluster.CreateNetwork(
            24,
            (LabSite.Client, "10.77.0.1/24"),
            (LabSite.Watcher, $"{LabSite.WatcherAddress}/24"),
            (SiteLayout.Servers, $"{SiteLayout.ServerAddress}/24"));
        _cluster.CreateKey();
        if (hasProvider)
        {
            Provider = new HosterApi(SiteLayout.Servers, SiteLayout.ServerAddress, LabSite.Client, Nodes, SiteLayout.VipAddresses(nodes))
            {
                Delay = _ => Task.Delay(Random.Shared.Next(50, 400)),
            };
        }

        _cluster.Configure(BuildSharedFile(revision: 0));
        foreach (var node in Nodes)
        {
            node.UseStateFolder();
            // Raise the tiered compilation threshold (a hexadecimal number). Recompiling hot code takes a third of the CPU time of a
            // process that lives for a minute.
            node.Environment.Add("DOTNET_TC_CallCountThreshold=1000");
        }
    }

    public IReadOnlyList<LabNode> Nodes => _cluster.Nodes;

    /// <inheritdoc cref="Schedule.UsesApply"/>
    public bool UsesApply { get; }

    public HosterApi? Provider { get; }

    /// <summary>
    /// The extra recovery time after a fault if a hosting provider routes the VIPs: the claim delay, the longest back-off and two API calls
    /// to move the route.
    /// </summary>
    public TimeSpan RoutingDelay => TimeSpan.FromSeconds(Provider is null ? 0 : 2.3);

    /// <summary>The wall clocks that the schedule steps, by node.</summary>
    public Dictionary<string, SteppedClock> Clocks { get; } = [];

    public CommandLedger Ledger { get; } = new();

    /// <summary>The actions that the schedule's steps performed, recorded for the report.</summary>
    public Recording<TimelineEntry> Timeline { get; } = new();

    /// <summary>The processes of the nodes that have finished starting.</summary>
    public IEnumerable<int> ProcessesInService => _inService.Values;

    public LabNode GetNode(string name) => _cluster.GetNode(name);

    public void AddToTimeline(string text) => Timeline.Add(new TimelineEntry(Clock.Now, text));

    /// <summary>Starts a node and waits until it is in service, which means that it reports a status.</summary>
    public void Start(string name)
    {
        lock (_lifecycle[name])
        {
            var (node, deadline) = (GetNode(name), Clock.Now + StartTimeout);
            node.Start();
            while (node.ShowTable("status").Count == 0)
            {
                if (!node.IsRunning || Clock.Now > deadline)
                {
                    throw new LabException(
                        $"{name} {(node.IsRunning ? $"reported no status within {StartTimeout.TotalSeconds} s" : "exited")} after "
                        + "its start");
                }

                Thread.Sleep(200);
            }

            _inService[name] = node.ProcessId;
        }
    }

    /// <summary>Ends a node by SIGTERM or SIGKILL and waits for its exit.</summary>
    public void Stop(string name, bool gracefully)
    {
        lock (_lifecycle[name])
        {
            _inService.TryRemove(name, out _);
            if (!gracefully)
                GetNode(name).Kill();
            else if (GetNode(name).Stop() is not 0 and var status)
                throw new LabException($"{name} exited with status {status} after SIGTERM");
        }
    }

    /// <summary>Sends a signal to a node, unless it is down.</summary>
    public void Signal(string name, int signal)
    {
        lock (_lifecycle[name])
        {
            if (_inService.TryGetValue(name, out var process))
                NodeProcesses.Signal(process, signal);
        }
    }

    /// <summary>The settings that all nodes share.</summary>
    public string BuildConfig(int revision) =>
        SiteLayout.BuildConfig(_names, revision)
        + (Provider is null ? "" : $"{Provider.Config}ha.vip-defaults.handover-interface = eth0\n");

    /// <summary>Replaces the shared file atomically, because a node may be reading it.</summary>
    public void WriteConfig(int revision)
    {
        lock (_config)
        {
            var shared = _cluster.SharedConfig;
            File.WriteAllText($"{shared}.new", BuildSharedFile(revision));
            File.Move($"{shared}.new", shared, overwrite: true);
        }
    }

    public void Dispose()
    {
        Provider?.Dispose();
        _cluster.Dispose();
    }

    private string BuildSharedFile(int revision) => BuildConfig(revision) + (UsesApply ? AppliedConfig.BuildNodeLocalConfig(revision) : "");
}
