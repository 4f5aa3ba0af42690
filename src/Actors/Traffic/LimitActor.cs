using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Actors.Replication;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Replicates the counts of limits, so that a limit applies to all nodes together, and reports and bans the clients that exceed one. The
/// log names some clients each minute; events, which more people can read, give only their number. One per node.
/// </summary>
public sealed class LimitActor : ReplicatedTableActor<LimitCountBatch>
{
    // Of one interval: what is more stays with the data plane, whose clients are refused meanwhile.
    private const int MostHits = 1000;

    // By name, within a minute.
    private const int MostNamed = 20;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ClientGuard _guard;
    private readonly TimeProvider _time;
    private readonly TimeSpan _interval;
    private readonly SortedDictionary<(string Frontend, string Limit), int> _over = [];     // within the minute

    // One discarded batch for each limit that peers have and this node has not, as during a start or reload.
    private readonly Dictionary<(string Frontend, string Limit, string Rule), LimitCountBatch> _unmatched = [];
    private long _minute;
    private int _named;

    public LimitActor(ReplicationContext context, ClientGuard guard, TimeSpan interval)
        : base("limit counts", context)
    {
        (_guard, _time, _interval, _minute) = (guard, context.Time, interval, context.Time.GetTimestamp());

        Receive<Tick>(_ =>
        {
            Share();
            Look();
        });
        Receive<ClientMessages.GetLimits>(_ => Sender.Tell(new ClientMessages.LimitTable([.. guard.Read().Select(Row)])));
    }

    public static Props Props(ReplicationContext context, ClientGuard guard, TimeSpan interval) =>
        Akka.Actor.Props.Create(() => new LimitActor(context, guard, interval));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, _interval);

    protected override IEnumerable<LimitCountBatch> ReadAll() => _guard.ReadCounts();

    protected override void Merge(IReadOnlyList<LimitCountBatch> entries)
    {
        foreach (var batch in entries)
        {
            if (!_guard.TryMergeCounts(batch))
                _unmatched[(batch.Frontend, batch.Limit, batch.Rule)] = batch with { Counts = default };
        }
    }

    private void Share()
    {
        if (!_guard.HasLimits)
            return;

        if (_unmatched.Values.Any(_guard.TryMergeCounts))
        {
            _unmatched.Clear();
            RequestCopies();
        }

        Publish(_guard.TakeChangedCounts());
        foreach (var (frontend, limit) in _guard.SweepCounts())
        {
            ReportBound(
                $"{frontend}/{limit.Name}",
                $"Limit {limit.Name} of frontend {frontend} has too many clients for its size of {limit.Size}, so some are not counted. "
                + $"Raise ha.frontends.{frontend}.limits.{limit.Name}.size.");
        }
    }

    private void Look()
    {
        if (_time.GetElapsedTime(_minute) >= Minute)
            BeginMinute();

        foreach (var hit in _guard.TakeHits(MostHits))
        {
            if (hit.Limit.Then is LimitAction.Ban ban && hit.Network is { } network)
                Context.Parent.Tell(new TrafficMessages.BanClient(network, ban.Time, $"{hit.Frontend}: {hit.Limit.Name}, {hit.Limit.Text}"));

            if (_named++ < MostNamed)
            {
                Log.Warning(
                    "Frontend {0}: {1} is over the limit {2}, {3}: {4}",
                    hit.Frontend, hit.Source, hit.Limit.Name, hit.Limit.Text, hit.Limit.ThenText);
            }

            var count = _over[(hit.Frontend, hit.Limit.Name)] = _over.GetValueOrDefault((hit.Frontend, hit.Limit.Name)) + 1;
            if (count == 1)
                Tell(hit.Frontend, $"a client is over the limit {hit.Limit.Name}, {hit.Limit.Text}: {hit.Limit.ThenText}");
        }
    }

    private void BeginMinute()
    {
        foreach (var ((frontend, limit), count) in _over.Where(over => over.Value > 1))
        {
            Log.Warning("Frontend {0}: {1} clients came to be over the limit {2} within a minute", frontend, count, limit);
            Tell(frontend, $"{count} clients came to be over the limit {limit} within a minute");
        }

        _over.Clear();
        (_minute, _named) = (_time.GetTimestamp(), 0);
    }

    private void Tell(string frontend, string text) => Context.Parent.Tell(new TrafficMessages.FrontendRemarked(frontend, text));

    private static ClientMessages.LimitRow Row(LimitInfo info) => new(info.Frontend, info.Limit.Name, info.Limit.Text, info.Limit.ThenText, info.Refused);

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }
}
