using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Net.Model;

namespace HaActors.Host.Tests.Commands;

/// <summary>The commands that wait until a node or a server is idle.</summary>
public sealed class WaitingCommandTests : IAsyncLifetime
{
    private readonly ActorSystem _system = ActorSystem.Create("waiting", "akka.loglevel = ERROR");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Theory]
    [InlineData(FaultKind.RoutePending, "other", false, true)]
    [InlineData(FaultKind.Servers, "moved", false, true)]
    [InlineData(FaultKind.Servers, "moved", true, false)]
    [InlineData(FaultKind.Servers, "other", false, false)]
    public void Node_is_needed_while_it_serves_better_than_the_new_owner(FaultKind kind, string vip, bool hasItToo, bool isNeeded)
    {
        var fault = new ServiceFault(kind, "h2", "fails", [vip]);
        var service = new StatusMessages.ServiceReport([fault], hasItToo ? [fault, fault with { Node = "h1" }] : [fault]);

        Assert.Equal(isNeeded ? "h2 fails" : null, NodeDrain.FindObstacle("h1", new HashSet<string> { "moved" }, service));
    }

    [Theory]
    [InlineData(ServerCondition.Usable, "h1 is still needed as the primary or last usable server of db")]
    [InlineData(ServerCondition.Draining, null)]
    public void Node_is_needed_while_its_own_server_gets_clients(ServerCondition condition, string? expected)
    {
        var server = new ServerView("s1", "a:1", default, condition, default) { Node = "h1" };
        var service = new StatusMessages.ServiceReport([], []) { Backends = [new("db", "db", [server])] };

        Assert.Equal(expected, NodeDrain.DescribeNeededServers("h1", service));
    }

    [Fact]
    public async Task Drain_of_a_node_that_is_cut_off_fails_and_names_it()
    {
        var result = await CreateConsole().DrainAsync("h3", "yes", "1ms", _ => { }, default);

        Assert.False(result.Ok);
        Assert.StartsWith("h3 cannot be reached", result.Text);
        Assert.Equal("h3", Assert.Single(result.Unreached));
    }

    [Fact]
    public async Task Drain_ends_when_a_later_command_undoes_it() =>
        Assert.StartsWith("h1 is no longer drained", (await CreateConsole().DrainAsync("h1", "yes", "20s", _ => { }, default)).Text);

    [Fact]
    public async Task Server_is_not_called_idle_while_a_node_is_cut_off()
    {
        var console = CreateConsole();
        List<string> progress = [];

        var removal = await new ServerConsole(console).DrainAndRemoveAsync("app", "s1", "yes", "1ms", progress.Add, default);

        Assert.Contains("Draining app/s1: 0 sessions; waiting for unreachable h3", progress);
        Assert.StartsWith("app/s1 may still have sessions on unreachable h3", removal.Text);
        Assert.Contains("h3", (await console.ShowAsync("lb", "json")).Warning);
    }

    private NodeConsole CreateConsole() =>
        new(_system.ActorOf(Props.Create(() => new Guardian())), TimeSpan.FromSeconds(30), TestReloader.Create());

    /// <summary>h3 is cut off, and h1 is drained only at the first query.</summary>
    private sealed class Guardian : ReceiveActor
    {
        public Guardian()
        {
            var queries = 0;
            Receive<StatusMessages.GetService>(_ => Sender.Tell(new StatusMessages.ServiceReport([], []) { CutOff = ["h3"] }));
            Receive<AdminMessages.GetServers>(_ => Sender.Tell(new AdminMessages.ServerTable([]) { CutOff = ["h3"] }));
            Receive<ServerMessages.GetServerStatus>(_ => Sender.Tell(new ServerMessages.ServerStatus(true, AdminState.Drain)));
            Receive<AdminMessages.GetNodes>(_ =>
                Sender.Tell(new AdminMessages.NodeTable([new("h1", "", NodeStatus.Up, 100, 0, queries++ == 0, 0, 0, 0, 1, 1, 0, "")])));
            Receive<INodeQuery>(_ => Sender.Tell(new AdminMessages.ChangeResult(true, "done") { Unreached = ["h3"] }));
        }
    }
}
