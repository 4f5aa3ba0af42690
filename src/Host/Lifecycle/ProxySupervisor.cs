using System.Collections.Immutable;
using HaActors.Host.Upgrade;
using HaActors.Host.Worker;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Proxy;
using HaActors.Proxy.Protocol;
using HaActors.Proxy.Worker;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Connects the proxy to the process: it starts the first worker, reports on the budget, and feeds systemd's watchdog.</summary>
internal sealed partial class ProxySupervisor(ILogger logger) : IDisposable
{
    private static readonly TimeSpan FeedInterval = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _stop = new();
    private Timer? _watchdog;

    /// <summary>The command that runs this program as a worker, whether it was started directly or through dotnet.</summary>
    public static ImmutableArray<string> WorkerCommand => [.. OwnProgram.Command, WorkerProgram.Subcommand];

    /// <summary>Builds the JSON metadata of the worker's requests on another thread, while the configuration is being read.</summary>
    public static void PrepareProtocol() => _ = Task.Run(() =>
    {
        var options = WorkerJson.Trusted;
        options.MakeReadOnly();
        options.GetTypeInfo(typeof(WorkerRequest));
    });

    /// <summary>Begins to start the worker. <see cref="Watch"/> waits for it.</summary>
    public WorkerProxy CreateProxy(NodeConfiguration settings, NodeHandoff? inherited = null)
    {
        var node = settings.Node;
        var limits = new ProxyLimits(node.BufferSize, node.Http2MemoryMegabytes, node.MemoryBudgetMegabytes, node.MaxDescriptors);
        var options = new WorkerOptions(WorkerCommand, limits)
        {
            Node = node.Name,
            Loops = node.Threads > 0 ? node.Threads : DataPlane.DefaultLoops,
            NeedsTransparentSockets = settings.Backends.Any(backend => backend.Balancing.SourceClient),
            ResumesWorker = inherited?.Failure is not null,
        };
        return new WorkerProxy(options, logger, inherited is null ? null : ProxyHandoff.FromJson(inherited.Proxy));
    }

    /// <exception cref="WorkerStartException">The first worker could not start.</exception>
    public void Watch(WorkerProxy proxy, NodeSettings node, NodeProblems problems, JobRunner jobs)
    {
        proxy.OldWorkersChanged += old => ReportOldWorkers(old, problems);
        proxy.Http3Checked += failures => ReportHttp3(failures, problems);
        var (_, limit, resources, descriptors) = proxy.Started.GetAwaiter().GetResult();
        var source = node.MemoryBudgetMegabytes == 0 ? limit.Source : "ha.node.memory-budget-mb";
        LogBudget(logger, resources.MemoryBudget >> 20, source, resources.MaxSockets);
        if (resources.MemoryBudget > 2 * limit.Budget)
            LogBudgetTooLarge(logger, node.MemoryBudgetMegabytes, limit.Source, limit.Bytes >> 20);
        if (node.MaxDescriptors > descriptors)
            LogTooFewDescriptors(logger, node.MaxDescriptors, descriptors);

        var monitor = new ProxyMonitor(problems, proxy.TakeHealth, logger) { CountersAge = () => proxy.Counters.AgeSeconds };
        proxy.SilenceChanged += monitor.OnSilence;
        var slots = new SlotMonitor(problems);
        var rooms = new WaitingRoomMonitor(problems);
        var listings = new ListingMonitor(problems);
        var scripts = new ScriptMonitor(problems, logger);
        var check = () =>
        {
            monitor.Check();
            slots.Check(proxy.Counters);
            listings.Check(proxy.Counters);
            scripts.Check(proxy.Counters);
            rooms.Check(proxy.Counters, proxy.Configuration);
        };
        jobs.Start(_stop.Task, new BackgroundJob("proxy", ProxyMonitor.Interval, check) { WaitsFirst = true });
        var ports = new SharedPortMonitor(problems);
        jobs.Start(_stop.Task, new BackgroundJob("ports", SharedPortMonitor.Interval, ports.Check) { WaitsFirst = true });
        if (Environment.GetEnvironmentVariable("WATCHDOG_USEC") is not null)
        {
            var systemd = SystemdNotifier.FromEnvironment(logger);
            _watchdog = new Timer(_ => systemd.NotifyAlive(), null, TimeSpan.Zero, FeedInterval);
        }
    }

    public void Dispose()
    {
        _stop.TrySetResult();
        _watchdog?.Dispose();
    }

    private static void ReportHttp3(IReadOnlyDictionary<string, string> failures, NodeProblems problems)
    {
        problems.Clear(ProblemKind.Http3, frontend => !failures.ContainsKey(frontend));
        foreach (var (frontend, text) in failures)
            problems.Raise(ProblemKind.Http3, frontend, text);
    }

    private static void ReportOldWorkers(OldWorkers old, NodeProblems problems)
    {
        if (old.Ids.Count == 0)
        {
            problems.Clear(ProblemKind.OldWorkers, "");
            return;
        }

        var workers = old.Ids is [var only] ? $"old worker {only} is" : $"{old.Ids.Count} old workers are";
        var connections = old.Sessions == 1 ? "1 connection" : $"{old.Sessions} connections";
        problems.Raise(ProblemKind.OldWorkers, "", $"{workers} finishing {connections}, with {old.Memory >> 20} MB of the budget");
    }

    [LoggerMessage(LogLevel.Information, "The budget for traffic is {Megabytes} MB (from {Source}) and {Sockets} sockets")]
    private static partial void LogBudget(ILogger logger, long megabytes, string source, int sockets);

    [LoggerMessage(
        LogLevel.Warning,
        "ha.node.memory-budget-mb = {Budget} does not fit into {Source}, {Limit} MB. Overload can end the node. Lower it or set it to 0")]
    private static partial void LogBudgetTooLarge(ILogger logger, int budget, string source, long limit);

    [LoggerMessage(LogLevel.Warning, "ha.node.max-descriptors = {Wanted}, but the process may open only {Limit}. Raise LimitNOFILE")]
    private static partial void LogTooFewDescriptors(ILogger logger, int wanted, int limit);
}
