using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Names;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Health.Schedule;

/// <summary>Tests TCP checks, which all share the scheduler's sockets.</summary>
public sealed class ConnectCheckTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private static readonly CheckSettings Quick = new(
        new TcpProbeSettings(), TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(20), TestTimeout,
        Rise: 1, Fall: 1);

    private readonly CheckScheduler _scheduler = new();

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public void Most_connect_checks_never_reach_the_accept_queue_of_the_server(string host)
    {
        using var server = Listening(IPAddress.Loopback);
        using var check = Start(Quick, Port(server), _ => { }, host);
        Poll.Until(() => _scheduler.Probes >= 40, TestTimeout);

        var seen = 0;
        for (; server.Pending(); seen++)
            server.AcceptSocket().Dispose();

        // The delayed packet is still sent after 40 ms, and a probe can take that long on a busy machine.
        Assert.InRange(seen, 0, 20);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    [InlineData("::ffff:127.0.0.1")]
    public void Repeated_probes_give_consistent_results_for_an_open_and_a_closed_port(string host)
    {
        using var good = Listening(host == "::1" ? IPAddress.IPv6Loopback : IPAddress.Loopback);
        var (well, ill) = (new ConcurrentQueue<CheckReport>(), new ConcurrentQueue<CheckReport>());
        using var one = Start(Quick, Port(good), well.Enqueue, host);
        using var other = Start(Quick, TestPorts.Next(), ill.Enqueue);

        Poll.Until(() => _scheduler.Probes >= 100, TestTimeout);

        Assert.NotEmpty(well);
        Assert.All(well, report => Assert.Equal((HealthState.Up, ProbeCode.L4OK), (report.State, report.Last.Code)));
        Assert.NotEmpty(ill);
        Assert.All(ill, report => Assert.Equal((HealthState.Down, ProbeCode.L4CON), (report.State, report.Last.Code)));
    }

    [Fact]
    public void First_probe_waits_for_the_host_name_to_resolve()
    {
        using var server = Listening(IPAddress.Loopback);
        using var silence = new ManualResetEventSlim();
        using var reports = new BlockingCollection<CheckReport>();
        var names = new HostNames(_ =>
        {
            silence.Wait();
            return [IPAddress.Loopback];
        });

        using var impatient = Start(
            Quick with { Timeout = TimeSpan.FromMilliseconds(100), Inter = TestTimeout, DownInter = TestTimeout },
            Port(server),
            reports.Add,
            "web.example",
            names);
        Assert.Equal((HealthState.Down, ProbeCode.L4TOUT, "web.example does not resolve: no answer yet"), Next());
        using var patient = Start(Quick with { Inter = TestTimeout }, Port(server), reports.Add, "web.example", names);
        silence.Set();
        Assert.Equal((HealthState.Up, ProbeCode.L4OK, ""), Next());

        (HealthState, ProbeCode, string) Next() =>
            reports.TryTake(out var report, TestTimeout) ? (report.State, report.Last.Code, report.Last.Detail) : default;
    }

    [Fact]
    public void Host_name_without_an_address_fails_the_check_with_L4CON()
    {
        using var reports = new BlockingCollection<CheckReport>();
        using var check =
            Start(Quick with { Inter = TestTimeout, DownInter = TestTimeout }, 80, reports.Add, "web.example", new HostNames(_ => []));

        Assert.True(reports.TryTake(out var report, TestTimeout));
        Assert.Equal((ProbeCode.L4CON, "web.example does not resolve: it has no address"), (report.Last.Code, report.Last.Detail));
    }

    [Fact]
    public void All_checks_complete_when_more_than_one_batch_is_due_simultaneously()
    {
        const int checks = 600;
        using var server = Listening(IPAddress.Loopback);
        var port = Port(server);
        var reports = new ConcurrentQueue<CheckReport>();
        var rare = Quick with { Inter = TimeSpan.FromHours(1), Timeout = TestTimeout };
        var started = new List<IScheduledCheck>();
        for (var i = 0; i < checks; i++)
            started.Add(Start(rare, port, reports.Enqueue));

        Poll.Until(() => reports.Count == checks, TestTimeout, () => $"{reports.Count} have ended");
        Assert.All(reports, report => Assert.Equal((HealthState.Up, ProbeCode.L4OK), (report.State, report.Last.Code)));
        started.ForEach(check => check.Dispose());
    }

    public void Dispose() => _scheduler.Dispose();

    private static TcpListener Listening(IPAddress address)
    {
        var listener = new TcpListener(address, 0);
        listener.Start(1000);
        return listener;
    }

    private IScheduledCheck Start(
        CheckSettings check, int port, Action<CheckReport> reports, string host = "127.0.0.1", IHostNames? names = null) =>
        _scheduler.Start(
            check, new ProbeFactory(names).Create("app", check, new ServerSettings("s1", host, port, 100, false)), default, reports);

    private static int Port(TcpListener server) => ((IPEndPoint)server.LocalEndpoint).Port;
}
