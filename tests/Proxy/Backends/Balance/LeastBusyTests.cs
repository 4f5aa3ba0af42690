using HaActors.Proxy.Backends.Balance;

namespace HaActors.Proxy.Tests.Backends.Balance;

public sealed class LeastBusyTests
{
    [Theory]
    [InlineData(new[] { 95, 5 }, 179)]
    [InlineData(new[] { 100, 100, 50 }, 0)]
    [InlineData(new[] { 100, 100 }, 0)]
    public void Busy_server_leaves_its_turns_until_the_others_have_twice_their_shares(int[] weights, int kept)
    {
        BalancedServer[] servers = [.. weights.Select((weight, i) => new Server(weight, open: i == 0 ? 60 : 0))];
        var balancer = new LeastBusy(servers, next: 0);

        Assert.InRange(Enumerable.Range(0, 200).Count(_ => balancer.Pick(0, []) == servers[0]), kept, kept + 1);
    }

    private sealed class Server : BalancedServer
    {
        public Server(int weight, int open)
        {
            Weight = weight;
            OpenSessions = open;
        }

        public override long OpenSessions { get; }

        public override bool HasFreeSlot => true;
    }
}
