using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Bans clients on all nodes: takes the words of limits and operators, and tells the peers in batches. Who comes, or comes back into reach, is told of all
/// bans, so that neither a restart nor a partition lifts one. One per node, created by the guardian; its peers are the actors of the same path.
/// </summary>
public sealed class BanActor : ReceiveActor, IWithTimers
{
    /// <summary>A ban is below 400 bytes in JSON, and a message below 128 kB.</summary>
    public const int MostPerMessage = 250;

    private const int MostListed = 10_000;

    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ForgetInterval = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ServiceSettings _settings;
    private readonly NodeServices _services;
    private readonly NodeTimings _timings;
    private readonly Dictionary<Address, BanMail> _mail = [];
    private readonly List<Ban> _news = [];
    private NodeView? _view;
    private long _number;
    private bool _isUnsaved;

    public BanActor(ServiceSettings settings, NodeServices services, NodeTimings timings)
    {
        (_settings, _services, _timings, _number) = (settings, services, timings, services.Time.GetTimestamp());

        Receive<ClusterPicture>(picture => ViewChanged(picture.View));
        Receive<TrafficMessages.BanClient>(BanForLimit);
        Receive<ClusterMessages.Bans>(Learn);
        Receive<ClusterMessages.BansTaken>(taken =>
        {
            foreach (var mail in _mail.Values)
                mail.Taken(taken.Number);
        });
        Receive<ClientMessages.AddBan>(Add);
        Receive<ClientMessages.RemoveBan>(Remove);
        Receive<ClientMessages.GetBans>(_ => Sender.Tell(new ClientMessages.BanTable([.. InForce.Take(MostListed).Select(Row)])));
        Receive<Tick>(_ => TellPeers());
        Receive<Forget>(_ => Book.Forget(Table, Now));
        Receive<Save>(_ =>
        {
            if (_isUnsaved)
                _services.BanStore?.Write([.. Book.All]);
            _isUnsaved = false;
        });
        Receive<ClusterMessages.Unreadable>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private BanBook Book => _services.Bans;

    private BanTable Table => _services.DataPlane.Guard.Bans;

    private DateTimeOffset Now => _services.Time.GetUtcNow();

    private string Node => _settings.Node.Name;

    private IEnumerable<Ban> InForce =>
        Book.All.Where(ban => !ban.IsLifted && ban.EndUnixMs > Now.ToUnixTimeMilliseconds()).OrderByDescending(ban => ban.SetUnixMs);

    public static Props Props(ServiceSettings settings, NodeServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new BanActor(settings, services, timings));

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(nameof(Forget), Forget.Instance, ForgetInterval);
        Timers.StartPeriodicTimer(nameof(Save), Save.Instance, SaveInterval);
    }

    private void ViewChanged(NodeView view)
    {
        var known = _view?.PeersInReach.ToDictionary(node => node.Address, node => node.Incarnation) ?? [];
        _view = view;
        var peers = view.PeersInReach.ToDictionary(node => node.Address, node => node.Incarnation);
        foreach (var gone in _mail.Keys.Where(address => !peers.ContainsKey(address)).ToList())
            _mail.Remove(gone);

        foreach (var (address, incarnation) in peers)
        {
            if (known.GetValueOrDefault(address) != incarnation)
                _mail[address] = new BanMail(Batches(Book.All));
        }

        TellSoon();
    }

    private void Learn(ClusterMessages.Bans said)
    {
        foreach (var ban in said.Entries)
            _isUnsaved |= Book.Take(ban, Table, Now);

        Sender.Tell(new ClusterMessages.BansTaken(said.Number));
    }

    private void Say(Ban ban)
    {
        if (!Book.Take(ban, Table, Now))
            return;

        _news.Add(Book.Of(ban.Parsed!.Value)!);
        _isUnsaved = true;
        TellSoon();
    }

    // A client may go on with connections that it had before an operator banned it for longer.
    private void BanForLimit(TrafficMessages.BanClient client)
    {
        var ban = Book.Next(client.Network, Now, client.Time, Node, client.Cause);
        if (Book.Of(client.Network) is not { IsLifted: false } known || known.EndUnixMs < ban.EndUnixMs)
            Say(ban);
    }

    private void TellPeers()
    {
        ClusterMessages.Bans[] news = [.. Batches(_news)];
        _news.Clear();
        foreach (var (address, mail) in _mail)
        {
            foreach (var batch in news)
                mail.Add(batch);

            foreach (var message in mail.Next(ref _number))
                Context.OnNode(address).Tell(message);
        }

        TellSoon();
    }

    private void TellSoon()
    {
        if ((_news.Count > 0 || _mail.Values.Any(mail => !mail.IsEmpty)) && !Timers.IsTimerActive(nameof(Tick)))
            Timers.StartSingleTimer(nameof(Tick), Tick.Instance, _timings.LimitInterval);
    }

    private void Add(ClientMessages.AddBan order)
    {
        var ban = Book.Next(order.Network, Now, order.Time, Node, order.Cause);
        if (Book.Of(order.Network) is null && Book.All.Count >= BanBook.Most)
        {
            Sender.Tell(new AdminMessages.ChangeResult(false, $"{ban.Network}: there are {BanBook.Most} bans already"));
            return;
        }

        Say(ban);
        _log.Info("{0} is banned until {1}: {2}", ban.Network, EndOf(ban), ban.Cause);
        Sender.Tell(new AdminMessages.ChangeResult(true, $"{ban.Network} is banned until {EndOf(ban)}; connections that it has go on"));
    }

    private void Remove(ClientMessages.RemoveBan order)
    {
        if (Book.Of(order.Network) is not { IsLifted: false } ban || ban.EndUnixMs <= Now.ToUnixTimeMilliseconds())
        {
            var around = InForce.FirstOrDefault(each => each.Parsed!.Value.Contains(order.Network.BaseAddress));
            Sender.Tell(new AdminMessages.ChangeResult(false, $"{Networks.TextOf(order.Network)} is not banned{(around is null ? "" : $" by itself, but {around.Network} is")}"));
            return;
        }

        Say(ban with { SetUnixMs = Math.Max(Now.ToUnixTimeMilliseconds(), ban.SetUnixMs + 1), IsLifted = true, Node = Node });
        _log.Info("{0} is banned no longer", ban.Network);
        Sender.Tell(new AdminMessages.ChangeResult(true, $"{ban.Network} is banned no longer"));
    }

    private static IEnumerable<ClusterMessages.Bans> Batches(IEnumerable<Ban> bans) => bans.Chunk(MostPerMessage).Select(chunk => new ClusterMessages.Bans([.. chunk]));

    private static string EndOf(Ban ban) => Words.Of(DateTimeOffset.FromUnixTimeMilliseconds(ban.EndUnixMs));

    private static ClientMessages.BanRow Row(Ban ban) =>
        new(ban.Network, EndOf(ban), Words.Of(DateTimeOffset.FromUnixTimeMilliseconds(ban.SetUnixMs)), ban.Node, ban.Cause);

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }

    private sealed class Save : INodeMessage
    {
        public static readonly Save Instance = new();
    }

    private sealed class Forget : INodeMessage
    {
        public static readonly Forget Instance = new();
    }
}
