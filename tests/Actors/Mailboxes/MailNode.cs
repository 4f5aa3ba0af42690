using System.Text;
using HaActors.Actors.Mailboxes;
using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Mailboxes;

/// <summary>Delivers values in order, each after its own delay.</summary>
internal sealed class Delayed<T>(T initial)
{
    private readonly Queue<(double Due, T Value)> _pending = [];
    private T _value = initial;

    public void Set(T value, double due) => _pending.Enqueue((due, value));

    public T Read(double now)
    {
        while (_pending.TryPeek(out var next) && next.Due <= now)
            _value = _pending.Dequeue().Value;
        return _value;
    }
}

/// <summary>A worker: its sessions, and the orders that it has yet to apply.</summary>
internal sealed class MailWorker
{
    public UserDirectory Users { get; set; } = UserDirectory.Empty;

    public HashSet<(string User, string Host)> Sessions { get; } = [];

    /// <returns>The sessions that it has closed.</returns>
    public List<(string User, string Host)> Apply(PlacementOrder order)
    {
        Users = Users.With(order);
        var closed = Sessions.Where(session => !Users.Current!.Allows(Encoding.UTF8.GetBytes(session.User), session.Host)).ToList();
        Sessions.ExceptWith(closed);
        return closed;
    }
}

/// <summary>A node of a <see cref="MailWorld"/>: the real agent, with models of the actor, the disk and the workers.</summary>
internal sealed class MailNode(string name, MailWorld world, MailboxRules rules)
{
    private readonly Queue<(double Due, PlacementOrder Order)> _orders = [];
    private StoredMailboxes _disk = StoredMailboxes.None;
    private PlacementOrder? _sent;
    private MailPeer? _published;
    private double _joinsAt;

    public string Name => name;

    public MailboxRules Rules { get; private set; } = rules;

    /// <summary>Null while the node's process does not run.</summary>
    public PlacementAgent? Agent { get; private set; }

    /// <summary>The last one accepts the clients.</summary>
    public List<MailWorker> Workers { get; } = [];

    public bool IsUpgrading { get; set; }

    /// <summary>What this node has heard of each peer; null while it does not count that peer as reachable.</summary>
    public Dictionary<string, Delayed<MailPeer?>> Heard { get; } = [];

    /// <summary>The results of its checks, by host.</summary>
    public Dictionary<string, Delayed<bool>> Checks { get; } = [];

    public Delayed<string[]> Drains { get; } = new([]);

    public void Start()
    {
        Agent = new PlacementAgent(name, _disk);
        Agent.Configure(Rules, world.UnixMs);
        Workers.Add(new MailWorker());
        IsUpgrading = false;
        _sent = null;
        _joinsAt = world.Now + world.Between(0.5, 3);
    }

    /// <param name="keepsWorkers">True for an upgrade.</param>
    /// <param name="noticedAfter">The seconds until the peers count the node as gone.</param>
    public void Stop(bool keepsWorkers, double noticedAfter)
    {
        Agent = null;
        _orders.Clear();
        if (!keepsWorkers)
            Workers.Clear();
        Publish(null, noticedAfter);
    }

    public void Reload(MailboxRules next)
    {
        Rules = next;
        Agent?.Configure(next, world.UnixMs);
    }

    public void Step()
    {
        if (Agent is null)
            return;

        var now = TimeSpan.FromSeconds(world.Now);
        while (_orders.TryPeek(out var next) && next.Due <= world.Now)
        {
            var closed = Workers.SelectMany(worker => worker.Apply(next.Order)).ToList();
            world.OnClosed(closed);
            Agent.OnApplied(_orders.Dequeue().Order, closed.Count, now);
        }

        var isMember = world.Now >= _joinsAt;
        Agent.Step(new PlacementInput(now, isMember ? ListPeers() : null, [.. Rules.Hosts.Select(Observe)]));
        _disk = Agent.Stored;
        if (Agent.Order is { } order && order != _sent)
            _orders.Enqueue((world.Now + world.Between(0, world.Chance(0.1) ? 3 : 0.2), _sent = order));
        if (Agent.Missing is var (digest, peer) && world.Find(peer).Agent?.Library.ReadPage(Agent.Library.Request(digest)) is { } page)
            Agent.Library.TryAddPage(page);
        if (isMember)
            Publish(new MailPeer(name, Agent.Report, IsUpgrading), world.Between(0, world.Chance(0.1) ? 1.5 : 0.2));
    }

    // A node that joins learns all members at once, and their reports only later.
    private List<MailPeer> ListPeers() =>
    [
        .. from other in world.Nodes
           where other != this && !world.IsCut(name, other.Name)
           let heard = Heard[other.Name].Read(world.Now)
           let isNew = other._published is not null && (world.Now < _joinsAt + 1 || heard is null)
           where isNew || heard is not null
           select isNew ? new MailPeer(other.Name, MailboxReport.Starting) : heard,
    ];

    private HostObservation Observe(MailHost host) =>
        new(host.Name, Checks[host.Name].Read(world.Now), Drains.Read(world.Now).Contains(host.Name));

    private void Publish(MailPeer? state, double delay)
    {
        if (state == _published)
            return;
        _published = state;
        foreach (var other in world.Nodes.Where(other => other != this))
            other.Heard[name].Set(state, world.Now + (delay * world.Between(0.5, 1)));
    }
}
