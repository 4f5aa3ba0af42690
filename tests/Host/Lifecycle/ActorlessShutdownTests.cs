using HaActors.Actors;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Host.Lifecycle;
using HaActors.Net.Health;
using HaActors.Net.Health.Programs;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class ActorlessShutdownTests
{
    [Fact]
    public async Task Notify_stop_program_runs_when_a_node_shuts_down_while_not_in_the_cluster()
    {
        var programs = new RecordingRunner();
        using var queues = new NotifyQueues(programs);
        using var checks = new CheckScheduler();
        var settings = TestConfig.ReadValid(
            TestConfig.Node + "ha.vips.web { id = 51, addresses = [\"10.77.0.101/24\"], notify-stop = [\"/bin/true\"] }");
        var services = new NodeServices(
            new FakeLan().Join("h1"), new FakeDataPlane(), new FakeHandover(), new FakeProbes(), checks, new FakeHostNames(),
            new RetainedClusterState(), TimeProvider.System)
        {
            Notify = queues,
        };
        var vip = settings.Services.Vips[0];
        services.VipPrograms.Notify(queues, "h1", vip, new VipMessages.VipStateChanged("web", VipState.Master, 254, default, "startup"));

        await new ActorlessShutdown(settings, services, NullLogger.Instance).RunAsync(TimeSpan.Zero, forceStop: Task.CompletedTask);

        Assert.Contains("HA_STATE=STOP", (await programs.First.WaitAsync(TimeSpan.FromSeconds(15))).Environment);
    }

    [Fact]
    public void Shutdown_of_a_node_without_vips_completes_immediately()
    {
        using var checks = new CheckScheduler();
        var services = new NodeServices(
            new FakeLan().Join("h1"), new FakeDataPlane(), new FakeHandover(), new FakeProbes(), checks, new FakeHostNames(),
            new RetainedClusterState(), TimeProvider.System);
        Assert.True(
            new ActorlessShutdown(TestConfig.ReadValid(TestConfig.Node), services, NullLogger.Instance)
                .ReleaseAsync().IsCompletedSuccessfully);
    }

    private sealed class RecordingRunner : IProgramRunner
    {
        private readonly TaskCompletionSource<ProgramCall> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<ProgramCall> First => _first.Task;

        public Task<ProbeResult> RunAsync(ProgramCall call, CancellationToken cancel)
        {
            _first.TrySetResult(call);
            return Task.FromResult(new ProbeResult(ProbeCode.PROCOK, "", TimeSpan.Zero));
        }
    }
}
