using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Discovery;

/// <summary>
/// Polls the discovery source of each backend and stores the results in <see cref="DiscoveredServers"/>. Lists from Docker are replicated,
/// because each node sees only its own Docker engine. One per node, created by the guardian.
/// </summary>
internal sealed class DiscoveryActor : ReplicatedTableActor<DiscoveredList>
{
    // The interval at which a discovered server list is published and stored again even if it has not changed.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);

    // A peer's list is kept this long, because containers usually keep running while their node restarts. Health checks detect the
    // containers that have stopped.
    private static readonly TimeSpan PeerListLifetime = TimeSpan.FromHours(1);

    private readonly ReplicationContext _context;
    private readonly DiscoveredServers _lists;
    private readonly RetainedClusterState _cluster;
    private readonly Dictionary<string, (BackendSettings Backend, ServerSource Source)> _sources = [];
    private NodeConfiguration _settings;

    public DiscoveryActor(
        NodeConfiguration settings, ReplicationContext context, DiscoveredServers lists, IntentHolder intent, RetainedClusterState cluster)
        : base("discovered servers", context)
    {
        (_settings, _context, _lists) = (settings, context, lists);
        _cluster = cluster;

        Receive<LookupDue>(due => LookUp(due.Backend));
        Receive<LookupEnded>(ended =>
        {
            if (_sources.TryGetValue(ended.Backend, out var current) && current.Source == ended.Source)
                OnLookupEnded(current.Backend, ended.Lookup);
        });
        Receive<ServerMessages.ServersReplaced>(replaced => ReportEmptyBackends(replaced.Next));
        Receive<ServerMessages.GetDiscoverySources>(_ => Sender.Tell(SourceTables.Build(_settings, lists, intent.Current, Now)));
    }

    private long Now => _context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public static Props Props(
        NodeConfiguration settings, ReplicationContext context, DiscoveredServers lists, IntentHolder intent,
        RetainedClusterState cluster) =>
        Akka.Actor.Props.Create(() => new DiscoveryActor(settings, context, lists, intent, cluster));

    protected override void PreStart() => OpenSources();

    protected override void PostStop() => CloseSources();

    // Every reload reads all sources again. Their last lists stay in use meanwhile.
    protected override void OnSettingsChanged(SettingsChanged changed)
    {
        var shared = _sources.Keys.Where(IsShared).ToHashSet();
        foreach (var backend in _sources.Keys)
            Timers.Cancel(new LookupDue(backend));
        CloseSources();
        _settings = changed.Next;
        OpenSources();
        if (!shared.IsSupersetOf(_sources.Keys.Where(IsShared)))
            RequestFullCopies();
    }

    protected override IEnumerable<DiscoveredList> ReadAll() => _lists.All.Where(list => IsShared(list.Backend));

    protected override bool IsValid(DiscoveredList entry) => entry.IsValid();

    protected override void Merge(IReadOnlyList<DiscoveredList> entries)
    {
        foreach (var list in entries.Where(list => IsShared(list.Backend) && ShouldKeep(list)))
        {
            if (list.Stamp > (_lists.Find(list.Backend, list.Node)?.Stamp ?? 0))
                NotifyIfChanged(_lists.Set(list));
        }
    }

    private void OpenSources()
    {
        foreach (var backend in _settings.Backends.Where(backend => backend.Discovery is not null))
        {
            _sources[backend.Name] = (backend, ServerSource.Create(backend, _settings, _lists, _context.Time, ListMembers));
            LookUp(backend.Name);
        }

        _context.Problems.Clear(ProblemKind.Discovery, backend => !_sources.ContainsKey(backend));
        ReportEmptyBackends(_settings);
        NotifyIfChanged(_lists.Retain(ShouldKeep));
    }

    private IEnumerable<(string Name, string Endpoint)> ListMembers() => _cluster.Roster.Select(member => (member.Name, member.Endpoint));

    private void CloseSources()
    {
        foreach (var (_, source) in _sources.Values)
            source.Dispose();
        _sources.Clear();
    }

    private void LookUp(string backend)
    {
        var source = _sources[backend].Source;
        source.LookUpAsync().PipeTo(Self, success: result => new LookupEnded(backend, source, result));
    }

    private void OnLookupEnded(BackendSettings backend, LookupResult result)
    {
        result = RuntimeServerValidator.Filter(_settings, backend, result);
        var before = _lists.Find(backend.Name, _context.Node) ?? new DiscoveredList(backend.Name, _context.Node, [], 0, 0, "");
        var list = result.Servers is { } servers
            ? before with { Servers = [.. servers.Select(server => server.ToString())], UpdatedUnixMs = Now, Error = result.Error }
            : before with { Error = result.Error };
        if (list.Error != before.Error || !list.Servers.SequenceEqual(before.Servers) || Age(before) >= RefreshInterval)
            list = list with { Stamp = Math.Max(Now, before.Stamp + 1) };

        NotifyIfChanged(_lists.Set(list) | _lists.Retain(ShouldKeep));
        if (list.Stamp != before.Stamp && IsShared(backend.Name))
            Publish([list]);
        ReportError(backend, result, isNew: list.Error != before.Error);

        var (due, interval) = (new LookupDue(backend.Name), backend.Discovery!.Interval);
        Timers.StartSingleTimer(due, due, result.TimeToLive > interval ? result.TimeToLive : interval);
    }

    private void ReportError(BackendSettings backend, LookupResult result, bool isNew)
    {
        var source = $"Discovery for backend {backend.Title} from {backend.Discovery!.Target}";
        if (result.Error.Length == 0)
        {
            _context.Problems.Clear(ProblemKind.Discovery, backend.Name);
            if (isNew)
                Log.Info("{0} has recovered", source);
            return;
        }

        var text = result.Servers is null ? $"{source} failed, so the last list stays in use: {result.Error}" : $"{source} {result.Error}";
        _context.Problems.Raise(ProblemKind.Discovery, backend.Name, text);
        if (isNew)
        {
            Log.Warning("{0}", text);
            Context.Parent.Tell(new EventMessages.WarningRaised(backend.Name, text));
        }
    }

    // Raises a problem for each backend whose discovery found no server. The status summary only looks at server states, so it would miss
    // such a backend.
    private void ReportEmptyBackends(NodeConfiguration settings)
    {
        var empty = settings.Backends.Where(backend => backend is { Discovery: not null, IsDiscoveryPending: false, Servers.IsEmpty: true })
            .Select(backend => backend.Name).ToHashSet();
        _context.Problems.Clear(ProblemKind.DiscoveryEmpty, backend => !empty.Contains(backend));
        foreach (var backend in empty)
        {
            _context.Problems.Raise(
                ProblemKind.DiscoveryEmpty, backend, $"Discovery found no server for backend {backend}.", ProblemSeverity.Bad);
        }
    }

    private void NotifyIfChanged(bool hasChanged)
    {
        if (hasChanged)
            Context.Parent.Tell(new ServerMessages.DiscoveredServersChanged());
    }

    private bool IsShared(string backend) => _sources.TryGetValue(backend, out var each) && each.Backend.Discovery is DockerDiscovery;

    private bool ShouldKeep(DiscoveredList list) =>
        list.Node == _context.Node ? _sources.ContainsKey(list.Backend) : IsShared(list.Backend) && Age(list) < PeerListLifetime;

    private TimeSpan Age(DiscoveredList list) => TimeSpan.FromMilliseconds(Math.Clamp(Now - list.Stamp, 0, int.MaxValue));

    private sealed record LookupDue(string Backend) : INodeMessage;

    private sealed record LookupEnded(string Backend, ServerSource Source, LookupResult Lookup) : INodeMessage;
}
