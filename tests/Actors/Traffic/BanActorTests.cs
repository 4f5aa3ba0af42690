using System.Net;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Limits;

namespace HaActors.Actors.Tests.Traffic;

public sealed class BanActorTests : ActorTest
{
    private static readonly IPNetwork Client = IPNetwork.Parse("192.0.2.1/32");
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly SlowStore _store = new();

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, null)]
    [InlineData(false, "disk full")]
    public void Ban_command_is_acknowledged_only_after_the_save_has_finished(bool lifts, string? failure)
    {
        var actor = StartActor();
        actor.Tell(new TrafficMessages.BanClient(Client, Hour, "test"));

        actor.Tell(lifts ? new ClientMessages.RemoveBan(Client) : new ClientMessages.AddBan(Client, Hour, "test"));
        actor.Tell(ClientMessages.GetBans.Instance);

        Assert.IsType<ClientMessages.BanTable>(Expect<object>());
        Assert.Equal(lifts, Assert.Single(_store.Bans).IsLifted);
        _store.Saved.SetResult(failure);
        var result = Expect<AdminMessages.ChangeResult>();
        Assert.Equal((true, failure), (result.Accepted, result.Text.Split('\n').ElementAtOrDefault(1)));
    }

    [Theory]
    [InlineData("login", "abuse")]
    [InlineData("abuse", "login")]
    [InlineData(null, null)]
    public void Removal_lifts_only_the_ban_with_its_reason_or_else_all(string? reason, string? remaining)
    {
        _store.Saved.SetResult(null);
        var actor = StartActor();
        actor.Tell(new ClientMessages.AddBan(Client, 24 * Hour, "abuse"));
        Assert.DoesNotContain("another", Expect<AdminMessages.ChangeResult>().Text);
        actor.Tell(new ClientMessages.AddBan(Client, Hour, "login"));
        Assert.EndsWith(": abuse", Expect<AdminMessages.ChangeResult>().Text);

        actor.Tell(new ClientMessages.RemoveBan(Client, reason));
        Assert.True(Expect<AdminMessages.ChangeResult>().Accepted);

        actor.Tell(ClientMessages.GetBans.Instance);
        Assert.Equal(remaining, Expect<ClientMessages.BanTable>().Rows.SingleOrDefault()?.Cause);
    }

    private IActorRef StartActor() => Start(BanActor.Props(Replication, Services.Bans, DataPlane.Guard.Bans, _store));

    private sealed class SlowStore : IStateStore<IReadOnlyCollection<Ban>>
    {
        public TaskCompletionSource<string?> Saved { get; } = new();

        public IReadOnlyCollection<Ban> Bans { get; private set; } = [];

        public Task<string?> SaveAsync(IReadOnlyCollection<Ban> bans)
        {
            Bans = bans;
            return Saved.Task;
        }
    }
}
