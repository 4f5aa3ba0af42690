using Akka.Actor;
using Akka.Configuration;

namespace HaActors.Engine.Tests;

/// <summary>The product's actors assume that a cancelled timer's message is never delivered.</summary>
public sealed class TimerTests
{
    [Fact]
    public async Task Tick_that_is_queued_when_its_timer_is_cancelled_is_dropped()
    {
        using var system = ActorSystem.Create("timers", ConfigurationFactory.ParseString("akka { loglevel = OFF, stdout-loglevel = OFF }"));
        var probe = new Probe(system);
        var actor = system.ActorOf(Props.Create(() => new CancellingActor(probe.Ref)));

        actor.Tell(new StartAndCancel());
        actor.Tell("end");

        await probe.Expect("end");
    }

    private sealed record StartAndCancel;

    private sealed class CancellingActor : ReceiveActor, IWithTimers
    {
        public CancellingActor(IActorRef to)
        {
            Receive<StartAndCancel>(_ =>
            {
                Timers.StartSingleTimer("key", "stale", TimeSpan.Zero);
                // Gives the tick time to reach the mailbox before the timer is cancelled.
                Thread.Sleep(200);
                Timers.Cancel("key");
            });
            Receive<string>(to.Tell);
        }

        public ITimerScheduler Timers { get; set; } = null!;
    }
}
