using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Probes;
using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Explore.Records;

namespace HaActors.Lab.Tests.Explore;

public sealed class ClientProbeTests
{
    [Fact]
    public void Timed_out_connection_counts_as_lost_shortly_after_its_unanswered_request_was_sent()
    {
        using var hosts = LabFixture.Hosts(("a", $"{Vip}/24"));
        var lost = DateTime.MinValue;

        NamespaceThread.Start("a", () =>
        {
            using var silent = new TcpListener(IPAddress.Parse(Vip), SiteLayout.ServicePort);
            silent.Start();
            using var connection = new ClientConnection(Vip, At(0));
            connection.BeginRequest(At(5));
            silent.Server.Poll(LabFixture.ResponseTimeout, SelectMode.SelectRead);
            connection.Advance(At(6), TimeSpan.FromSeconds(40));
            connection.Advance(At(46), TimeSpan.FromSeconds(40));
            lost = ClientProbe.TimeOfLoss(connection, At(46));
        }).Join();

        Assert.Equal(At(5.1), lost);
    }
}
