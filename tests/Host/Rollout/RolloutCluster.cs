using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.SharedFiles;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Rollout;

/// <summary>Nodes with real files, stores, reloaders, agents and coordinators. Network, actors and clock are simulated.</summary>
/// <remarks>
/// A reload tries to listen on each new port. Bind new frontends to 10.77.0.11, which only the simulated machine has: on a real address,
/// the attempts of parallel tests would conflict.
/// </remarks>
internal sealed class RolloutCluster : IDisposable
{
    private readonly string _key;

    public RolloutCluster(int count = 3)
    {
        _key = Files.Write("keys/cluster.key", ClusterKey.GenerateFileText());
        List<string> names = [.. Enumerable.Range(1, count).Select(number => $"h{number}")];
        Nodes = [.. names.Select(name => new Node(this, name, names))];
    }

    public TempFiles Files { get; } = new();

    public ManualClock Clock { get; } = new(DelayMode.Jump) { Start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero) };

    public Node[] Nodes { get; }

    public ConcurrentQueue<string> Progress { get; } = [];

    public RolloutOptions Options => new("alice", Progress.Enqueue);

    /// <summary>Called before each request is delivered.</summary>
    public Func<Node, RolloutRequest, Task> BeforeRequest { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>Called whenever a request or its response passes control to a node.</summary>
    public Action<Node> OnTurn { get; set; } = _ => { };

    /// <summary>The state of the backend under a configuration.</summary>
    public Func<Node, ServiceState> StateOf { get; set; } = _ => ServiceState.Served;

    /// <summary>The state of the frontend's requests under a configuration.</summary>
    public Func<Node, ServiceState> RequestsOf { get; set; } = _ => ServiceState.Served;

    /// <summary>The state of each site's monitor under a configuration.</summary>
    public Func<Node, WatchedMonitor> MonitorOf { get; set; } = _ => new(new(MonitorProgress.Passed));

    /// <summary>The nodes share one disk. False makes them report that their files differ from those of the node that asks.</summary>
    public bool HaveSameFiles { get; set; } = true;

    /// <summary>What every script of every node reports.</summary>
    public ScriptFailure? ScriptFailure { get; set; }

    public Action<string, byte[]> WriteState { get; set; } = (path, content) => AtomicFile.WritePrivate(path, content);

    public IReadOnlyList<string> StoppedSeeds { get; set; } = [];

    /// <summary>The names of the nodes that have left for good.</summary>
    public List<string> Forgotten { get; } = [];

    public IEnumerable<int> Weights => Nodes.Select(node => node.Weight);

    /// <summary>The weight identifies the configuration.</summary>
    public static string Shared(int weight) => $$"""
        ha.backends.app.servers.s1 { address = "127.0.0.1:8080", weight = {{weight}} }
        ha.frontends.www { bind = ["127.0.0.1:18080"], mode = http, backend = app }

        """;

    public Task<CommandResult> ApplyAsync(int weight, string more = "", RolloutOptions? options = null, int via = 0) =>
        Nodes[via].Coordinator.ApplyAsync(() => ConfigLoader.Load(Files.Write("new.conf", Shared(weight) + more)), options ?? Options);

    public async Task SynchronizeAsync()
    {
        foreach (var node in Nodes.Where(node => node.IsUp))
            await node.Agent.SynchronizeAsync();
    }

    /// <summary>Leaves only the given nodes reachable.</summary>
    public void Isolate(params Node[] running) => Array.ForEach(Nodes, node => node.IsUp = running.Contains(node));

    public void Dispose()
    {
        Array.ForEach(Nodes, node => node.Reloader.Loader.Dispose());
        Files.Dispose();
    }

    public sealed class Node : IRolloutNetwork, IRolloutNode
    {
        private readonly RolloutCluster _cluster;

        public Node(RolloutCluster cluster, string name, IReadOnlyList<string> seeds)
        {
            (_cluster, Name) = (cluster, name);
            Seeds = seeds;
            WriteOwnFile("");
            Start(CreateLoader(), TestConfig.File(OwnFile));
        }

        public string Name { get; }

        public bool IsUp { get; set; } = true;

        public List<string> VipConflicts { get; } = [];

        /// <summary>The environment variables of the next start.</summary>
        public Dictionary<string, string> Variables { get; } = [];

        public bool IsDiskFull { get; set; }

        public int? MailClosures { get; set; }

        /// <summary>The names of the seeds for <see cref="WriteOwnFile"/>.</summary>
        public IReadOnlyList<string> Seeds { get; set; }

        public RevisionHistory History => Agent.Follower.Store.History;

        public IEnumerable<ProblemKind> ProblemKinds => Problems.Current.Select(problem => problem.Kind);

        public string OwnFile => Path.Combine(_cluster.Files.Folder, $"{Name}.conf");

        public string StoreFolder => Path.Combine(StateFolder, "config-ha");

        public string StateFolder => Path.Combine(_cluster.Files.Folder, $"{Name}.state");

        public Reloader Reloader { get; private set; } = null!;

        public RolloutAgent Agent { get; private set; } = null!;

        public RolloutCoordinator Coordinator { get; private set; } = null!;

        public NodeProblems Problems { get; private set; } = null!;

        /// <summary>The weight of each configuration that the actors received.</summary>
        public List<int> Activated { get; } = [];

        public List<string> Events { get; } = [];

        public NodeConfiguration Services => Reloader.Current.Services;

        public int Weight => Services.Backends[0].Servers[0].Weight;

        public IReadOnlyList<ClusterNode> Members =>
            [.. _cluster.Nodes.Where(node => node.IsUp).Select(node => Identify(node.Name))];

        public void WriteOwnFile(string more) => File.WriteAllText(OwnFile, $$"""
            ha.node { name = {{Name}}, interface = eth0 }
            ha.cluster.key = "{{_cluster._key}}"
            ha.cluster { port = 405{{Name[1]}}, seeds = [{{string.Join(',', Seeds.Select(seed => $"\"{Identify(seed).Endpoint}\""))}}] }
            ha.admin.apply { enabled = on, watch = 0s, history = 3 }
            {{Shared(1)}}{{more}}
            """);

        /// <summary>Runs <c>haactors reload</c>.</summary>
        public Task<CommandResult> ReloadAsync(bool allowsRemoval = false) => Coordinator.Files.ReloadAsync(
            () => Reloader.ReloadAsync(consent: new FileConsent(allowsRemoval)), _cluster.Options with { AllowsRemoval = allowsRemoval });

        /// <summary>Synchronizes, and awaits the publications that need no command.</summary>
        public async Task PollAsync()
        {
            await Agent.SynchronizeAsync();
            Coordinator.Files.Automatic.Poll();
            await Coordinator.Files.Automatic.Running;
        }

        /// <summary>Stores the copies for the next start, as a node does after each change.</summary>
        public void SaveAcceptedFiles() => new AcceptedFiles(StateFolder).Save(() => (Reloader.Loaded, Reloader.OwnCertificates.InUse));

        /// <summary>Starts a new process. Returns its errors.</summary>
        public async Task<string> RestartAsync()
        {
            IsUp = true;
            Reloader.Loader.Dispose();
            var loader = CreateLoader();
            var reader = new HaConfigReader(TestConfig.Machine, Name);
            if (reader.ReadMachine(loader.Load(reader).Own) is { } machine)
                await StartupRevision.CatchUpAsync(machine, loader.StoreOf("ha")!, this, Members.Where(peer => Seeds.Contains(peer.Name)));
            var start = loader.Load(reader);
            if (new AcceptedFiles(StateFolder).FindEarlier(start) is { } earlier)
                start = loader.Load(reader.WithEarlierFiles(earlier));
            if (start.Errors.IsEmpty)
                Start(loader, start);
            return string.Join('\n', start.Errors);
        }

        public async Task<RolloutResponse> SendAsync(ClusterNode peer, RolloutRequest request)
        {
            var target = _cluster.Nodes.Single(node => node.Name == peer.Name);
            await _cluster.BeforeRequest(target, request);
            if (!IsUp || !target.IsUp)
                return new RolloutResponse { Error = "no response" };
            if (request is RolloutRequest.CompareFiles compare && !_cluster.HaveSameFiles)
                request = compare with { Digests = [] };
            _cluster.OnTurn(target);
            var response = await target.Agent.HandleAsync(RevisionJson.Encode(request));
            _cluster.OnTurn(this);
            Assert.InRange(response.Length, 0, 120_000);
            return RevisionJson.Decode<RolloutResponse>(response, "response");
        }

        public Task<ClusterRoster> GetRosterAsync(NodeConfiguration settings) => Task.FromResult(new ClusterRoster(
            Members,
            [
                .. Seeds.Except(_cluster.Forgotten).Select(Identify).Except(Members),
                .. _cluster.StoppedSeeds.Select(seed => new ClusterNode(seed, seed)),
            ],
            _cluster.Forgotten));

        public Task<IReadOnlyDictionary<string, ServiceState>> GetServiceStatesAsync(NodeConfiguration settings) =>
            Task.FromResult<IReadOnlyDictionary<string, ServiceState>>(new Dictionary<string, ServiceState>
            {
                ["backend app"] = _cluster.StateOf(this),
                [$"{ServiceStates.RequestsPrefix}frontend www"] = _cluster.RequestsOf(this),
            });

        public async Task<WatchedServices> WatchAsync(NodeConfiguration settings, IReadOnlySet<string> changed) => new(
            await GetServiceStatesAsync(settings),
            settings.Sites.Where(site => site.Monitor is not null).ToDictionary(site => site.Name, _ => _cluster.MonitorOf(this)));

        public Task<ImmutableArray<ScriptCounters>> ReadScriptsAsync() => Task.FromResult(ImmutableArray.CreateRange(
            Services.Scripts, each => new ScriptCounters(each.Script.Name, each.Script.Version) { Failure = _cluster.ScriptFailure }));

        public Task<ImmutableArray<ExampleResult>> TestScriptsAsync(ImmutableArray<ScriptEntry> scripts) =>
            Task.FromResult(DataPlane.TestScripts(scripts));

        public Task<IEnumerable<string>> PredictMovesAsync(NodeConfiguration next) => Task.FromResult(Enumerable.Empty<string>());

        public Task<int?> PredictClosuresAsync(MailboxSettings next) => Task.FromResult(MailClosures);

        public IEnumerable<string> PredictOrphanedCommands(NodeConfiguration current, NodeConfiguration next) => [];

        public Task<IEnumerable<string>> FindVipConflictsAsync() => Task.FromResult<IEnumerable<string>>(VipConflicts);

        public void RecordEvent(string text) => Events.Add(text);

        private static ClusterNode Identify(string name) => new(name, $"10.77.0.11:405{name[1]}");

        private NodeLoader CreateLoader() =>
            new(ConfigSource.FromFile(OwnFile), _ => new RevisionStore(StoreFolder, Write) { Time = _cluster.Clock });

        private void Write(string path, byte[] content) =>
            _cluster.WriteState(path, IsDiskFull ? throw new IOException("No space left on device") : content);

        private void Start(NodeLoader loader, ConfigResult start)
        {
            Problems = new NodeProblems(_cluster.Clock);
            Assert.Empty(start.Errors);
            Reloader = new Reloader(loader, start, () => TestConfig.Machine)
            {
                ReadVariable = new Dictionary<string, string>(Variables).GetValueOrDefault,
                Apply = next =>
                {
                    Activated.Add(next.Backends[0].Servers[0].Weight);
                    return Task.FromResult(new GuardianMessages.Reconfigured(null));
                },
            };
            Agent = new RolloutAgent(Reloader, this, this, Problems, _cluster.Clock);
            Coordinator = new RolloutCoordinator(Reloader, Agent, this, this, _cluster.Clock);
            Agent.Files = Coordinator.Files;
            Agent.Files.Automatic.RecordStart();
        }
    }
}
