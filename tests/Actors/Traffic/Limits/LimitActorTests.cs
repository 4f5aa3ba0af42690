using System.Net;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Limits;
using HaActors.Net.Model;
using HaActors.Proxy.Limits;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Limits;

public sealed class LimitActorTests : VirtualTimeTest
{
    [Fact]
    public void Client_over_a_limit_is_reported_once_and_banned()
    {
        var limit = new LimitSettings(
            "crowd",
            new LimitKey(StickKey.Source),
            LimitCount.Connections,
            1,
            TimeSpan.FromSeconds(10),
            new LimitAction.Ban(TimeSpan.FromHours(1)))
        {
            Text = "src conn-rate 1/10s",
            ThenText = "ban 1h",
        };
        var table = Assert.Single(DataPlane.Limits.UpdateLimits("www", [limit]));
        var limits = Start(LimitActor.Props(Replication, DataPlane, Samples.Settings("h1", []), Timings));

        Assert.True(table.RecordRefusal(LimitSource.FromAddress([10, 0, 0, 1], limit.Key), now: 1_000_000));

        Assert.Equal(
            new TrafficMessages.BanClient(IPNetwork.Parse("10.0.0.1/32"), TimeSpan.FromHours(1), "www: crowd, src conn-rate 1/10s"),
            Expect<TrafficMessages.BanClient>());
        Assert.Equal("a client is over the limit crowd", Expect<TrafficMessages.FrontendWarning>().Text);
        limits.Tell(ClientMessages.GetLimits.Instance);
        var row = Assert.Single(Expect<ClientMessages.LimitTable>().Rows);
        Assert.Equal(new ClientMessages.LimitRow("www", "crowd", "src conn-rate 1/10s", "ban 1h", 1), row);
    }
}
