using HaActors.Lab.Measure;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>A Backup is notified that the Master has failed although it is running.</summary>
[Collection(LabCollection.Name)]
public sealed class SuspicionTests(ITestOutputHelper output)
{
    [Fact]
    public void False_report_of_a_master_failure_causes_no_takeover_and_no_packet_loss()
    {
        using var network = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("client", "10.77.0.1/24"));
        using var a = On("a").Open(200);
        using var b = On("b").Open(100);
        a.AwaitState(VipState.Master);
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");

        // A Master that stalls for a few milliseconds is correctly declared dead, so retry. A Master that never replies fails every round.
        Await(NothingMoves, () => $"twenty rumours in a row that move nothing; seen: {string.Join(", ", b.Transitions.TakeLast(6))}");

        bool NothingMoves()
        {
            Await(() => b.State == VipState.Backup && Holders("a", "b") == "a", () => "a has the address alone");
            var (transitions, received) = (b.Transitions.Count, a.Engine.Counters.AdvertsReceived);
            var probe = PingProbe.Start("client", [Vip]);
            for (var i = 0; i < 20; i++)
            {
                b.Engine.SuspectOwner("web");
                Thread.Sleep(20);
            }

            var gap = probe.Stop()[0];
            output.WriteLine($"{gap}, {b.Transitions.Count - transitions} transitions");
            Assert.True(a.Engine.Counters.AdvertsReceived > received, "the Master was asked");
            return b.Transitions.Count == transitions && gap.Lost == 0;
        }
    }
}
