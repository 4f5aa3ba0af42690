using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using HaActors.Actors.Messages;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using ClusterExtension = Akka.Cluster.Cluster;

namespace HaActors.Cluster.Tests.Reloads;

/// <summary>Tests the reports that a peer receives from a reloading node.</summary>
public sealed class ReloadReportTests
{
    [Fact]
    public async Task Owner_reports_all_its_vips_throughout_a_reload()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        await cluster.AgreedVipsAsync();
        var node = cluster["h1"];
        var reports = new ConcurrentQueue<ClusterMessages.NodeReport>();
        var peer = ActorSystem.Create("ha", ConfigurationFactory.ParseString(TestNode.Configuration("h2", 0)));
        try
        {
            peer.ActorOf(Props.Create(() => new Guardian(reports)), "ha");
            ClusterExtension.Get(peer).Join(node.Address);
            await Poll.UntilAsync(() => !reports.IsEmpty, "h2 hears h1");

            for (var revision = 2; revision < 7; revision++)
            {
                await node.AskAsync<GuardianMessages.Reconfigured>(
                    new GuardianMessages.Reconfigure(Samples.Settings("h1", cluster.Vips) with { Revision = revision }));
                await Poll.UntilAsync(() => reports.Last().Revision == revision, "h2 hears h1 after the reload");
            }

            Assert.All(reports, report => Assert.Equal(cluster.Vips.Length, report.Owned.Length));
        }
        finally
        {
            await peer.Terminate();
        }
    }

    /// <summary>Has the path of a node's guardian, and a child with that of its gossip actor.</summary>
    private sealed class Guardian : ReceiveActor
    {
        public Guardian(ConcurrentQueue<ClusterMessages.NodeReport> reports)
        {
            Context.ActorOf(Props.Create(() => new ReportRecorder(reports)), "gossip");
            ReceiveAny(_ => { });
        }
    }

    private sealed class ReportRecorder : ReceiveActor
    {
        public ReportRecorder(ConcurrentQueue<ClusterMessages.NodeReport> reports)
        {
            Receive<ClusterMessages.NodeReport>(reports.Enqueue);
            ReceiveAny(_ => { });
        }
    }
}
