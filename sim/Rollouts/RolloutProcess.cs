using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Sim.Time;

namespace HaActors.Sim.Rollouts;

/// <summary>
/// One run of a node, with the real loader, store, reloader, agent and coordinator. It models the actors and the cluster.
/// </summary>
internal sealed class RolloutProcess : IRolloutNetwork, IRolloutNode
{
    /// <summary>A configuration whose label starts with this fails every request.</summary>
    public const string BrokenPrefix = "broken";

    private static readonly TimeSpan MembershipDelay = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReloadTime = TimeSpan.FromMilliseconds(100);

    private readonly RolloutSite _site;
    private readonly RolloutMachine _machine;
    private readonly VirtualClock _clock;
    private readonly ScopeContext _context;
    private Reloader? _reloader;
    private RolloutAgent? _agent;

    public RolloutProcess(RolloutSite site, RolloutMachine machine)
    {
        _site = site;
        _machine = machine;
        Scope = new EventScope(site.Simulation);
        _clock = new VirtualClock(Scope, TimeSpan.Zero, () => machine.ClockError);
        _context = new ScopeContext(Scope);
        Problems = new NodeProblems(_clock);
        Scope.Every(MembershipDelay, () => Members = [.. site.Machines.Where(Reaches).Select(other => other.Identity)]);
        Run(RunNodeAsync);
    }

    public EventScope Scope { get; }

    public NodeProblems Problems { get; }

    public string Name => _machine.Name;

    /// <summary>Null until the node has started.</summary>
    public RolloutCoordinator? Coordinator { get; private set; }

    public RevisionHistory History => _agent!.Follower.Store.History;

    /// <summary>The label of the configuration that the node runs.</summary>
    public string Label => _reloader!.Current.Services.Backends[0].Servers[0].Name;

    public bool FailsClients => Label.StartsWith(BrokenPrefix, StringComparison.Ordinal);

    public IReadOnlyList<ClusterNode> Members { get; private set; } = [];

    /// <summary>Starts asynchronous work in this process. An exception ends the simulation.</summary>
    public void Run(Func<Task> work) => _context.Post(async _ => await work(), null);

    public Task<RolloutResponse> SendAsync(ClusterNode peer, RolloutRequest request)
    {
        _site.Ledger.OnRequest(this, request);
        var target = _site.Machines.Single(machine => machine.Identity == peer);
        var reply = new TaskCompletionSource<RolloutResponse>();
        Scope.After(RequestTimeout, () => reply.TrySetResult(new RolloutResponse { Error = "no response" }));
        if (target.Process is { _agent: { } agent } receiver)
        {
            _site.Transmit(_machine, target, () => receiver.Run(async () =>
            {
                var response = RevisionJson.Decode<RolloutResponse>(await agent.HandleAsync(RevisionJson.Encode(request)), "the response");
                _site.Transmit(target, _machine, () => reply.TrySetResult(response));
            }));
        }

        return reply.Task;
    }

    public Task<ClusterRoster> GetRosterAsync(NodeConfiguration settings) =>
        Task.FromResult(new ClusterRoster(Members, [.. _machine.Seeds.Select(seed => seed.Identity).Except(Members)], Forgotten: []));

    public Task<IReadOnlyDictionary<string, ServiceState>> GetServiceStatesAsync(NodeConfiguration settings) =>
        Task.FromResult<IReadOnlyDictionary<string, ServiceState>>(
            new Dictionary<string, ServiceState> { ["backend app"] = FailsClients ? ServiceState.Down : ServiceState.Served });

    public async Task<WatchedServices> WatchAsync(NodeConfiguration settings, IReadOnlySet<string> changed) =>
        new(await GetServiceStatesAsync(settings), new Dictionary<string, WatchedMonitor>());

    public Task<ImmutableArray<ScriptCounters>> ReadScriptsAsync() => Task.FromResult(ImmutableArray<ScriptCounters>.Empty);

    public Task<ImmutableArray<ExampleResult>> TestScriptsAsync(ImmutableArray<ScriptEntry> scripts) =>
        Task.FromResult(ImmutableArray<ExampleResult>.Empty);

    public Task<IEnumerable<string>> PredictMovesAsync(NodeConfiguration next) => Task.FromResult(Enumerable.Empty<string>());

    public Task<int?> PredictClosuresAsync(MailboxSettings next) => Task.FromResult<int?>(null);

    public IEnumerable<string> PredictOrphanedCommands(NodeConfiguration current, NodeConfiguration next) => [];

    public Task<IEnumerable<string>> FindVipConflictsAsync() => Task.FromResult<IEnumerable<string>>([]);

    public void RecordEvent(string text) => _site.Simulation.Record(Name, text.Replace(_site.Folder, ""));

    private bool Reaches(RolloutMachine other) =>
        other.Side == _machine.Side && other.Process is { _agent: not null, Scope.IsRunning: true };

    private async Task RunNodeAsync()
    {
        var loader = _machine.CreateLoader();
        var reader = new HaConfigReader(_machine.Interfaces, Name);
        var stored = loader.Load(reader);
        var settings = stored.Settings ?? throw new RolloutViolationException($"{Name} cannot start from its disk: {stored.Errors[0]}");
        try
        {
            var seeds = _machine.Seeds.Where(Reaches).Select(seed => seed.Identity);
            await StartupRevision.CatchUpAsync(settings, loader.StoreOf(settings.Cluster.Name)!, this, seeds);
        }
        catch (RevisionException e)
        {
            RecordEvent($"exits and is restarted: {e.Message}");
            Scope.After(RolloutAgent.Tick, () => Run(RunNodeAsync));
            return;
        }

        _reloader = new Reloader(loader, loader.Load(reader), () => _machine.Interfaces) { Apply = ReconfigureAsync };
        _agent = new RolloutAgent(_reloader, this, this, Problems, _clock);
        Coordinator = new RolloutCoordinator(_reloader, _agent, this, this, _clock);
        RecordEvent($"starts with {Label}");
        while (true)
        {
            await _agent.PollAsync();
            await Task.Delay(RolloutAgent.Tick, _clock);
        }
    }

    private async Task<GuardianMessages.Reconfigured> ReconfigureAsync(NodeConfiguration next)
    {
        await Task.Delay(ReloadTime, _clock);
        if (_machine.RefusesChanges)
            return GuardianMessages.Reconfigured.Refused("the port is in use");
        RecordEvent($"runs {next.Backends[0].Servers[0].Name}");
        return new GuardianMessages.Reconfigured(null);
    }

    /// <summary>Turns each continuation into an event of the process, so that a crash or a pause stops it at any await.</summary>
    private sealed class ScopeContext(EventScope scope) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback callback, object? state) => scope.After(TimeSpan.Zero, () =>
        {
            SetSynchronizationContext(this);
            callback(state);
            SetSynchronizationContext(null);
        });
    }
}
