using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using HaActors.Actors.Messages;
using HaActors.Net.Redundancy;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Admin;

/// <summary>
/// Counts the lost messages and failed connections that Akka and the serializer publish on the event stream, and reports them with the
/// counters of the redundancy thread. Unauthenticated peers on the cluster port cannot be counted, because Akka.NET only logs them and
/// publishes no event. One per node, created by the guardian; the counts outlive the actor.
/// </summary>
public sealed class CountersActor : ReceiveActor
{
    private static readonly Type[] SubscribedEvents =
    [
        typeof(AssociationErrorEvent), typeof(ClusterMessages.UnreadableMessage), typeof(DeadLetter), typeof(Dropped),
        typeof(UnhandledMessage), typeof(Warning), typeof(Error),
    ];

    // Indexed by Http2Abuse.
    private static readonly string[] Http2AbuseLabels =
        ["http2 against its rules", "http2 resets", "http2 settings and pings", "http2 empty frames", "http2 endless headers"];

    // The metrics need a reply, so the pushed counters stand in for those of a slow worker.
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromMilliseconds(500);

    private readonly EventTally _tally;
    private readonly IRedundancyCounters _redundancy;
    private readonly IDataPlane _dataPlane;

    public CountersActor(EventTally tally, IRedundancyCounters redundancy, IDataPlane dataPlane)
    {
        (_tally, _redundancy, _dataPlane) = (tally, redundancy, dataPlane);
        Receive<AssociationErrorEvent>(failed =>
            tally.Increment("connections", failed.IsInbound ? "refused" : "failed", KindOf(failed.Cause.Message)));
        Receive<ClusterMessages.UnreadableMessage>(message => tally.Increment("messages", "unreadable", message.Manifest));
        Receive<DeadLetter>(letter => tally.Increment("messages", "undelivered", letter.Message.GetType().Name));
        Receive<Dropped>(letter => tally.Increment("messages", "dropped", letter.Message.GetType().Name));
        Receive<UnhandledMessage>(letter => tally.Increment("messages", "unhandled", letter.Message.GetType().Name));
        Receive<Warning>(logged => CountLog(logged, "warning"));
        Receive<Error>(logged => CountLog(logged, "error"));
        Receive<AdminMessages.GetCounters>(_ => ReadTableAsync().PipeTo(Sender, Self));
    }

    public static Props Props(EventTally tally, IRedundancyCounters redundancy, IDataPlane dataPlane) =>
        Akka.Actor.Props.Create(() => new CountersActor(tally, redundancy, dataPlane));

    protected override void PreStart()
    {
        foreach (var type in SubscribedEvents)
            Context.System.EventStream.Subscribe(Self, type);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    /// <summary>
    /// Returns the fixed prefix of an error message. It ends where the details start: at a colon, a bracket or the scheme of an address.
    /// </summary>
    public static string KindOf(string cause)
    {
        var end = cause.IndexOfAny([':', '[', '(', '\n']);
        if (end < 0)
            return cause.TrimEnd('.');

        var words = cause[..end];
        if (cause.AsSpan(end).StartsWith("://", StringComparison.Ordinal) && words.LastIndexOf(' ') is var scheme and > 0)
            words = words[..scheme];

        return words.TrimEnd();
    }

    // Counts only Akka's log events. Events of the product's actors have their own counters or tables.
    private void CountLog(LogEvent logged, string kind)
    {
        if (logged.LogClass?.Namespace?.StartsWith("Akka", StringComparison.Ordinal) == true)
        {
            _tally.Increment(
                "log", kind, logged.Cause is null ? logged.LogClass.Name : $"{logged.LogClass.Name} {logged.Cause.GetType().Name}");
        }
    }

    private async Task<AdminMessages.CounterTable> ReadTableAsync()
    {
        if (!_dataPlane.Silence.IsCompleted)
            await _dataPlane.RefreshCountersAsync().WaitAsync(RefreshTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var adverts = _redundancy.Counters;
        var traffic = _dataPlane.Counters;
        AdminMessages.CounterRow[] own =
        [
            new("adverts", "sent", "", adverts.AdvertsSent),
            new("adverts", "unsent", "", adverts.AdvertsUnsent),
            new("adverts", "received", "", adverts.AdvertsReceived),
            .. adverts.DroppedByReason.Select(dropped => new AdminMessages.CounterRow("adverts", "dropped", dropped.Key, dropped.Value)),
            new("adverts", "late", "", adverts.LateWakeUps),
            new("adverts", "lost", "", adverts.FramesLost),
            new("log", "dropped", "lines of sessions", traffic.LostLogLines),
            new("clients", "waited", "places", traffic.Frontends.Sum(frontend => frontend.FullPauses)),
            new("clients", "waited", "queue", traffic.Frontends.Sum(frontend => frontend.FullQueues)),
            new("clients", "waited", "system", traffic.Frontends.Sum(frontend => frontend.AcceptPauses)),
            new("clients", "half-open", "cookies", traffic.Kernel.Cookies),
            new("clients", "half-open", "dropped", traffic.Kernel.Drops),
            new(
                "clients", "ended", "asked for nothing",
                traffic.Frontends.Sum(frontend => frontend.GetOutcomeCount(SessionOutcome.Evicted))),
            new(
                "clients",
                "ended",
                "no request in time",
                traffic.Frontends.Sum(frontend => frontend.GetOutcomeCount(SessionOutcome.RequestTimeout))),
            new("clients", "ended", "half a body", traffic.Frontends.Sum(frontend => frontend.HalfBodies)),
            .. Http2AbuseLabels.Select((reason, i) =>
                new AdminMessages.CounterRow("clients", "ended", reason, traffic.Frontends.Sum(frontend => frontend.Offences[i]))),
            .. _tally.Read().Select(counter => new AdminMessages.CounterRow(counter.Area, counter.Kind, counter.Reason, counter.Count)),
        ];
        return new AdminMessages.CounterTable(
        [
            .. own.OrderBy(row => row.Area, StringComparer.Ordinal)
                .ThenBy(row => row.Kind, StringComparer.Ordinal)
                .ThenBy(row => row.Reason, StringComparer.Ordinal),
        ]);
    }
}
