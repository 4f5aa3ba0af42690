using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Explore.Probes;

/// <summary>Runs the backend server and every probe of a site, each on a thread in the namespace of its host.</summary>
internal sealed class SiteProbes : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<NamespaceThread> _threads;

    public SiteProbes(ExplorerSite site)
    {
        var (addresses, stop) = (SiteLayout.VipAddresses(site.Nodes.Count), _stop.Token);
        Clients = new ClientProbe(addresses);
        Owners = new OwnerProbe(site.Nodes, addresses);
        Status = new StatusProbe(() => Clients.IsFailing);
        Stalls = new StallProbe(() => site.ProcessesInService);
        _threads =
        [
            StartRealTime(SiteLayout.Servers, () => BackendServer.Run(site.Nodes, stop)),
            StartRealTime(LabSite.Client, () => Clients.Run(stop)),
            StartRealTime(LabSite.Watcher, () => Owners.Run(stop)),
            NamespaceThread.Start(LabSite.Watcher, () => Stalls.Run(stop)),
            .. site.Nodes.Select(node => NamespaceThread.Start(node.Name, () => Status.Run(node, stop))),
        ];
    }

    public ClientProbe Clients { get; }

    public OwnerProbe Owners { get; }

    public StatusProbe Status { get; }

    public StallProbe Stalls { get; }

    /// <summary>
    /// Throws if a probe has failed. A failed probe records nothing, so the round would otherwise appear to have no violations.
    /// </summary>
    /// <exception cref="LabException">A probe has failed.</exception>
    public void ThrowIfFailed() => _threads.ForEach(thread => thread.ThrowIfFailed());

    public void Dispose()
    {
        _stop.Cancel();
        _threads.ForEach(thread => thread.Wait());
        _stop.Dispose();
    }

    /// <summary>
    /// Uses real-time priority, because a server or client that is starved of CPU would make a healthy node appear to fail.
    /// </summary>
    private static NamespaceThread StartRealTime(string host, Action body) => NamespaceThread.Start(host, () =>
    {
        LabNative.SetRealTimePriority();
        body();
    });
}
