using Akka.Actor;
using HaActors.Actors.Messages;

namespace HaActors.Host.Commands;

/// <summary>
/// Sends requests to the guardian of the current actor system. The link outlives actor systems. A request that arrives while the node is
/// rejoining its cluster waits briefly for the next guardian, and fails with an explanation if none starts in time. Thread-safe.
/// </summary>
/// <param name="rejoinWait">How long a request waits for the next guardian.</param>
internal sealed class GuardianLink(TimeSpan rejoinWait)
{
    private AttachedGuardian? _current;

    /// <summary>Creates a link to one fixed guardian.</summary>
    public static GuardianLink CreateFixed(ICanTell guardian)
    {
        var link = new GuardianLink(TimeSpan.Zero);
        link.Attach(guardian, new TaskCompletionSource().Task);
        return link;
    }

    private AttachedGuardian Current =>
        Volatile.Read(ref _current) ?? throw new InvalidOperationException("the actor system has not started yet");

    /// <param name="stopped">Completes when this guardian has stopped.</param>
    public void Attach(ICanTell guardian, Task stopped)
    {
        var next = new AttachedGuardian(guardian, stopped);
        Interlocked.Exchange(ref _current, next)?.Successor.SetResult(next);
    }

    public void Tell(object message) => Current.Guardian.Tell(message, ActorRefs.NoSender);

    /// <exception cref="RejoiningException">There is no guardian, or it stopped while it was processing a command.</exception>
    /// <exception cref="AskTimeoutException">The guardian did not reply in time.</exception>
    public async Task<T> AskAsync<T>(INodeQuery query, TimeSpan timeout)
    {
        var target = await WaitForGuardianAsync();
        var reply = target.Guardian.Ask<T>(query, timeout);
        if (await Task.WhenAny(reply, target.Stopped) == reply)
            return await reply;

        _ = reply.ContinueWith(failed => failed.Exception, TaskContinuationOptions.OnlyOnFaulted);
        // Do not resend a command that changes state, because the guardian may have carried it out before it stopped.
        return typeof(T) == typeof(AdminMessages.ChangeResult)
            ? throw new RejoiningException(
                "this node began to rejoin its cluster during the command; check whether the command took effect")
            : await AskAsync<T>(query, timeout);
    }

    private async Task<AttachedGuardian> WaitForGuardianAsync()
    {
        var target = Current;
        try
        {
            return target.Stopped.IsCompleted ? await target.Successor.Task.WaitAsync(rejoinWait) : target;
        }
        catch (TimeoutException)
        {
            throw new RejoiningException(RejoiningException.Unavailable);
        }
    }

    private sealed record AttachedGuardian(ICanTell Guardian, Task Stopped)
    {
        public TaskCompletionSource<AttachedGuardian> Successor { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>
/// A request got no reply because the node is restarting its actor system to rejoin the cluster. The message is for the operator.
/// </summary>
internal sealed class RejoiningException(string message) : AskTimeoutException(message)
{
    public const string Unavailable =
        "this node is rejoining its cluster; it keeps its VIPs and connections. Try again shortly, or ask another node";
}
