using System.Diagnostics;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Host.Commands;

/// <summary>Follows the moves of mail users that a command or a reload causes, so that it replies once they have taken effect.</summary>
internal sealed class MoveWatch(Func<INodeQuery, Task<MailboxMessages.Progress>> ask)
{
    // Longer than a move waits for an unfinished message, and shorter than a client waits for the reply.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private MailboxMessages.Progress? _before;
    private bool _isComplete;

    public static string FormatSessions(long count) => count == 1 ? "1 mail session" : $"{count} mail sessions";

    /// <summary>Call it before the change. Returns null if the settings have no <c>balance = user</c>.</summary>
    public static async Task<MoveWatch?> StartAsync(NodeConfiguration settings, Func<INodeQuery, Task<MailboxMessages.Progress>> ask)
    {
        if (settings.Mailboxes is null)
            return null;
        var watch = new MoveWatch(ask);
        watch._before = await watch.TryReadAsync();
        return watch;
    }

    /// <summary>Waits until misplaced sessions and deliveries have ended. Returns lines for the reply, each after a line break.</summary>
    public async Task<string> FinishAsync()
    {
        var elapsed = Stopwatch.StartNew();
        var after = await TryReadAsync();
        while (after is { IsComplete: false } && elapsed.Elapsed < MaxWait)
        {
            await Task.Delay(PollInterval);
            after = await TryReadAsync();
        }

        // The count of a node that has restarted meanwhile begins at 0.
        var closed = (from now in after?.Closed ?? []
                      join earlier in _before?.Closed ?? [] on now.Key equals earlier.Key
                      select Math.Max(now.Value - earlier.Value, 0)).Sum();
        var count = closed == 0 ? "" : $"\nClosed {FormatSessions(closed)} of users who have moved.";
        _isComplete = after is { IsComplete: true };
        return _isComplete ? count : $"{count}\nA delivery is still running, or a node has not confirmed the move; see status.";
    }

    /// <summary>Adds the moves to a reload's outcome. A script goes on to copy a held mailbox, so an unconfirmed hold fails.</summary>
    public async Task<GuardianMessages.Reconfigured> FinishAsync(
        GuardianMessages.Reconfigured outcome, MailboxRules? former, MailboxRules next)
    {
        var moves = await FinishAsync();
        var mayAddHold = next.MapHosts.Contains(MailboxRules.Hold) && former?.Map.AsSpan().SequenceEqual(next.Map) != true;
        const string unconfirmed = "a held mail user may still be active. Copy the mailbox only once haactors lb user shows held";
        return outcome with { Moves = moves, Failure = outcome.Failure ?? (mayAddHold && !_isComplete ? unconfirmed : null) };
    }

    // The change itself must not fail for lack of a count.
    private async Task<MailboxMessages.Progress?> TryReadAsync()
    {
        try
        {
            return await ask(new MailboxMessages.GetProgress());
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
