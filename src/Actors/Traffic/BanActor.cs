using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Actors.Replication;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>Applies, stores and replicates the bans that limits and operators set. One per node.</summary>
public sealed class BanActor : ReplicatedTableActor<Ban>
{
    private const int MostListed = 10_000;

    private static readonly TimeSpan SaveDelay = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ForgetInterval = TimeSpan.FromSeconds(10);

    private readonly string _node;
    private readonly TimeProvider _time;
    private readonly BanBook _book;
    private readonly BanTable _table;
    private readonly IBanStore? _store;
    private bool _isUnsaved;
    private bool _hasDiscarded;

    public BanActor(ReplicationContext context, BanBook book, BanTable table, IBanStore? store)
        : base("bans", context)
    {
        (_node, _time, _book, _table, _store) = (context.Node, context.Time, book, table, store);
        book.Capacity = context.Settings.MaxBans;

        Receive<TrafficMessages.BanClient>(BanForLimit);
        Receive<ClientMessages.AddBan>(Add);
        Receive<ClientMessages.RemoveBan>(Remove);
        Receive<ClientMessages.GetBans>(_ => Sender.Tell(new ClientMessages.BanTable([.. InForce.Take(MostListed).Select(Row)])));
        Receive<Forget>(_ => RemoveExpired());
        Receive<Save>(_ => SaveChanges());
    }

    private DateTimeOffset Now => _time.GetUtcNow();

    private string FullText =>
        $"The ban table is full with {_book.All.Count} networks, so new bans are refused. Raise ha.replication.max-bans and reload.";

    private IEnumerable<Ban> InForce =>
        _book.All.Where(ban => !ban.IsLifted && ban.EndUnixMs > Now.ToUnixTimeMilliseconds()).OrderByDescending(ban => ban.SetUnixMs);

    /// <param name="book">Outlives the actor.</param>
    /// <param name="store">Null if bans are not stored.</param>
    public static Props Props(ReplicationContext context, BanBook book, BanTable table, IBanStore? store) =>
        Akka.Actor.Props.Create(() => new BanActor(context, book, table, store));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Forget), Forget.Instance, ForgetInterval);

    protected override void PostStop() => SaveChanges();

    protected override IEnumerable<Ban> ReadAll() => [.. _book.All];

    protected override bool IsValid(Ban entry) => entry.IsWhole;

    protected override void Merge(IReadOnlyList<Ban> entries)
    {
        foreach (var ban in entries)
            Apply(ban);
    }

    private bool Apply(Ban ban)
    {
        if (_book.IsFull && _book.Of(ban.Parsed!.Value) is null)
        {
            if (!_hasDiscarded)
                ReportBound(_node, FullText);
            _hasDiscarded = true;
            return false;
        }

        if (!_book.Take(ban, _table, Now))
            return false;

        if (!_isUnsaved)
            Timers.StartSingleTimer(nameof(Save), Save.Instance, SaveDelay);
        _isUnsaved = true;
        return true;
    }

    private bool ApplyAndPublish(Ban ban)
    {
        if (!Apply(ban))
            return false;

        Publish([_book.Of(ban.Parsed!.Value)!]);
        return true;
    }

    private void SaveChanges()
    {
        if (_isUnsaved)
            _store?.Write([.. _book.All]);
        _isUnsaved = false;
    }

    private void RemoveExpired()
    {
        if (_book.IsFull)
            ReportBound(_node, FullText);
        _book.Forget(_table, Now);

        // Waiting for a tenth of the table to be free keeps a lasting flood from causing a full copy at every check.
        if (_hasDiscarded && _book.All.Count <= _book.Capacity * 0.9)
        {
            _hasDiscarded = false;
            RequestCopies();
        }
    }

    // A client may go on with connections that it had before an operator banned it for longer.
    private void BanForLimit(TrafficMessages.BanClient client)
    {
        var ban = _book.Next(client.Network, Now, client.Time, _node, client.Cause);
        if (_book.Of(client.Network) is not { IsLifted: false } known || known.EndUnixMs < ban.EndUnixMs)
            ApplyAndPublish(ban);
    }

    private void Add(ClientMessages.AddBan order)
    {
        var ban = _book.Next(order.Network, Now, order.Time, _node, order.Cause);
        if (!ApplyAndPublish(ban))
        {
            Sender.Tell(new AdminMessages.ChangeResult(false, $"{ban.Network} is not banned. {FullText}"));
            return;
        }

        Log.Info("{0} is banned until {1}: {2}", ban.Network, EndOf(ban), ban.Cause);
        Sender.Tell(new AdminMessages.ChangeResult(true, $"{ban.Network} is banned until {EndOf(ban)}; connections that it has go on"));
    }

    private void Remove(ClientMessages.RemoveBan order)
    {
        if (_book.Of(order.Network) is not { IsLifted: false } ban || ban.EndUnixMs <= Now.ToUnixTimeMilliseconds())
        {
            var around = InForce.FirstOrDefault(each => each.Parsed!.Value.Contains(order.Network.BaseAddress));
            Sender.Tell(new AdminMessages.ChangeResult(false, $"{Networks.TextOf(order.Network)} is not banned{(around is null ? "" : $" by itself, but {around.Network} is")}"));
            return;
        }

        ApplyAndPublish(ban with { SetUnixMs = Math.Max(Now.ToUnixTimeMilliseconds(), ban.SetUnixMs + 1), IsLifted = true, Node = _node });
        Log.Info("{0} is banned no longer", ban.Network);
        Sender.Tell(new AdminMessages.ChangeResult(true, $"{ban.Network} is banned no longer"));
    }

    private static string EndOf(Ban ban) => Words.Of(DateTimeOffset.FromUnixTimeMilliseconds(ban.EndUnixMs));

    private static ClientMessages.BanRow Row(Ban ban) =>
        new(ban.Network, EndOf(ban), Words.Of(DateTimeOffset.FromUnixTimeMilliseconds(ban.SetUnixMs)), ban.Node, ban.Cause);

    private sealed class Save : INodeMessage
    {
        public static readonly Save Instance = new();
    }

    /// <summary>Removes expired bans.</summary>
    internal sealed class Forget : INodeMessage
    {
        public static readonly Forget Instance = new();
    }
}
