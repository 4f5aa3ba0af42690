using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;

namespace HaActors.Host.Tests.Commands;

public sealed class RejoinTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly ActorSystem _system = ActorSystem.Create("rejoin-test");

    public void Dispose() => _system.Terminate().Wait(Timeout);

    [Fact]
    public async Task Status_command_warns_and_other_commands_fail_while_the_node_rejoins_the_cluster()
    {
        var link = new GuardianLink(TimeSpan.Zero);
        link.Attach(_system.DeadLetters, Task.CompletedTask);
        var console = new NodeConsole(link, Timeout, TestReloader.Create());

        var status = await console.ShowAsync("status", "json");

        Assert.True(status.Ok);
        Assert.Contains("\"warning\"", status.Text);
        Assert.Contains("rejoining", status.Text);
        Assert.Equal(
            new CommandResult(false, RejoiningException.Unavailable) { IsTransient = true }, await console.ShowAsync("vip", "table"));
        Assert.Equal(new CommandResult(false, RejoiningException.Unavailable) { IsTransient = true }, await console.UndrainAsync("h1"));
    }

    [Fact]
    public async Task Queries_are_retried_after_an_actor_system_restart_but_commands_are_not()
    {
        var (link, stopped) = (new GuardianLink(Timeout), new TaskCompletionSource());
        link.Attach(_system.ActorOf(Props.Create(() => new Guardian(false))), stopped.Task);
        var console = new NodeConsole(link, Timeout, TestReloader.Create());
        var (interrupted, command) = (console.ShowAsync("node", "json"), console.UndrainAsync("h1"));

        stopped.SetResult();
        var waiting = console.ShowAsync("node", "json");
        link.Attach(_system.ActorOf(Props.Create(() => new Guardian(true))), new TaskCompletionSource().Task);

        Assert.True((await interrupted).Ok);
        Assert.True((await waiting).Ok);
        Assert.Contains("check whether the command took effect", (await command).Text);
    }

    private sealed class Guardian : ReceiveActor
    {
        public Guardian(bool replies)
        {
            Receive<AdminMessages.GetNodes>(_ => replies, _ => Sender.Tell(new AdminMessages.NodeTable([])));
            Receive<AdminMessages.DrainNode>(_ => replies, _ => Sender.Tell(new AdminMessages.ChangeResult(true, "done")));
        }
    }
}
