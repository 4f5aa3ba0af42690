using System.Net.Sockets;
using HaActors.Host.Common;
using HaActors.Host.Worker;
using HaActors.Net.Link;
using HaActors.Net.Native;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Upgrade;
using HaActors.PbmProtocol;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Upgrade;

/// <summary>
/// The second half of an upgrade, in the new program. Until <see cref="Commit"/>, the previous worker serves, the previous crash guards
/// guard, signals stay pending, and a failure executes the previous program again. Thread-safe.
/// </summary>
internal sealed partial class UpgradeArrival
{
    /// <summary>The timeout for opening the frontends, which wait for their first health checks while the previous worker serves.</summary>
    public static readonly TimeSpan ListenTimeout = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan CheckPollInterval = TimeSpan.FromMilliseconds(100);

    // Includes the first use of the serializer, which takes seconds on an overloaded machine.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _completed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RecordingWriter _errors;
    private bool _isCommitted;

    private UpgradeArrival(NodeHandoff handoff, TextWriter errors)
    {
        Handoff = handoff;
        _errors = new RecordingWriter(errors);
    }

    public NodeHandoff Handoff { get; }

    /// <summary>Standard error. The operator's command shows what was written to it if the start fails.</summary>
    public TextWriter Errors => _errors;

    /// <summary>Set as soon as it exists, because the workers are then its children.</summary>
    public WorkerProxy? Proxy { private get; set; }

    /// <summary>Set as soon as it exists, because it then shortens the lifetime of the addresses.</summary>
    public RedundancyEngine? Engine { private get; set; }

    /// <summary>Returns null at a normal start.</summary>
    public static UpgradeArrival? Begin(TextWriter errors)
    {
        if (ProgramSwitch.Receive() is not { } message)
            return null;
        var arrival = new UpgradeArrival(NodeHandoff.Parse(message), errors);
        ProgramSwitch.EndPrograms(arrival.Handoff.Children);
        AppDomain.CurrentDomain.UnhandledException += (_, args) => arrival.Abandon($"internal error: {args.ExceptionObject}");
        if (arrival.Handoff.FindObstacle() is { } obstacle)
            arrival.Abandon(obstacle);

        // The previous program has nothing to return to, so it may take longer.
        if (arrival.Handoff.Failure is null)
        {
            _ = Task.Delay(StartTimeout).ContinueWith(
                _ => arrival.Abandon($"the start took more than {StartTimeout.TotalSeconds:0} s"), TaskScheduler.Default);
        }

        return arrival;
    }

    /// <summary>
    /// Waits until this program's own probes have confirmed or changed the inherited health states. The first probes of a program are slow,
    /// and if they take a backend down, the previous worker must still be the one that serves.
    /// </summary>
    public static async Task WaitForChecksAsync(NodeParts parts)
    {
        var timeout = Task.Delay(CheckTimeout);
        while (parts.Services.HealthStates.HasUnconfirmedResults && !timeout.IsCompleted)
            await Task.Delay(CheckPollInterval);
        // The backends' actors have yet to apply the last result.
        await Task.Delay(CheckPollInterval);
    }

    /// <summary>Moves the traffic to this program, unless that would serve clients worse.</summary>
    /// <param name="listenFailure">Why a frontend did not open, or null.</param>
    /// <returns>Null on success, otherwise an error message.</returns>
    public string? Commit(NodeParts parts, string? listenFailure)
    {
        // The previous program has nothing to return to. It keeps retrying its listeners and servers, as after a reload.
        if (Handoff.Failure is null && (listenFailure ?? FindLostBackend(parts)) is { } failure)
            return failure;

        lock (_gate)
        {
            // After a rollback, the node keeps trying to start a worker, as after a crash.
            if (parts.Proxy.TakeOver() is { } refusal && Handoff.Failure is null)
                return refusal;
            if (parts.Forwarding.ReplaceInherited() is { } error)
                return $"cannot set up kernel forwarding: {error}";
            parts.Proxy.RetireInherited();
            _isCommitted = true;
        }

        return null;
    }

    /// <summary>Ends the previous program's guards. Call it after the commit, when this program guards all kernel state.</summary>
    public void ReleaseInherited()
    {
        Array.ForEach(Handoff.Children.Guards, CrashGuard.Dismiss);
        ProgramSwitch.Close(Handoff.NftablesDescriptors);
    }

    /// <summary>Ends the pause and sends the result to the operator's command. Call it when the node accepts commands.</summary>
    /// <param name="onEnded">Gets the failure or null, before the command does.</param>
    public async Task CompleteAsync(NodePause pause, Action<string?> onEnded, Func<Task<IEnumerable<string>>> listNotes, ILogger logger)
    {
        _completed.SetResult();
        string? failure = null;
        if (Handoff.Failure is { } reason)
        {
            LogRolledBack(logger, reason);
            failure = $"the new program did not start: {reason}\nThe node runs {OwnProgram.Description} again.";
        }
        else
        {
            LogCompleted(logger, Handoff.PreviousCommand[0]);
        }

        if (await pause.EndAsync() is { } pending)
            failure ??= $"the node runs {OwnProgram.Description}, but {pending}; see haactors status";
        onEnded(failure);
        // Each installed version has a folder of its own.
        var outcome = Handoff.PreviousCommand.AsSpan().StartsWith(OwnProgram.Command) ? "Restarted the same version in place" : "Upgraded";
        var notes = failure is null ? string.Concat((await listNotes()).Select(note => $"note: {note}\n")) : "";
        var success = $"{notes}{outcome}. The node runs {OwnProgram.Description}.";
        Reply(failure ?? success, failure is null ? AnswerKind.Output : AnswerKind.Failed);
    }

    /// <summary>Waits for <see cref="CompleteAsync"/>, then receives the pending signals. Call it on the main thread.</summary>
    /// <param name="node">Completes if the start fails.</param>
    public void UnblockSignalsWhenComplete(Task node)
    {
        if (Task.WaitAny(_completed.Task, node) == 0)
            ProgramSwitch.UnblockSignals();
    }

    /// <summary>Executes the previous program again, or exits if that fails. Does nothing after <see cref="Commit"/>.</summary>
    /// <param name="reason">Null for the text that was written to <see cref="Errors"/>.</param>
    public void Abandon(string? reason = null)
    {
        lock (_gate)
        {
            if (_isCommitted)
                return;
            reason ??= _errors.ToString().Replace("haactors: ", "").Trim();
            var obstacle = Handoff.Failure is null ? RollBack(reason) : reason;
            Reply(
                $"the new program did not start: {Handoff.Failure ?? reason}\nNor did the previous one, so the node exits: {obstacle}",
                AnswerKind.Failed);

            // An orderly disposal would not cover the inherited parts. The crash guards clean up, and the workers end with this process.
            Environment.Exit(ExitStatus.StartFailed);
        }
    }

    // For example, the new program reads a check differently.
    private string? FindLostBackend(NodeParts parts) => Handoff.ServedBackends.Except(parts.ServedBackends).FirstOrDefault() is { } lost
        ? $"backend {lost} has no usable server in the new program"
        : null;

    /// <returns>The reason why the previous program could not be executed.</returns>
    private string RollBack(string reason)
    {
        try
        {
            var handoff = Handoff with { Failure = reason };
            Engine?.HoldAddresses(NodeParts.AddressLifetime);
            if (Proxy?.Detach() is { } proxy)
                handoff = handoff with { Proxy = proxy.ToJson(), ProxyDescriptors = [.. proxy.Descriptors] };
            handoff.PassTo(Handoff.PreviousCommand, () => false);
            return "";
        }
        catch (Exception e) when (e is LinuxException or IOException or TimeoutException)
        {
            return e.Message;
        }
    }

    private void Reply(string text, AnswerKind kind)
    {
        if (Handoff.Client < 0)
            return;
        try
        {
            using var timeout = new CancellationTokenSource(ReplyTimeout);
            using var client = new FrameStream(new Socket(new SafeSocketHandle(Handoff.Client, ownsHandle: true)) { Blocking = true });
            client.WriteAsync(new Answer(text, Final: true, kind), timeout.Token).GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // The operator has interrupted the command. The log has the result.
        }
    }

    [LoggerMessage(LogLevel.Information, "upgraded from {Previous}; its worker ends with its last connection")]
    private static partial void LogCompleted(ILogger logger, string previous);

    [LoggerMessage(LogLevel.Warning, "the upgrade failed, and this program runs again: {Reason}")]
    private static partial void LogRolledBack(ILogger logger, string reason);
}
