using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Config;

namespace HaActors.Host.State;

/// <summary>
/// Keeps this node's <see cref="MemberList"/> current and stored, so that the seeds matter only for the first contact. One per process.
/// Thread-safe.
/// </summary>
internal sealed class MemberRoster
{
    private readonly Lock _lock = new();
    private readonly ImmutableArray<string> _seedsAtStart;
    private readonly bool _isStandalone;
    private readonly string _own;
    private volatile MemberList _list;

    /// <param name="stored">Ignored if it comes from another cluster, or from a backup of machines with other addresses.</param>
    public MemberRoster(HostSettings start, MemberList? stored = null)
    {
        _seedsAtStart = SeedsOf(start);
        _isStandalone = start.Cluster.IsStandalone;
        _own = $"{new HostPort($"{start.Services.Node.Address}", start.Cluster.Port)}";
        _list = !_isStandalone && stored?.Cluster == start.Cluster.Name && stored.Endpoints.Contains(_own)
            ? stored.WithSeeds(_seedsAtStart)
            : new MemberList(MemberList.CurrentVersion, start.Cluster.Name, _seedsAtStart, [], []);
    }

    public IStateStore<MemberList>? Store { private get; set; }

    /// <summary>
    /// The nodes that count toward a majority, in the order in which they may form a cluster. A seed that a reload has added counts only
    /// once it has joined, because the machine may not exist yet.
    /// </summary>
    public ImmutableArray<HostPort> Nodes
    {
        get
        {
            var list = _list;
            var nodes = list.Seeds.Intersect(_seedsAtStart).Except(list.Removed).Union(list.Endpoints);
            var ordered = list.DiffersFromSeeds ? nodes.Order(StringComparer.Ordinal) : list.Seeds.Intersect(nodes);
            return [.. ordered.Select(HostPort.Parse)];
        }
    }

    /// <summary><see cref="Nodes"/> with their names. Also lists a node that is alone.</summary>
    public ImmutableArray<KnownMember> Named =>
        [.. _list.Members.UnionBy(Nodes.Select(node => new KnownMember($"{node}", $"{node}")), member => member.Endpoint)];

    /// <summary>The addresses at which this node looks for its cluster.</summary>
    public ImmutableArray<HostPort> Contacts => [.. Nodes.Union(_list.Seeds.Select(HostPort.Parse))];

    /// <summary>Returns a configuration whose actors expect <see cref="Nodes"/>.</summary>
    public ConfigResult ApplyTo(ConfigResult read) => read.Settings is { } settings
        ? read with { Settings = settings with { Services = settings.Services with { Seeds = [.. Nodes.Select(node => $"{node}")] } } }
        : read;

    public string? NameOf(string endpoint) => _list.Members.FirstOrDefault(member => member.Endpoint == endpoint)?.Name;

    public void OnReloaded(HostSettings next) => Update(list => list.WithSeeds(SeedsOf(next)));

    /// <inheritdoc cref="MemberList.Observe"/>
    public void Observe(IReadOnlyList<KnownMember> running, IEnumerable<KnownMember> failed, IEnumerable<string> forgotten) =>
        // A node that is not among the members, for example because its name is taken, could otherwise strike itself from the list.
        Update(list => running.Any(member => member.Endpoint == _own) ? list.Observe(running, failed, forgotten) : list);

    private static ImmutableArray<string> SeedsOf(HostSettings settings) => [.. settings.Cluster.Seeds.Select(seed => $"{seed}")];

    private void Update(Func<MemberList, MemberList> change)
    {
        if (_isStandalone)
            return;
        lock (_lock)
        {
            var before = _list;
            _list = change(before);
            if (!_list.IsSameAs(before) && (_list.DiffersFromSeeds || before.DiffersFromSeeds))
                _ = Store?.SaveAsync(_list);
        }
    }
}
