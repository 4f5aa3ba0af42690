using System.Text.RegularExpressions;
using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests.Reloads;

public sealed class ReloadedActorsTests : IAsyncLifetime
{
    private readonly List<TestNode> _nodes = [];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Task.WhenAll(_nodes.Select(node => node.System.Terminate()));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Node_equals_a_fresh_one_after_random_reloads(int seed)
    {
        var random = new Random(seed);
        var settings = Samples.Settings("h1", Samples.Vips(2));
        var reloaded = await StartAsync(settings);
        var children = ChildrenOf(reloaded.Guardian);
        var drain = new ServerMessages.DrainAddress("127.0.0.1:8082", true);
        Assert.True((await reloaded.AskAsync<AdminMessages.ChangeResult>(drain)).Accepted);
        for (var i = 0; i < 25; i++)
            await ReloadAsync(reloaded, settings = Change(settings, random));

        var fresh = await StartAsync(settings with { Revision = 1 }, reloaded.Intent.Current);

        await AssertBecomeEqualAsync(fresh, reloaded, settings);
        // Only the checks that are still running notice this.
        _nodes.ForEach(node => node.Probes.Set("s1", ProbeCode.L4CON));
        await Poll.UntilAsync(
            async () => (await DescribeAsync(fresh, settings)).Contains("app s1 127.0.0.1:8081 down"), "the fresh node finds s1 down");
        await AssertBecomeEqualAsync(fresh, reloaded, settings);
        Assert.Equal(children, ChildrenOf(reloaded.Guardian));
    }

    [Fact]
    public async Task Change_of_one_backend_replaces_no_actor_of_another_object()
    {
        var other = Samples.Backend with { Name = "other" };
        var settings = Samples.Settings("h1", Samples.Vips(2)) with { Backends = [Samples.Backend, other] };
        var node = await StartAsync(settings);
        var before = DescendantsOf(node.Guardian).ToList();

        await ReloadAsync(node, settings with { Revision = 2, Backends = [Samples.Backend, other with { PreferLocal = true }] });

        Assert.All(before.Except(DescendantsOf(node.Guardian)), replaced => Assert.Contains("other", replaced.Path.Name));
    }

    private static NodeConfiguration Change(NodeConfiguration settings, Random random)
    {
        var name = $"b{random.Next(5)}";
        var others = settings.Backends.RemoveAll(backend => backend.Name == name);
        settings = settings with { Revision = settings.Revision + 1 };
        return random.Next(8) switch
        {
            0 => settings with { Vips = [.. Samples.Vips(4).Where(_ => random.Next(3) > 0)] },
            1 => settings with { Node = settings.Node with { Weight = random.Next(1, 200) } },
            2 => settings with { Frontends = [Samples.Frontend with { Name = $"f{random.Next(3)}" }] },
            3 => settings with { Backends = others },
            _ => settings with { Backends = others.Insert(random.Next(others.Length + 1), CreateBackend(name, random)) },
        };
    }

    private static BackendSettings CreateBackend(string name, Random random)
    {
        ServerHealthSettings[] kinds =
        [
            ServerHealthSettings.None,
            ServerHealthSettings.None,
            ServerHealthSettings.None with { Track = [new ServerName("app", "s1")] },
            ServerHealthSettings.None with { Agent = new AgentSettings(null, 9999, TimeSpan.FromMilliseconds(50), "") },
        ];
        var servers = Enumerable.Range(1, random.Next(1, 4)).Select(i =>
            new ServerSettings($"s{i}", $"127.0.0.{random.Next(1, 3)}", 8080 + i, random.Next(1, 3), false)
            {
                Health = kinds[random.Next(kinds.Length)],
            });
        return Samples.Backend with
        {
            Name = name,
            Check = random.Next(4) == 0 ? null : Samples.Check,
            Http = new() { Route = random.Next(4) == 0 ? null : new(RouteTarget.Servers) },
            Servers = [.. servers],
        };
    }

    private static async Task AssertBecomeEqualAsync(TestNode fresh, TestNode reloaded, NodeConfiguration settings)
    {
        var (expected, actual) = ("", "");
        var timeout = await Record.ExceptionAsync(() => Poll.UntilAsync(
            async () => (expected = await DescribeAsync(fresh, settings)) == (actual = await DescribeAsync(reloaded, settings)), "equal"));
        Assert.True(timeout is null, $"{timeout?.Message}\nfresh:\n{expected}\nreloaded:\n{actual}");
    }

    private static async Task<string> DescribeAsync(TestNode node, NodeConfiguration settings)
    {
        var tables = await node.AskAsync<AdminMessages.Overview>(new AdminMessages.GetOverview());
        var pools = settings.Backends.SelectMany(backend => node.DataPlane.Pools.GetValueOrDefault(backend.Name)?.Servers ?? []);
        string[] lines =
        [
            // Supervisors number the children that they replace.
            .. DescendantsOf(node.Guardian).Select(actor => Regex.Replace(actor.Path.ToStringWithoutAddress(), @"[-+.:~]\d+$", "")).Order(),
            .. tables.Vips.Select(row => $"{row.Name} {row.Owner} {row.State} {row.Ranking}"),
            .. tables.Nodes.Select(row => $"{row.Name} {row.Status} {row.Weight} {row.Vips}"),
            .. tables.Servers.Select(row => $"{row.Backend} {row.Server} {row.Address} {row.State} {row.Admin} {row.Weight}"),
            .. tables.Health.Select(row => $"{row.Backend} {row.Server} {row.Node} {row.State}"),
            .. tables.Traffic.Select(row => $"{row.Type} {row.Backend} {row.Name}"),
            .. tables.Problems.Select(row => row.KindName),
            .. pools.Select(server => $"{server.Name} {server.Address} {server.Weight}"),
            .. node.DataPlane.Frontends.Keys,
        ];
        return string.Join('\n', lines);
    }

    private static List<IActorRef> ChildrenOf(IActorRef actor) => [.. ((ActorRefWithCell)actor).Children.Order()];

    private static IEnumerable<IActorRef> DescendantsOf(IActorRef actor) => ChildrenOf(actor).SelectMany(DescendantsOf).Prepend(actor);

    private static async Task ReloadAsync(TestNode node, NodeConfiguration next) =>
        Assert.Null((await node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(next))).Failure);

    private async Task<TestNode> StartAsync(NodeConfiguration settings, OperatorIntent? intent = null)
    {
        var node = TestNode.Start("h1", TestPorts.Next(), new FakeLan(), [], new(), Samples.Backend, intent: intent, settings: settings);
        _nodes.Add(node);
        node.Probes.Set("s3", ProbeCode.L4CON);
        node.Probes.Agents["s2"] = "maint";
        node.Join(node.Address);
        await node.AskAsync<GuardianMessages.StartResult>(GuardianMessages.GetStartResult.Instance);
        return node;
    }
}
