using HaActors.Net.Health;
using HaActors.Net.Health.Probes;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Health.Probes;

/// <summary>Generated hosts with Linux's limit on errors. Their ports are checked at the same moment or at random ones.</summary>
public sealed class ClosedUdpPortsTests
{
    private const int Second = 10;      // in steps

    private static readonly TimeSpan Inter = TimeSpan.FromSeconds(2);
    private static readonly CheckSettings Check = new(new UdpProbeSettings(), Inter, Inter, Inter, Inter, Rise: 2, Fall: 3);

    [Fact]
    public void Closed_ports_stay_down_and_open_ones_stay_up_or_return()
    {
        for (var seed = 0; seed < 400; seed++)
        {
            var random = new Random(seed);
            var host = new Host(random);
            var stopped = host.Ports.FindAll(_ => seed % 2 == 0 || random.Next(2) == 0);
            var running = host.Ports.Except(stopped).ToList();
            stopped.ForEach(port => port.IsOpen = false);
            host.Run(stopped.Count == 1 ? 6 : 20, correct: running, seed);
            host.Run(60 + random.Next(30), correct: host.Ports, seed);

            var restarted = stopped.FindAll(_ => seed % 3 == 0 || random.Next(2) == 0);
            restarted.ForEach(port => port.IsOpen = true);
            host.Run(stopped.Count == 1 ? 4 : 40, correct: [.. host.Ports.Except(restarted)], seed);
            host.Run(20, correct: host.Ports, seed);
        }
    }

    [Fact]
    public void Quick_restart_takes_no_port_down()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var host = new Host(new Random(seed));
            host.Ports.ForEach(port => port.IsOpen = false);
            host.Run(2, correct: [], seed);
            host.Ports.ForEach(port => port.IsOpen = true);
            host.Run(20, correct: host.Ports, seed);
        }
    }

    [Fact]
    public void Port_of_a_host_with_many_closed_ones_returns_with_its_next_check()
    {
        var closed = new ClosedUdpPorts(new ManualClock());
        for (var port = 1; port <= 50; port++)
            closed.OnUnreachable(port);

        Assert.Equal(UdpTest.Send, closed.Plan(7, Check));
        closed.OnSilent(7);
        Assert.False(closed.Contains(7));
    }

    [Fact]
    public void One_error_fails_only_one_of_a_ports_fast_checks()
    {
        var closed = new ClosedUdpPorts(new ManualClock());
        closed.OnUnreachable(7);

        Assert.Equal(UdpTest.Send, closed.Plan(7, Check with { FastInter = TimeSpan.FromMilliseconds(200) }));
        closed.OnSilent(7);
        Assert.False(closed.Contains(7));
    }

    private sealed class Port(int number, int phase)
    {
        public int Number => number;

        public int Phase => phase;

        public bool IsOpen { get; set; } = true;

        public HealthCounter Health { get; set; } = new(HealthState.Up, 0);
    }

    private sealed class Host
    {
        private const int Burst = 6 * Second;

        private readonly ManualClock _clock = new();
        private readonly ClosedUdpPorts _closed;
        private int _credit = Burst;
        private int _step;

        public Host(Random random)
        {
            _closed = new ClosedUdpPorts(_clock);
            var spread = random.Next(3) * Second;
            var count = 1 + random.Next(UdpProbeSettings.MaxPortsPerHost);
            Ports = [.. Enumerable.Range(1, count).Select(number => new Port(number, random.Next(spread)))];
        }

        public List<Port> Ports { get; }

        /// <param name="correct">The ports that must be up exactly while they are open.</param>
        public void Run(int seconds, List<Port> correct, int seed)
        {
            for (var end = _step + (seconds * Second); _step < end; _step++)
            {
                _clock.AdvanceSeconds(1.0 / Second);
                _credit = Math.Min(_credit + 1, Burst);
                Ports.FindAll(port => port.Phase == _step % (2 * Second)).ForEach(Probe);
                if (correct.Find(port => port.Health.IsUsable != port.IsOpen) is { } wrong)
                    Assert.Fail($"seed {seed}: port {wrong.Number} of {Ports.Count} is {wrong.Health.State} at {_clock.Elapsed}");
            }
        }

        private void Probe(Port port)
        {
            if (_closed.Plan(port.Number, Check) != UdpTest.Skip)
                Send(port);
            port.Health = port.Health.AfterCheck(!_closed.Contains(port.Number), Check);
        }

        private void Send(Port port)
        {
            if (port.IsOpen || _credit < Second)
            {
                _closed.OnSilent(port.Number);
                return;
            }

            _credit -= Second;
            _closed.OnUnreachable(port.Number);
        }
    }
}
