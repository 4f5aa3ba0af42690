using System.Text;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Host.Commands;

/// <summary>Executes <c>lb user</c>, and reports what a drain does to the sessions of mail users.</summary>
internal sealed class MailboxConsole(NodeConsole console)
{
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

    /// <summary>Runs a command. If it can move users, the reply waits for that and has the count of closed sessions.</summary>
    public async Task<AdminMessages.ChangeResult> ApplyAsync(INodeQuery command)
    {
        var mayMove = command is AdminMessages.SetServer or AdminMessages.DrainNode or ServerMessages.DrainAddress;
        var watch = mayMove ? await MoveWatch.StartAsync(console.Settings, console.Ask<MailboxMessages.Progress>) : null;
        var result = await console.Ask<AdminMessages.ChangeResult>(command);
        return watch is not null && result.Accepted ? result with { Text = result.Text + await watch.FinishAsync() } : result;
    }
}
