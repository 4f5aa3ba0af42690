using HaActors.Proxy.Backends.Balance;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends.Balance;

/// <summary>Records where <see cref="LeastBusy"/> sends requests. One request arrives in each unit of time.</summary>
[Trait("Tier", "Full")]
public sealed class LeastBusyRecordTests
{
    private static readonly int[][] Weights =
        [[100, 100], [100, 100, 100], [100, 100, 50], [95, 5], [100, 25], [100, 30], [10, 20, 30, 40]];

    private enum Behaviour
    {
        Quick,
        Busy,
        SlowPages,
        LongPolls,
        Failing,
    }

    [Fact]
    public void Choices_equal_the_record() => RuleRecord.Check("least-busy", Enumerable.Range(0, 70).Select(Run)
        .Prepend("# The servers of the last 20 requests; then each server's weight, behaviour and share of 500 requests."));

    private static string Run(int seed)
    {
        var random = new Random(seed);
        var kinds = Enum.GetValues<Behaviour>();
        var servers = Array.ConvertAll(Weights[seed % Weights.Length], each => new Server(each, kinds[random.Next(kinds.Length)]));
        var balancer = new LeastBusy([.. servers], next: seed);
        List<int> choices = [];
        for (var now = 0; now < 500; now++)
        {
            Array.ForEach(servers, server => server.Complete(now));
            var chosen = (Server)balancer.Pick(0, [])!;
            chosen.Begin(now, random.Next(1, 4));
            choices.Add(Array.IndexOf(servers, chosen) + 1);
        }

        return $"seed {seed,2}: {string.Concat(choices[^20..])}; {string.Join<Server>(", ", servers)}";
    }

    private sealed class Server : BalancedServer
    {
        private readonly Behaviour _behaviour;
        private readonly List<int> _ends = [];
        private int _total;

        public Server(int weight, Behaviour behaviour)
        {
            Weight = weight;
            _behaviour = behaviour;
        }

        public override long OpenSessions => _ends.Count;

        public override long ActivePages => _behaviour == Behaviour.LongPolls ? 0 : _ends.Count;

        public override bool HasFreeSlot => true;

        public override bool MayTakeOtherTurns => _behaviour != Behaviour.Failing;

        public void Begin(int now, int size)
        {
            var duration = _behaviour switch
            {
                Behaviour.Quick or Behaviour.Failing => size,
                Behaviour.Busy => 4 * size,
                _ => 40 * size,
            };
            _ends.Add(now + duration);
            _total++;
        }

        public void Complete(int now) => _ends.RemoveAll(end => end <= now);

        public override string ToString() => $"{Weight} {_behaviour} {_total}";
    }
}
