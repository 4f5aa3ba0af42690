using System.Diagnostics;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Config.Values;
using HaActors.Net.Discovery;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Commands;

/// <summary>Executes the commands that add, change and remove servers on all nodes.</summary>
internal sealed class ServerConsole(NodeConsole console)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // A server counts as drained after this many consecutive polls without sessions. Session counts are read and replicated once a second,
    // so a single zero may be stale.
    private const int IdlePolls = 6;

    /// <param name="state">ready, drain or maint; empty leaves it unchanged.</param>
    /// <param name="options">weight, maxconn and backup. An empty value selects the default.</param>
    public async Task<CommandResult> AddAsync(
        string backend, string server, string address, string state, params IEnumerable<(string Key, string Value)> options)
    {
        if (state.Length > 0 && AdminStates.Parse(state) is null)
            return new CommandResult(false, $"-state {state}: must be ready, drain or maint");
        try
        {
            var entry = ServerEntry.Create(server, address)
                .WithOptions(options.Where(option => option.Value.Length > 0).Select(option => $"{option.Key}={option.Value}"));
            return await console.ApplyChangeAsync(
                $"{backend}/{server}", new ServerMessages.AddServer(backend, entry, AdminStates.Parse(state)));
        }
        catch (FormatException e)
        {
            return new CommandResult(false, e.Message);
        }
    }

    /// <param name="address">HOST:PORT, or the word "configured" to return to the address in the configuration.</param>
    public async Task<CommandResult> SetAddressAsync(string backend, string server, string address)
    {
        try
        {
            var target = address == "configured" ? null : ServerEntry.Create(server, address);
            return await console.ApplyChangeAsync($"{backend}/{server}", new ServerMessages.SetAddress(backend, server, target));
        }
        catch (FormatException e)
        {
            return new CommandResult(false, e.Message);
        }
    }

    /// <summary>Removes a server at once. Its open sessions continue.</summary>
    public Task<CommandResult> RemoveAsync(string backend, string server) =>
        console.ApplyChangeAsync($"{backend}/{server}", new ServerMessages.RemoveServer(backend, server));

    /// <summary>Drains a server, waits until it has no sessions on any node, and removes it.</summary>
    /// <param name="wait">"yes" to drain first, or "no" to remove the server at once.</param>
    public Task<CommandResult> DrainAndRemoveAsync(
        string backend, string server, string wait, string timeout, Action<string> progress, CancellationToken stop) =>
        console.ExecuteAsync(async () =>
        {
            if (wait is not ("yes" or "no"))
                return new CommandResult(false, $"-wait {wait}: must be yes or no");
            if (!Durations.TryParse(timeout, out var maxWait) || maxWait <= TimeSpan.Zero)
                return new CommandResult(false, $"-timeout {timeout}: must be a duration with a unit, such as 5m");

            var status = await GetStatusAsync(backend, server);
            if (wait == "no" || !status.IsAdded)
                return await RemoveAsync(backend, server);
            if (status.Admin == AdminState.Ready && await console.SetServerAsync(backend, server, "drain", "") is { Ok: false } refused)
                return refused;
            var removal = new ServerMessages.RemoveServer(backend, server) { IfDrainedAt = status.Version };
            return await WaitUntilIdleAsync(removal, maxWait, progress, stop) is { } busy
                ? new CommandResult(false, $"{backend}/{server} {busy} after {timeout} and stays drained. Use -wait no to remove it now.")
                : await console.ApplyChangeAsync($"{backend}/{server}", removal);
        });

    /// <exception cref="AskTimeoutException">The node did not reply.</exception>
    public Task<ServerMessages.ServerStatus> GetStatusAsync(string backend, string server) =>
        console.Ask<ServerMessages.ServerStatus>(new ServerMessages.GetServerStatus(backend, server));

    /// <summary>A server's open sessions on all nodes.</summary>
    /// <exception cref="AskTimeoutException">The node did not reply.</exception>
    public async Task<long> CountSessionsAsync(string backend, string server) => CountSessions(await GetServersAsync(), backend, server);

    private static long CountSessions(AdminMessages.ServerTable table, string backend, string server) =>
        table.Rows.Where(row => row.Backend == backend && row.Server == server).Sum(row => row.Sessions);

    private Task<AdminMessages.ServerTable> GetServersAsync() => console.Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance);

    /// <returns>Null once the server is idle or a later command has made the removal obsolete; otherwise why it is not idle.</returns>
    private async Task<string?> WaitUntilIdleAsync(
        ServerMessages.RemoveServer removal, TimeSpan maxWait, Action<string> progress, CancellationToken stop)
    {
        var (backend, server) = removal;
        var start = Stopwatch.GetTimestamp();
        var last = -1L;
        var idle = 0;
        while (idle < IdlePolls && (await GetStatusAsync(backend, server)).IsStillDrained(removal.IfDrainedAt!.Value))
        {
            await Task.Delay(PollInterval, stop);
            var table = await GetServersAsync();
            var sessions = CountSessions(table, backend, server);
            if (sessions != last)
                progress($"Draining {backend}/{server}: {sessions} sessions");
            last = sessions;
            idle = sessions == 0 && table.CutOff.IsEmpty ? idle + 1 : 0;
            if (idle == 0 && Stopwatch.GetElapsedTime(start) >= maxWait)
                return sessions > 0 ? "still has sessions" : $"may still have sessions on unreachable {string.Join(", ", table.CutOff)}";
        }

        return null;
    }
}
