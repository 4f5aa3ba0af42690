using System.Diagnostics;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Commands;

/// <summary>Follows the moves of mail users that a command or a reload causes, so that it replies once they have taken effect.</summary>
internal sealed class MoveWatch(Func<INodeQuery, Task<MailboxMessages.Progress>> ask)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private MailboxMessages.Progress? _before;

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

    /// <summary>Waits until all nodes have closed the misplaced sessions. Returns lines for the reply, each after a line break.</summary>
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
        return after is { IsComplete: true } ? count : $"{count}\nNot all nodes have confirmed the servers of mail users yet; see status.";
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
