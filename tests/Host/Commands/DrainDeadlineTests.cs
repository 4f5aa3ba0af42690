using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Commands;

public sealed class DrainDeadlineTests
{
    [Theory]
    [InlineData(8, VipSpread.None, "; its connections to v1 are reset after 8s (drain-timeout)")]
    [InlineData(0, VipSpread.None, "; its connections to v1 are reset at the move (drain-timeout)")]
    [InlineData(8, VipSpread.Clients, "")]
    public void Drain_names_its_deadline(int seconds, VipSpread spread, string text) => Assert.Equal(
        text, NodeDrain.DescribeDeadline([Samples.Vip("v1") with { DrainTimeout = TimeSpan.FromSeconds(seconds), Spread = spread }]));

    [Fact]
    public async Task Wait_counts_the_connections_of_other_programs_and_reports_only_its_own_resets()
    {
        using var system = ActorSystem.Create("deadline", "akka.loglevel = ERROR");
        var console = new NodeConsole(system.ActorOf(Props.Create(() => new Guardian())), TimeSpan.FromSeconds(30), TestReloader.Create());

        var result = await console.DrainAsync("h1", "yes", "1ms", _ => { }, default);

        Assert.Matches("2 connections left.*the drain has reset 3 connections", result.Text);
    }

    private sealed class Guardian : ReceiveActor
    {
        public Guardian()
        {
            var resets = 10;
            Receive<StatusMessages.GetService>(_ => Sender.Tell(new StatusMessages.ServiceReport([], [])
            {
                Kept = ImmutableDictionary<string, KeptConnections>.Empty.Add("h1", new([new("v1", 2)], resets)),
            }));
            Receive<AdminMessages.GetNodes>(_ =>
                Sender.Tell(new AdminMessages.NodeTable([new("h1", "", NodeStatus.Up, 100, 0, true, 0, 0, 0, 1, 1, 0, "")])));
            Receive<AdminMessages.DrainNode>(_ =>
            {
                resets += 3;
                Sender.Tell(new AdminMessages.ChangeResult(true, "done"));
            });
        }
    }
}
