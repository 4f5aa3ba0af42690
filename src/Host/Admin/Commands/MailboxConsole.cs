using System.Diagnostics;
using System.Text;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Commands;

/// <summary>Executes <c>lb user</c>, and reports what a drain does to the sessions of mail users.</summary>
internal sealed class MailboxConsole(NodeConsole console)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    public static string FormatSessions(long count) => count == 1 ? "1 mail session" : $"{count} mail sessions";

    /// <summary>Returns the sessions that this node would close under other settings; null while a worker is silent.</summary>
    public static async Task<int?> CountClosuresAsync(Func<INodeQuery, Task<MailboxMessages.SessionCount>> ask, MailboxSettings next)
    {
        try
        {
            return (await ask(new MailboxMessages.CountClosures(next))).Sessions;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    public Task<CommandResult> ShowUserAsync(string name, string output) => console.ExecuteAsync(output, async format =>
    {
        if (console.Settings.Mailboxes is null)
            return new CommandResult(false, "No service has balance = user, so users have no fixed server.");
        if (name.Length == 0 || Encoding.UTF8.GetByteCount(name) > UserName.MaxLength || name.Any(char.IsControl))
            return new CommandResult(false, $"-name: must be a login name of 1-{UserName.MaxLength} bytes, without control characters");

        var location = await console.Ask<MailboxMessages.UserLocation>(new MailboxMessages.LocateUser(name));
        return location.Row is { } row
            ? Rows.ToResult([row], format)
            : new CommandResult(false, "This node does not have the cluster's placement yet; try again shortly.") { IsTransient = true };
    });

    /// <summary>Runs a command. If it can move users, waits until all nodes have closed their sessions, and adds the count.</summary>
    public async Task<AdminMessages.ChangeResult> ApplyAsync(INodeQuery command)
    {
        var mayMove = command is AdminMessages.SetServer or AdminMessages.DrainNode or ServerMessages.DrainAddress;
        if (!mayMove || console.Settings.Mailboxes is null)
            return await console.Ask<AdminMessages.ChangeResult>(command);

        var before = await GetProgressAsync();
        var result = await console.Ask<AdminMessages.ChangeResult>(command);
        if (!result.Accepted)
            return result;

        var elapsed = Stopwatch.StartNew();
        var after = await GetProgressAsync();
        while (!after.IsComplete && elapsed.Elapsed < MaxWait)
        {
            await Task.Delay(PollInterval);
            after = await GetProgressAsync();
        }

        // The count of a node that has restarted meanwhile begins at 0.
        var closed = after.Closed.Sum(node => Math.Max(node.Value - before.Closed.GetValueOrDefault(node.Key, node.Value), 0));
        var text = closed == 0 ? result.Text : $"{result.Text}\nClosed {FormatSessions(closed)} of users who have moved.";
        return result with { Text = after.IsComplete ? text : $"{text}\nNot all nodes have moved the mail users yet; see status." };
    }

    private Task<MailboxMessages.Progress> GetProgressAsync() => console.Ask<MailboxMessages.Progress>(new MailboxMessages.GetProgress());
}
