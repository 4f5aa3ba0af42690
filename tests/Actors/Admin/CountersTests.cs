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

public sealed class CountersTests : VirtualTimeTest
{
    private Props CountersProps => CountersActor.Props(Services.Tally, Services.Redundancy, DataPlane);

    private static readonly Address LocalAddress = new("akka.tcp", "ha", "10.77.0.11", 4053);
    private static readonly Address RemoteAddress = new("akka.tcp", "ha", "10.77.0.12", 4053);

    [Fact]
    public void Advert_counters_are_shown_with_drop_reasons()
    {
        ((FakeRedundancyEngine)Services.Redundancy).Counters = new RedundancyCounters(
            7, 5, ImmutableSortedDictionary<string, long>.Empty.Add("BadChecksum", 2), TimeSpan.FromMilliseconds(3), 1)
        {
            AdvertsUnsent = 4,
            FramesLost = 3,
        };

        var rows = RowsOf(Start(CountersProps));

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
    public void Number_of_lost_session_log_lines_is_shown()
    {
        DataPlane.LostLogLines = 3;

        Assert.Contains(new("log", "dropped", "lines of sessions", 3), RowsOf(Start(CountersProps)));
    }

    [Fact]
    public async Task Failed_connections_are_counted_by_cause_and_direction()
    {
        // Uses a system without the serialization check: exceptions cannot be serialized, and these events never leave their node.
        var system = ActorSystem.Create("plain", ConfigurationFactory.ParseString("akka { loglevel = ERROR, stdout-loglevel = ERROR }"));
        var counters = system.ActorOf(CountersProps);
        await ReadAsync();

        foreach (var cause in new[] { "no greeting within 15 s: 10.77.0.66", "no greeting within 15 s: 10.77.0.67" })
        {
            system.EventStream.Publish(
                new AssociationErrorEvent(new InvalidOperationException(cause), LocalAddress, RemoteAddress, true, LogLevel.WarningLevel));
        }

        system.EventStream.Publish(
            new AssociationErrorEvent(
                new InvalidOperationException("Connection refused"), LocalAddress, RemoteAddress, false, LogLevel.WarningLevel));

        // The events are in the actor's mailbox before the query.
        var rows = await ReadAsync();
        await system.Terminate();
        Assert.Contains(new("connections", "refused", "no greeting within 15 s", 2), rows);
        Assert.Contains(new("connections", "failed", "Connection refused", 1), rows);

        async Task<ImmutableArray<AdminMessages.CounterRow>> ReadAsync() =>
            (await counters.Ask<AdminMessages.CounterTable>(AdminMessages.GetCounters.Instance, TestTimeout)).Rows;
    }

    [Fact]
    public void Unreadable_messages_are_counted_by_manifest()
    {
        var counters = Start(CountersProps);
        var serializer =
            (Akka.Serialization.SerializerWithStringManifest)Sys.Serialization.FindSerializerForType(typeof(ClusterMessages.NodeReport));

        serializer.FromBinary([1, 2, 3], "XX9");
        serializer.FromBinary([1, 2, 3], "NR1");
        serializer.FromBinary([1, 2, 3], "XX9");

        Assert.Contains(new("messages", "unreadable", "XX9", 2), RowsOf(counters));
        Assert.Contains(new("messages", "unreadable", "NR1", 1), RowsOf(counters));
    }

    [Fact]
    public void Dead_letters_are_counted_by_type()
    {
        var counters = Start(CountersProps);

        Sys.DeadLetters.Tell("lost", ActorRefs.NoSender);

        Assert.Contains(new("messages", "undelivered", "String", 1), RowsOf(counters));
    }

    [Fact]
    public void Akka_errors_are_counted_but_application_warnings_are_not()
    {
        var counters = Start(CountersProps);

        Sys.EventStream.Publish(new Warning("elsewhere", typeof(CountersTests), "ours"));
        Sys.EventStream.Publish(new Error(new IOException("x"), "remoting", typeof(AssociationErrorEvent), "the engine's"));

        var rows = RowsOf(counters);
        Assert.Contains(rows, row => row.Area == "log" && row.Reason == "AssociationErrorEvent IOException");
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

    private ImmutableArray<AdminMessages.CounterRow> RowsOf(IActorRef counters)
    {
        counters.Tell(AdminMessages.GetCounters.Instance);
        return Expect<AdminMessages.CounterTable>().Rows;
    }
}
