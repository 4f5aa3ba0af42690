using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Actors.Tests.Events;

/// <summary>Runs all actors of a node, which need the cluster extension.</summary>
public sealed class CertificateEventTests : ActorTest
{
    [Fact]
    public async Task Expired_certificate_appears_in_the_node_events()
    {
        var ended = new CertificateExpiry("ha.cluster.tls.certificate", "h1", "node.pem", DateTime.UtcNow.AddDays(-1), "");
        var node = System.ActorOf(
            NodeGuardian.Props(new ActiveSettings(Samples.Settings("h1", [])), Services with { ClusterCertificate = ended }, Timings));

        await Poll.UntilAsync(async () =>
        {
            var events = await node.Ask<EventMessages.EventTable>(new EventMessages.GetEvents(100, "h1", 0), TestTimeout);
            return events.Rows.Any(row => row.Kind == "warning");
        });
    }
}
