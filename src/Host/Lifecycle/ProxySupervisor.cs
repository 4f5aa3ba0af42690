using HaActors.Host.Common;
using HaActors.Net.Model;
using HaActors.Net.Proxy;
using HaActors.Net.Proxy.Log;
using HaActors.Net.Proxy.Supervision;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Connects the proxy to the process: it applies the budget, feeds systemd's watchdog, and ends the process if an event loop hangs.
/// </summary>
internal sealed partial class ProxySupervisor(ILogger logger, TextWriter errors) : IWatchdogListener, IDisposable
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SocketBufferInterval = TimeSpan.FromMilliseconds(100);

    private readonly MemoryLimit _limit = MemoryLimit.Read();
    private readonly CancellationTokenSource _stop = new();
    private readonly SystemdNotifier? _systemd =
        Environment.GetEnvironmentVariable("WATCHDOG_USEC") is null ? null : SystemdNotifier.FromEnvironment(logger);

    private Action _releaseVips = () => { };
    private Timer? _socketBuffers;

    public DataPlane CreateProxy(NodeSettings node, SessionLog log)
    {
        var isDerived = node.MemoryBudgetMegabytes == 0;
        var memory = isDerived ? _limit.Budget : (long)node.MemoryBudgetMegabytes << 20;
        var proxy = new DataPlane(
            loops: null, log, node.BufferSize, node.MaxDescriptors > 0 ? node.MaxDescriptors : null, node.Http2MemoryMegabytes, memory);
        var counters = proxy.ReadCounters();
        LogBudget(logger, memory >> 20, isDerived ? _limit.Source : "ha.node.memory-budget-mb", counters.Resources.MaxSockets);
        if (memory > 2 * _limit.Budget)
            LogBudgetTooLarge(logger, node.MemoryBudgetMegabytes, _limit.Source, _limit.Bytes >> 20);
        if (node.MaxDescriptors > counters.Descriptors)
            LogTooFewDescriptors(logger, node.MaxDescriptors, counters.Descriptors);
        return proxy;
    }

    /// <param name="releaseVips">Hands this node's VIPs to its peers at once, without using the proxy or the actors.</param>
    public void Watch(DataPlane proxy, NodeProblems problems, Action releaseVips)
    {
        _releaseVips = releaseVips;
        proxy.StartWatchdog(this);
        _ = new ProxyMonitor(problems, proxy.Faults, proxy.ReadResources, logger).RunAsync(_stop.Token);
        if (_limit.SocketStatistics is not null)
            _socketBuffers = new Timer(_ => MeasureSocketBuffers(proxy), null, TimeSpan.Zero, SocketBufferInterval);
    }

    public void OnAlive() => _systemd?.NotifyAlive();

    public void OnHung(int loop, TimeSpan duration, bool isSpinning)
    {
        RunWithTimeout(() =>
        {
            LogHung(logger, loop, duration.TotalSeconds, isSpinning ? "running" : "blocked");
            CrashReport.PrintError($"event loop {loop} is hung", errors);
        });
        RunWithTimeout(_releaseVips);
        Environment.Exit(ExitStatus.Fault);
    }

    public void Dispose()
    {
        _stop.Cancel();
        _socketBuffers?.Dispose();
    }

    private void MeasureSocketBuffers(DataPlane proxy) =>
        proxy.SetSocketBuffers(proxy.ReadResources().Sockets > 0 ? _limit.ReadSocketBuffers() : 0);

    // The hung thread may hold a lock that the step needs.
    private static void RunWithTimeout(Action step)
    {
        var thread = new Thread(() => step()) { IsBackground = true };
        thread.Start();
        thread.Join(StepTimeout);
    }

    [LoggerMessage(LogLevel.Information, "The budget for traffic is {Megabytes} MB (from {Source}) and {Sockets} sockets")]
    private static partial void LogBudget(ILogger logger, long megabytes, string source, int sockets);

    [LoggerMessage(
        LogLevel.Warning,
        "ha.node.memory-budget-mb = {Budget} does not fit into {Source}, {Limit} MB. Overload can end the node. Lower it or set it to 0")]
    private static partial void LogBudgetTooLarge(ILogger logger, int budget, string source, long limit);

    [LoggerMessage(LogLevel.Warning, "ha.node.max-descriptors = {Wanted}, but the process may open only {Limit}. Raise LimitNOFILE")]
    private static partial void LogTooFewDescriptors(ILogger logger, int wanted, int limit);

    [LoggerMessage(
        LogLevel.Error,
        "Event loop {Loop} has made no progress for {Seconds:0} s; its thread is {State}. The node releases its VIPs and exits")]
    private static partial void LogHung(ILogger logger, int loop, double seconds, string state);
}
