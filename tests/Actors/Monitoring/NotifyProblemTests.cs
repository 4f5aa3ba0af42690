using HaActors.Actors.Events;
using HaActors.Actors.Messages;
using HaActors.Net.Health.Programs;
using HaActors.Tests.Shared;

namespace HaActors.Actors.Tests.Monitoring;

public sealed class NotifyProblemTests : ActorTest
{
    [Fact]
    public async Task Failed_notify_program_is_reported_as_a_problem_until_a_later_notify_program_succeeds()
    {
        using var queues = new NotifyQueues(new ProgramRunner());
        Start(NotifyActor.Props(queues, Services.Problems));

        queues.Run("web", "notify-master", ["/bin/false"], [], TestTimeout);
        queues.Run("web", "notify", ["/bin/true"], [], TestTimeout);
        queues.Run("web", "notify", ["/bin/false"], [], TestTimeout);
        Expect<EventMessages.NotifyFailed>(failed => failed.Text.StartsWith("notify failed", StringComparison.Ordinal));
        Assert.Equal(["web", "web notify"], Services.Problems.Current.Select(problem => problem.Subject));

        queues.Run("web", "notify-backup", ["/bin/true"], [], TestTimeout);
        await Poll.UntilAsync(() => Services.Problems.Current is [{ Subject: "web notify" }]);
    }
}
