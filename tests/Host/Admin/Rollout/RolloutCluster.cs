using System.Collections.Concurrent;
using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Admin.Rollout;
using HaActors.Host.Revisions;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Rollout;

/// <summary>Nodes with real files, stores, reloaders, agents and coordinators. Network, actors and clock are simulated.</summary>
internal sealed class RolloutCluster : IDisposable
{
    private readonly string _key;

    public RolloutCluster()
    {
        _key = Files.Write("keys/cluster.key", ClusterKey.GenerateFileText());
        Nodes = [new Node(this, "h1"), new Node(this, "h2"), new Node(this, "h3")];
    }

    public TempFiles Files { get; } = new();

    public JumpingClock Clock { get; } = new();

    public Node[] Nodes { get; }

    public ConcurrentQueue<string> Progress { get; } = [];

    public RolloutOptions Options => new("alice", Progress.Enqueue);

    /// <summary>Called before each request is delivered.</summary>
    public Func<Node, RolloutRequest, Task> BeforeRequest { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>The state of the backend under a configuration.</summary>
    public Func<Node, ServiceState> StateOf { get; set; } = _ => ServiceState.Served;

    public IReadOnlyList<string> StoppedSeeds { get; set; } = [];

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

    public void Dispose() => Files.Dispose();

    public sealed class Node : IRolloutNetwork, IRolloutNode
    {
        private readonly RolloutCluster _cluster;

        public Node(RolloutCluster cluster, string name)
        {
            (_cluster, Name) = (cluster, name);
            WriteOwnFile("");
            Start(TestConfig.File(OwnFile));
        }

        public string Name { get; }

        public bool IsUp { get; set; } = true;

        public string OwnFile => Path.Combine(_cluster.Files.Folder, $"{Name}.conf");

        public string StoreFolder => Path.Combine(_cluster.Files.Folder, $"{Name}.state");

        public Reloader Reloader { get; private set; } = null!;

        public RolloutAgent Agent { get; private set; } = null!;

        public RolloutCoordinator Coordinator { get; private set; } = null!;

        public NodeProblems Problems { get; } = new(TimeProvider.System);

        /// <summary>The weight of each configuration that the actors received.</summary>
        public List<int> Activated { get; } = [];

        public List<string> Events { get; } = [];

        public ServiceSettings Services => Reloader.Current.Services;

        public int Weight => Services.Backends[0].Servers[0].Weight;

        public IReadOnlyList<RolloutPeer> Members =>
            [.. _cluster.Nodes.Where(node => node.IsUp).Select(node => new RolloutPeer(node.Name, node.Name))];

        public void WriteOwnFile(string more) => File.WriteAllText(OwnFile, $$"""
            ha.node { name = {{Name}}, interface = eth0 }
            ha.cluster.key = "{{_cluster._key}}"
            ha.admin.apply { enabled = on, watch = 0s, history = 3 }
            {{Shared(1)}}{{more}}
            """);

        /// <summary>Starts a new process. Returns its errors.</summary>
        public async Task<string> RestartAsync()
        {
            IsUp = true;
            var peers = Members.Where(peer => peer.Name != Name);
            var start = await StartupRevision.LoadAsync(TestConfig.File(OwnFile), Reloader.CreateReader(), new(StoreFolder), this, peers);
            if (start.Errors.IsEmpty)
                Start(start);
            return string.Join('\n', start.Errors);
        }

        public async Task<RolloutResponse> SendAsync(RolloutPeer peer, RolloutRequest request)
        {
            var target = _cluster.Nodes.Single(node => node.Name == peer.Name);
            await _cluster.BeforeRequest(target, request);
            if (!IsUp || !target.IsUp)
                return new RolloutResponse { Error = "no response" };
            var response = await target.Agent.HandleAsync(RevisionJson.Encode(request));
            Assert.InRange(response.Length, 0, 120_000);
            return RevisionJson.Decode<RolloutResponse>(response, "response");
        }

        public Task<IReadOnlyList<string>> GetKnownNodesAsync() => Task.FromResult<IReadOnlyList<string>>(["h1", "h2", "h3"]);

        public Task<IReadOnlyList<string>> GetStoppedSeedsAsync(ServiceSettings settings) => Task.FromResult(_cluster.StoppedSeeds);

        public Task<IReadOnlyDictionary<string, ServiceState>> GetServiceStatesAsync(ServiceSettings settings) =>
            Task.FromResult<IReadOnlyDictionary<string, ServiceState>>(
                new Dictionary<string, ServiceState> { ["backend app"] = _cluster.StateOf(this) });

        public Task<IEnumerable<string>> PredictMovesAsync(ServiceSettings next) => Task.FromResult(Enumerable.Empty<string>());

        public void RecordEvent(string text) => Events.Add(text);

        private void Start(ConfigResult start)
        {
            Assert.Empty(start.Errors);
            Reloader = new Reloader(ConfigSource.FromFile(OwnFile), start, () => TestConfig.Machine)
            {
                Apply = next =>
                {
                    Activated.Add(next.Backends[0].Servers[0].Weight);
                    return Task.FromResult(new GuardianMessages.Reconfigured(null));
                },
            };
            Agent = new RolloutAgent(Reloader, new RevisionStore(StoreFolder), this, this, Problems, _cluster.Clock);
            Coordinator = new RolloutCoordinator(Reloader, Agent, this, this, _cluster.Clock);
        }
    }

    /// <summary>A delay advances the time and ends at once. Periodic timers never fire.</summary>
    public sealed class JumpingClock : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var isDelay = period == Timeout.InfiniteTimeSpan;
            Advance(isDelay ? dueTime : TimeSpan.Zero);
            return base.CreateTimer(callback, state, isDelay ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
