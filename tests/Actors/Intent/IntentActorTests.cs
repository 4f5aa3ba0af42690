using Akka.Actor;
using HaActors.Actors.Commands;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;

namespace HaActors.Actors.Tests.Intent;

public sealed class IntentActorTests : ActorTest
{
    [Fact]
    public async Task Store_is_tested_at_startup()
    {
        var store = new FailingStore();

        Start(IntentActor.Props("h1", new IntentHolder { Store = store }, Services.Time, Timings));

        Assert.True(await store.Attempts.WaitAsync(TestTimeout));
    }

    [Fact]
    public async Task Confirmation_follows_the_new_intent_through_the_guardian()
    {
        var store = new FailingStore();
        var guardian = Start(IntentActor.Props("h1", new IntentHolder { Store = store }, Services.Time, Timings));
        Assert.True(await store.Attempts.WaitAsync(TestTimeout));
        var drain = new IntentValue(new IntentKey(IntentKey.Drain, "h1"), "yes");

        System.ActorSelection(guardian.Path / "child").Tell(new IntentMessages.Write(7, [drain]), ActorRefs.NoSender);

        Assert.Equal("yes", Expect<OperatorIntent>().ValueOf(drain.Key));
        Assert.Equal(7, Expect<IntentMessages.Written>().Id);
    }

    private sealed class FailingStore : IStateStore<OperatorIntent>
    {
        public SemaphoreSlim Attempts { get; } = new(0);

        public Task<string?> SaveAsync(OperatorIntent intent)
        {
            Attempts.Release();
            return Task.FromResult<string?>("read-only");
        }
    }
}
