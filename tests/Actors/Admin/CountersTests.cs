using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Admin;

public sealed class CountersTests : ActorTest
{
    private Props CountersProps => CountersActor.Props(Services.Tally, Services.Redundancy, DataPlane);

    private static readonly Address LocalAddress = new("akka.tcp", "ha", "10.77.0.11", 4053);
    private static readonly Address RemoteAddress = new("akka.tcp", "ha", "10.77.0.12", 4053);

    [Fact]
    public async Task Advert_counters_are_shown_with_drop_reasons()
    {
        ((FakeRedundancyEngine)Services.Redundancy).Counters = new RedundancyCounters(
            7, 5, ImmutableSortedDictionary<string, long>.Empty.Add("BadChecksum", 2), TimeSpan.FromMilliseconds(3), 1)
        {
            AdvertsUnsent = 4,
            FramesLost = 3,
        };

        var rows = await RowsAsync(System.ActorOf(CountersProps), _ => true);

        Assert.Equal(
            [
                new("adverts", "dropped", "BadChecksum", 2), new("adverts", "late", "", 1), new("adverts", "lost", "", 3),
                new("adverts", "received", "", 5),
                new("adverts", "sent", "", 7),
                new("adverts", "unsent", "", 4),
            ],
            rows.Where(row => row.Area == "adverts"));
    }

    [Fact]
    public async Task Number_of_lost_session_log_lines_is_shown()
    {
        DataPlane.LostLogLines = 3;

        Assert.Contains(new("log", "dropped", "lines of sessions", 3), await RowsAsync(System.ActorOf(CountersProps), _ => true));
    }

    [Fact]
    public async Task Failed_connections_are_counted_by_cause_and_direction()
    {
        // Uses a system without the serialization check: exceptions cannot be serialized, and these events never leave their node.
        var system = ActorSystem.Create("plain", ConfigurationFactory.ParseString("akka { loglevel = ERROR, stdout-loglevel = ERROR }"));
        var counters = system.ActorOf(CountersProps);
        await RowsAsync(counters, _ => true);

        foreach (var cause in new[] { "no greeting within 15 s: 10.77.0.66", "no greeting within 15 s: 10.77.0.67" })
        {
            system.EventStream.Publish(
                new AssociationErrorEvent(new InvalidOperationException(cause), LocalAddress, RemoteAddress, true, LogLevel.WarningLevel));
        }

        system.EventStream.Publish(
            new AssociationErrorEvent(
                new InvalidOperationException("Connection refused"), LocalAddress, RemoteAddress, false, LogLevel.WarningLevel));

        await RowsAsync(counters, rows => rows.Contains(new("connections", "refused", "no greeting within 15 s", 2)));
        await RowsAsync(counters, rows => rows.Contains(new("connections", "failed", "Connection refused", 1)));
        await system.Terminate();
    }

    [Fact]
    public async Task Unreadable_messages_are_counted_by_manifest()
    {
        var counters = System.ActorOf(CountersProps);
        await RowsAsync(counters, _ => true);
        var serializer =
            (Akka.Serialization.SerializerWithStringManifest)System.Serialization.FindSerializerForType(typeof(ClusterMessages.NodeReport));

        serializer.FromBinary([1, 2, 3], "XX9");
        serializer.FromBinary([1, 2, 3], "NR1");
        serializer.FromBinary([1, 2, 3], "XX9");

        await RowsAsync(
            counters,
            rows => rows.Contains(new("messages", "unreadable", "XX9", 2)) && rows.Contains(new("messages", "unreadable", "NR1", 1)));
    }

    [Fact]
    public async Task Dead_letters_are_counted_by_type()
    {
        var counters = System.ActorOf(CountersProps);
        await RowsAsync(counters, _ => true);

        System.DeadLetters.Tell("lost", ActorRefs.NoSender);

        await RowsAsync(counters, rows => rows.Any(row => row is { Area: "messages", Kind: "undelivered", Reason: "String", Count: 1 }));
    }

    [Fact]
    public async Task Akka_errors_are_counted_but_application_warnings_are_not()
    {
        var counters = System.ActorOf(CountersProps);
        await RowsAsync(counters, _ => true);

        System.EventStream.Publish(new Warning("elsewhere", typeof(CountersTests), "ours"));
        System.EventStream.Publish(new Error(new IOException("x"), "remoting", typeof(AssociationErrorEvent), "the engine's"));

        var rows =
            await RowsAsync(counters, rows => rows.Any(row => row.Area == "log" && row.Reason == "AssociationErrorEvent IOException"));
        Assert.DoesNotContain(rows, row => row.Reason == nameof(CountersTests));
    }

    [Theory]
    [InlineData("Connection refused tcp://ha@10.77.0.12:4053", "Connection refused")]
    [InlineData("Association with remote system akka.tcp://ha@h2:4053 has failed", "Association with remote system")]
    [InlineData("not this remoting's magic: 0x47455420", "not this remoting's magic")]
    [InlineData("Disassociated", "Disassociated")]
    public void Failure_reason_is_stripped_of_addresses_and_other_details(string cause, string kind) =>
        Assert.Equal(kind, CountersActor.KindOf(cause));

    [Fact]
    public void Reasons_beyond_the_counter_limit_are_counted_as_other()
    {
        var tally = new EventTally();
        for (var i = 0; i < EventTally.MaxCounters + 50; i++)
            tally.Increment("messages", "unreadable", $"X{i}");

        tally.Increment("messages", "unreadable", "X0");
        Assert.Equal(EventTally.MaxCounters + 1, tally.Read().Length);
        Assert.Contains(("messages", "unreadable", EventTally.Other, 50L), tally.Read());
        Assert.Contains(("messages", "unreadable", "X0", 2L), tally.Read());
    }

    /// <summary>Polls until the condition holds, because published events pass through a mailbox.</summary>
    private static async Task<ImmutableArray<AdminMessages.CounterRow>> RowsAsync(
        IActorRef counters, Func<ImmutableArray<AdminMessages.CounterRow>, bool> condition)
    {
        using var limit = new CancellationTokenSource(TestTimeout);
        while (true)
        {
            var rows = (await counters.Ask<AdminMessages.CounterTable>(AdminMessages.GetCounters.Instance, TestTimeout)).Rows;
            if (condition(rows))
                return rows;

            await Task.Delay(10, limit.Token);
        }
    }
}
