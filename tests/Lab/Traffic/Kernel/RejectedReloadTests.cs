using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Site;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>A reload changes the kernel's rules before the worker has confirmed it.</summary>
[RunsInPairs]
public sealed class RejectedReloadTests
{
    private const int OldPort = 7001, NewPort = 7002;

    [SkippableFact]
    public void Worker_that_ends_during_a_reload_restores_the_forwarded_ports()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 1, slowAdverts: true);
        LabSite.AppendSharedConfig($"ha.frontends.direct {{ mode = kernel, bind = \"*:{OldPort}\", backend = app }}");
        var (node, _) = site.StartAndPickPair();
        site.Await("the old port is forwarded", () => Serves(OldPort));
        var worker = node.WorkerIds.Single();
        var file = LabCluster.DefaultSharedConfig;
        File.WriteAllText(file, File.ReadAllText(file).Replace($"*:{OldPort}", $"*:{NewPort}"));
        LabNative.Signal(worker, LabNative.SigStop);
        LabNative.Signal(node.ProcessId, LabNative.SigHangUp);
        site.Await("the new port is forwarded", () => Serves(NewPort));

        LabNative.Signal(worker, LabNative.SigKill);

        site.Await("the reload is rejected", () => File.ReadAllText(node.Log).Contains("while it loaded the configuration"));
        site.Await("only the old port is forwarded", () => Serves(OldPort) && !Serves(NewPort));

        bool Serves(int port) => ConnectProbe.Fetch(LabSite.Client, node.Address, port) is not null;
    }
}
