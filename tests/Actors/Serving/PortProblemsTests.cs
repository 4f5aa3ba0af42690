using System.Net;
using HaActors.Actors.Messages;
using HaActors.Actors.Serving;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

public sealed class PortProblemsTests
{
    private readonly ManualClock _clock = new();
    private readonly FakeProbes _probes = new();
    private readonly NodeProblems _problems = new(new ManualClock());
    private readonly PortProblems _ports;
    private long _now;

    public PortProblemsTests() => _ports = new(_probes, _clock);

    [Fact]
    public void Dead_further_port_is_a_problem_until_it_accepts_connections()
    {
        var frontend = Samples.Frontend with { SinglePorts = [25, 143] };
        Run(frontend, 30);
        Assert.Empty(_problems.Current);

        _probes.Set("mail", ProbeCode.L4CON);
        Run(frontend, 16);
        Assert.Contains(" at 10.0.0.21:143.", Assert.Single(_problems.Current).Text);

        _probes.Set("mail", ProbeCode.L4OK);
        Run(frontend, 12);
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Main_port_and_ranges_are_not_probed()
    {
        Run(Samples.Frontend with { SinglePorts = [25], Binds = [IPEndPoint.Parse("0.0.0.0:30000")] }, 30);

        Assert.Equal(0, _probes.CountOf("mail"));
    }

    [Theory]
    [InlineData("[fd00::100]:25", true)]
    [InlineData("10.0.0.100:25", false)]
    public void Listener_of_mode_kernel_needs_a_server_of_its_family(string bind, bool isRaised)
    {
        Run(Samples.Frontend with { Binds = [IPEndPoint.Parse(bind)], Kernel = new([]) }, 1);

        Assert.Equal(isRaised, _problems.Current.Any(problem => problem.Text.Contains("IPv6 clients", StringComparison.Ordinal)));
    }

    private void Run(FrontendSettings frontend, int seconds)
    {
        var backend = Samples.Backend with { Servers = [new("mail", "10.0.0.21", 25, 100, false)], Balancing = new() { KeepsPort = true } };
        var settings = Samples.Settings("h1", []) with { Frontends = [frontend], Backends = [backend] };
        HealthMessages.BackendServer server = new("mail", "10.0.0.21:25", 100, HealthState.Up, default, default);
        Dictionary<string, HealthMessages.BackendChanged> health = new() { [backend.Name] = new(backend.Name, false, [server]) };
        for (var second = 0; second < seconds; second++)
            _ports.Update(settings, health, _problems, _now++);
    }
}
