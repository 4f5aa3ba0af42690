using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Actors;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Commands;
using HaActors.Host.Lifecycle;
using HaActors.Host.State;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging;
using ClusterExtension = Akka.Cluster.Cluster;

namespace HaActors.Cluster.Tests.Hosting;

/// <summary>
/// The real <see cref="NodeRunner"/> on a loopback address, with a configuration file and a state folder. The kernel and the worker are
/// fakes. It can start again after a stop.
/// </summary>
internal sealed class HostedNode(int number = 1) : IAsyncDisposable
{
    private readonly TempFiles _files = new();
    private readonly ConcurrentQueue<string> _log = [];
    private NodeRunner? _runner;
    private int _failedProbes;

    public string Name => $"h{number}";

    public HostPort Endpoint { get; } = new($"127.0.0.{10 + number}", TestPorts.Next());

    /// <summary>The host's clock. The actors run in real time.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>False if the start seems to make no progress, so that it can time out.</summary>
    public bool IsBusy { get; init; } = true;

    public FakeDataPlane DataPlane { get; private set; } = new();

    public NodeRequests Requests { get; private set; } = new();

    public Reloader Reloader { get; private set; } = null!;

    public StringWriter Errors { get; } = new();

    /// <summary>Completes with the exit status.</summary>
    public Task<int> Exited { get; private set; } = Task.FromResult(0);

    public NodeRunner Runner => _runner!;

    public NodeConsole Console => Runner.Node.Console;

    public ClusterExtension Cluster => ClusterExtension.Get(Runner.Node.System);

    public string Log => string.Join('\n', _log);

    public bool WasRemoved => Log.Contains("this node is out of the cluster", StringComparison.Ordinal);

    /// <summary>How often the search for a cluster has probed a seed over a cut path.</summary>
    public int FailedProbes => Volatile.Read(ref _failedProbes);

    public void SetIsolated(bool isIsolated) => TestNetwork.Isolated[Endpoint.Port] = isIsolated;

    /// <returns>The path of the configuration file.</returns>
    public string Configure(string settings) => _files.Write("node.conf", $$"""
        ha {
          node { name = {{Name}}, interface = lo }
          cluster.port = {{Endpoint.Port}}
          node.shutdown-timeout = 10m
          admin.pbm { socket = "{{_files.Folder}}/pbm.sock", host = "" }
          frontends.www { bind = "{{Endpoint.Host}}:8080", backend = app }
          backends.app.servers { s1.address = "127.0.0.1:8081", s2.address = "127.0.0.1:8082" }
        }
        akka.remote.dot-netty.tcp.transport-class = "{{typeof(PartitionedTransport).AssemblyQualifiedName}}"
        akka.cluster {
          failure-detector { implementation-class = "{{typeof(PathFailureDetector).AssemblyQualifiedName}}", own-port = {{Endpoint.Port}} }
          # Akka would down all nodes if a busy machine needs a few seconds to remove one.
          split-brain-resolver.down-all-when-unstable = off
        }
        {{settings}}
        """);

    /// <summary>Returns when the node serves. It may not have joined a cluster yet.</summary>
    public async Task StartAsync(string settings = "")
    {
        Launch(settings, new FakeDataPlane());
        if (await Task.WhenAny(Runner.Started, Exited).WaitAsync(Poll.DefaultTimeout) == Exited)
            Assert.Fail($"{Name} has exited with status {await Exited}: {Errors}");
    }

    /// <summary>Begins a start that may fail or hang.</summary>
    public void Launch(string settings, FakeDataPlane plane)
    {
        DataPlane = plane;
        Requests = new NodeRequests();
        var logs = new Logs(new TestLogger(_log.Enqueue));
        var folder = Directory.CreateDirectory(Path.Combine(_files.Folder, "state")).FullName;
        var problems = new NodeProblems(TimeProvider.System);
        var state = new StoredState(folder, problems, logs.Logger);
        Reloader = Load(ConfigSource.FromFile(Configure(settings)), folder);
        state.Attach(Reloader.Members);
        var checks = new CheckScheduler();
        var services = new NodeServices(
            new FakeLan().Join(Name), plane, new FakeHandover(), new FakeProbes(), checks, new FakeHostNames(), new RetainedClusterState(),
            TimeProvider.System)
        {
            Problems = problems,
            Intent = state.OpenIntent(Reloader.Current.Cluster.Name),
            Logs = logs,
        };
        var progress = new ProgressWait(() => TimeSpan.Zero, () => IsBusy ? 1 : 0, Time);
        var environment = new NodeEnvironment(Time, folder, Requests, new SystemdNotifier(null), progress, new(problems, logs.Logger))
        {
            Timings = new NodeTimings { IntentWriteTimeout = Poll.DefaultTimeout, MoveTimeout = Poll.DefaultTimeout },
            CommandTimeout = Poll.DefaultTimeout,
            ReadInterfaces = ReadInterfaces,
            ProbePortAsync = ProbePortAsync,
        };
        _runner = new NodeRunner(Reloader, services, environment, upgrades: null);
        Exited = Task.Run(async () =>
        {
            using (state)
            using (checks)
            using (services.Notify)
                return await Runner.RunAsync(awaitWorker: null, Errors);
        });
    }

    public Task<int> AwaitExitAsync() => Exited.WaitAsync(Poll.DefaultTimeout);

    public async Task StopAsync()
    {
        Requests.RequestStop();
        Assert.Equal(0, await AwaitExitAsync());
    }

    public async ValueTask DisposeAsync()
    {
        Requests.RequestStop();
        Requests.RequestOrForceStop();
        await AwaitExitAsync();
        // A forced stop leaves the actor system to the end of the process.
        if (_runner is { Started.IsCompleted: true })
            await Runner.Node.System.WhenTerminated.WaitAsync(Poll.DefaultTimeout);
        _files.Dispose();
    }

    private Reloader Load(ConfigSource source, string stateFolder)
    {
        var read = source.Read(new HaConfigReader(ReadInterfaces(), Name), 1);
        Assert.Empty(read.Errors);
        var members = new MemberRoster(read.Settings!, StoredState.ReadMembers(stateFolder));
        return new Reloader(source, members.ApplyTo(read), ReadInterfaces) { Members = members };
    }

    private Interfaces ReadInterfaces() =>
        new(ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty.Add("lo", [new IpPrefix(IPAddress.Parse(Endpoint.Host), 8)]));

    private Task<(bool Listens, bool Refuses)> ProbePortAsync(HostPort seed)
    {
        if (!TestNetwork.IsCut(Endpoint.Port, seed.Port))
            return ClusterDiscovery.ProbePortAsync(seed);
        Interlocked.Increment(ref _failedProbes);
        return Task.FromResult((false, false));
    }

    private sealed record Logs(ILogger Logger) : ILoggerFactory
    {
        public ILogger CreateLogger(string categoryName) => Logger;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
