using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Config.Syntax;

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
    private readonly KnownMember _own;
    private readonly NameClaim _claim;
    private readonly TaskCompletionSource _retired = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile MemberList _list;
    private volatile bool _isLeaving;
    private volatile bool _isNamedByHost;
    private volatile string? _namesake;
    private volatile string? _displacement;
    private IStateStore<MemberList>? _store;

    /// <param name="stored">In a cluster of copied files, it is ignored if it comes from another cluster or from other addresses.</param>
    public MemberRoster(HostSettings start, MemberList? stored = null)
    {
        var cluster = start.Cluster.Name;
        _isStandalone = start.Cluster.IsStandalone;
        _own = new KnownMember(start.Services.Node.Name, $"{new HostPort($"{start.Services.Node.Address}", start.Cluster.Port)}");
        if (stored is not null && start.Admin.Apply is not null && (stored.Cluster == cluster || start.Cluster.Seeds.IsEmpty))
            _list = stored.WithSeeds(SeedsOf(start)).Observe([_own], [], []) with { Cluster = cluster };
        else if (!_isStandalone && stored?.Cluster == cluster && stored.Endpoints.Contains(_own.Endpoint))
            _list = stored.WithSeeds(SeedsOf(start));
        else
            _list = MemberList.Create(cluster).WithSeeds(SeedsOf(start));

        var former = stored?.Members.FirstOrDefault(member => member.Name == _own.Name && member.Endpoint != _own.Endpoint);
        if (former is not null && !_isStandalone && !IPAddress.IsLoopback(IPEndPoint.Parse(former.Endpoint).Address))
            _namesake = former.Endpoint;
        _claim = new NameClaim(_own.Endpoint, Members: 0, HasMoved: _namesake is not null, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());

        // The operator has changed ha.node.name. The removals of the other name have other stamps.
        if (_list.Self is { } previous && previous.Node != _own.Name)
            _list = _list with { AdmittedAfter = null };
        _list = _list with { IsRetired = stored is { IsRetired: true }, Name = stored?.Name == _own.Name ? _own.Name : null };
        _seedsAtStart = _list.Seeds;
    }

    /// <summary>Raised with the endpoint of a machine that has this node's name, and has to stop.</summary>
    public event Action<string>? CopyRefused;

    public MemberList Current => _list;

    /// <summary>Completes when the running node has to stop: for good, or because of <see cref="Displacement"/>.</summary>
    public Task Retired => _retired.Task;

    /// <summary>
    /// Why this node must not run, if another machine runs under its name. Otherwise null. It is not stored, because the copy of a
    /// machine may replace that machine once it is lost.
    /// </summary>
    public string? Displacement => _displacement;

    /// <summary>Where a node of this name may be running: this node's former address, or one that a peer has reported.</summary>
    public HostPort? Namesake => _namesake is { } endpoint ? HostPort.Parse(endpoint) : null;

    /// <summary>True while the node's name follows the host's. See <see cref="ConfirmName"/>.</summary>
    public bool AwaitsNameConfirmation => _isNamedByHost && _list.Name is null;

    /// <summary>Lists the reachable members. Null while the node starts.</summary>
    public Func<IReadOnlyList<KnownMember>>? ListRunning { private get; set; }

    public Func<ImmutableArray<Removal>> ListRemovals { private get; set; } = () => [];

    /// <summary>True while <c>haactors leave</c> reports the removal to the other nodes.</summary>
    public bool IsLeaving { set => _isLeaving = value; }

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
        Update(list => running.Any(member => member.Endpoint == _own.Endpoint) ? list.Observe(running, failed, forgotten) : list);

    /// <summary>Stores the host's name once a peer has accepted it. Until then, the operator can still correct a duplicate.</summary>
    public void ConfirmName(IReadOnlyList<KnownMember> running)
    {
        if (AwaitsNameConfirmation && running.Contains(_own) && running.Any(member => member.Name != _own.Name))
            Update(list => list with { Name = _own.Name });
    }

    /// <param name="stored">What the store holds now.</param>
    public void Attach(IStateStore<MemberList>? store, MemberList? stored)
    {
        _store = store;
        var hasIdentity = (_list.Self ?? stored?.Self) is not null || (_list.Name ?? stored?.Name) is not null;
        if (hasIdentity && stored?.IsSameAs(_list) != true)
            _ = SaveAsync();
    }

    /// <summary>Returns the failure, or null.</summary>
    public Task<string?> SaveAsync()
    {
        lock (_lock)
            return _store?.SaveAsync(_list) ?? Task.FromResult<string?>($"the node has no state folder; set {StateFolder.Variable}");
    }

    /// <summary>Records whether the cluster holds this node's configuration. Call it for each committed one.</summary>
    public void Enroll(ConfigResult read)
    {
        var isNamedByFile = read.Own?.Root.Find(["ha", "node", "name"]) is ConfigScalar { Text.Length: > 0 };
        var isReachable = read.Settings is { Services.Node.Address: var address } && !IPAddress.IsLoopback(address);
        _isNamedByHost = isReachable && !isNamedByFile;
        Update(list => list with { Name = _isNamedByHost && (list.Name ?? list.Self?.Node) is not null ? _own.Name : null });
        if (read.Settings is not { Admin.Apply: not null } settings)
        {
            Update(list => list with { Self = null, AdmittedAfter = null });
        }
        else if (read.Own is { Files: [var file, ..] } own && (read.Overlay is not null || own.Enrollment is not null) && isReachable)
        {
            Update(list => list with { Self = Enrollment.Of(settings, file) });
        }
    }

    public Introduction Introduce() =>
        new(_own.Name, ListRemovals(), _list.IsRetired) { Claim = CreateClaim(), Running = ListRunning?.Invoke() ?? [] };

    /// <summary>
    /// Stops this node if the other one knows of its removal, or has the better claim to its name. Returns whether the two may form a
    /// cluster.
    /// </summary>
    public bool Meet(Introduction other)
    {
        if (other.IsRetired)
            return false;

        var known = ListRemovals();
        var stamp = other.Removals.Concat(known).Where(removal => removal.Node == _own.Name && removal.Successor != _own.Endpoint)
            .Select(removal => removal.Stamp).DefaultIfEmpty().Max();
        // If the sides of a partition have forgotten each other, obeying both would leave no node.
        var isMutual = known.Any(removal => removal.Node == other.Node && removal.Successor is null);
        if (IsRemovedBy(stamp) && !isMutual)
            Retire();
        else
            Admit(stamp);
        return !_list.IsRetired && AreNamesUnique(other);
    }

    /// <summary>Whether this node may undo a removal of its name, because it was admitted later.</summary>
    public bool MayReturn(long stamp) => !_isLeaving && !_list.IsRetired && !IsRemovedBy(stamp);

    /// <summary>Follows the removals of this node's name, which can also arrive through a member that did not know of them.</summary>
    public void Observe(OperatorIntent intent)
    {
        if (_isLeaving || !intent.Entries.TryGetValue(new IntentKey(IntentKey.Forgotten, _own.Name), out var entry))
            return;
        if (entry.Value.Length > 0 && IsRemovedBy(entry.Stamp))
            Retire();
        else if (_list.AdmittedAfter is not null)
            Admit(entry.Stamp);
    }

    public void Retire()
    {
        lock (_lock)
            _list = _list with { IsRetired = true };
        _ = SaveAsync();
        _retired.TrySetResult();
    }

    private NameClaim CreateClaim() => ListRunning is { } list ? _claim with { Members = Math.Max(1, list().Count) } : _claim;

    private bool AreNamesUnique(Introduction other)
    {
        if (other.Claim is not { } claim || claim.Endpoint == _own.Endpoint)
            return true;
        if (other.Node == _own.Name)
        {
            SettleName(claim);
            return false;
        }

        // A peer may still list a machine that has just failed. Only a reply from that machine stops this node.
        if (other.Running.FirstOrDefault(member => member.Name == _own.Name && member.Endpoint != _own.Endpoint) is { } listed)
        {
            _namesake = listed.Endpoint;
            return false;
        }

        return ListRunning?.Invoke().Any(member => member.Name == other.Node && member.Endpoint != claim.Endpoint) != true;
    }

    private void SettleName(NameClaim other)
    {
        if (CreateClaim().Outranks(other))
        {
            CopyRefused?.Invoke(other.Endpoint);
            return;
        }

        var role = other.HasMoved && !_claim.HasMoved ? "was replaced by its copy" : "is a copy of it";
        _displacement = $"node {_own.Name} is already running at {other.Endpoint}, so this machine {role} and serves nothing. "
            + "To replace that node, stop it and start this one. "
            + "To add this machine, use haactors invite and join, or set another ha.node.name.";
        _retired.TrySetResult();
    }

    private bool IsRemovedBy(long stamp) => _list is { Self: not null, AdmittedAfter: { } admitted } && stamp > admitted;

    private void Admit(long stamp) => Update(list => list with { AdmittedAfter = Math.Max(list.AdmittedAfter ?? 0, stamp) });

    private static ImmutableArray<string> SeedsOf(HostSettings settings) => [.. settings.Cluster.Seeds.Select(seed => $"{seed}")];

    private void Update(Func<MemberList, MemberList> change)
    {
        if (_isStandalone)
            return;
        lock (_lock)
        {
            var before = _list;
            _list = change(before);
            if (!_list.IsSameAs(before) && (_list.NeedsFile || before.NeedsFile))
                _ = SaveAsync();
        }
    }
}
