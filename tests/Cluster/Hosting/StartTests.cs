using System.Net.Sockets;
using HaActors.Host.Common;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests.Hosting;

public sealed class StartTests
{
    [Fact]
    public async Task Error_names_the_management_port_if_it_is_in_use()
    {
        var endpoint = TestPorts.NextEndpoint();
        using var other = new TcpListener(endpoint);
        other.Start();

        await AssertFailsAsync($"ha.admin.pbm {{ host = 127.0.0.1, port = {endpoint.Port} }}", ExitStatus.StartFailed, $"{endpoint.Port}");
    }

    [Fact]
    public Task Error_names_an_invalid_value_of_the_akka_block() =>
        AssertFailsAsync("akka.actor.provider = nonsense", ExitStatus.BadConfiguration, "nonsense");

    [Fact]
    public Task Frontend_that_cannot_listen_fails_the_start() =>
        AssertFailsAsync("", ExitStatus.StartFailed, "the port is taken", new ListenException("the port is taken", 98));

    [Fact]
    public async Task Start_that_makes_no_progress_times_out()
    {
        var clock = new ManualClock();
        await using var node = new HostedNode { Time = clock, IsBusy = false };
        node.Launch("", new FakeDataPlane { Resumed = new TaskCompletionSource().Task });
        await Poll.UntilAsync(() => clock.HasTimers);

        clock.AdvanceSeconds(20);

        Assert.Equal(ExitStatus.StartFailed, await node.AwaitExitAsync());
        Assert.Contains("the listeners were not open after 20 s without progress", $"{node.Errors}");
    }

    [Fact]
    public async Task Reload_is_refused_until_the_node_has_started()
    {
        var worker = new TaskCompletionSource();
        await using var node = new HostedNode();
        node.Launch("", new FakeDataPlane { Resumed = worker.Task });
        node.Configure("ha.backends.app.servers.s1.weight = 7");

        Assert.Contains("this node is still starting", (await node.Reloader.ReloadAsync()).Text);
        Assert.False(node.Requests.TryRequestReload());
        worker.SetResult();
        await node.Runner.Started.WaitAsync(Poll.DefaultTimeout);

        Assert.True(node.Requests.TryRequestReload());
        await Poll.UntilAsync(() => node.DataPlane.Pools["app"].Servers.Any(server => server.Weight == 7));
    }

    [Fact]
    public async Task Drained_server_is_never_used_after_a_restart()
    {
        await using var node = new HostedNode();
        await node.StartAsync();
        await node.Console.SetServerAsync("app", "s1", "drain", "");
        await node.StopAsync();

        await node.StartAsync();

        Assert.Equal(["s2"], node.DataPlane.AllPools.SelectMany(pool => pool.Servers).Select(server => server.Name).Distinct());
    }

    private static async Task AssertFailsAsync(string settings, int status, string text, ListenException? listenError = null)
    {
        await using var node = new HostedNode { Time = new ManualClock() };

        node.Launch(settings, new FakeDataPlane { ListenError = listenError });

        Assert.Equal(status, await node.AwaitExitAsync());
        Assert.Contains(text, $"{node.Errors}");
        Assert.DoesNotContain("Exception", $"{node.Errors}");
        Assert.DoesNotContain("   at ", $"{node.Errors}{node.Log}");
    }
}
