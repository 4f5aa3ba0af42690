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
