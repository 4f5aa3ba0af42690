using HaActors.Actors.Commands;
using HaActors.Actors.Intent;

namespace HaActors.Actors.Tests.Intent;

public sealed class IntentActorTests : ActorTest
{
    [Fact]
    public async Task Failed_store_write_at_startup_is_retried_automatically()
    {
        var store = new FailingStore();
        var timings = Timings with { IntentWriteTimeout = TimeSpan.FromMilliseconds(10) };

        Start(IntentActor.Props("h1", new IntentHolder { Store = store }, Services.Time, timings));

        Assert.True(await store.Attempts.WaitAsync(TestTimeout));
        Assert.True(await store.Attempts.WaitAsync(TestTimeout));
    }

    private sealed class FailingStore : IIntentStore
    {
        public SemaphoreSlim Attempts { get; } = new(0);

        public Task<string?> SaveAsync(OperatorIntent intent)
        {
            Attempts.Release();
            return Task.FromResult<string?>("read-only");
        }
    }
}
