using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;

namespace HaActors.Engine.Tests;

/// <summary>The product's actors assume that a cancelled timer's message is never delivered.</summary>
public sealed class TimerTests() : TestKit("""
    akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
    akka.test.testkit.startup-timeout = 60s
    """)
{
    [Theory]
    [InlineData(true, "end")]
    [InlineData(false, "tick")]
    public void Timer_message_already_in_the_mailbox_is_dropped_only_if_the_timer_is_cancelled(bool cancels, string first)
    {
        Sys.ActorOf(Props.Create(() => new TimerActor(TestActor))).Tell(new QueueTick(cancels));

        ExpectMsg(first, Probe.TestTimeout);
    }

    private sealed record QueueTick(bool Cancels);

    private sealed class TimerActor : ReceiveActor, IWithTimers
    {
        public TimerActor(IActorRef observer)
        {
            Receive<QueueTick>(command =>
            {
                Timers.StartSingleTimer("key", "tick", TimeSpan.FromSeconds(1));
                ((TestScheduler)Context.System.Scheduler).Advance(TimeSpan.FromSeconds(1));
                Self.Tell("end");
                if (command.Cancels)
                    Timers.Cancel("key");
            });
            Receive<string>(observer.Tell);
        }

        public ITimerScheduler Timers { get; set; } = null!;
    }
}
