using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Config.Values;
using HaActors.Net.Discovery;
using HaActors.Net.Model;

namespace HaActors.Host.Commands;

/// <summary>Executes the commands that add, change and remove servers on all nodes.</summary>
internal sealed class ServerConsole(NodeConsole console)
{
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
            var command = new ServerMessages.AddServer(console.Names.ResolveBackend(backend), entry, AdminStates.Parse(state));
            return await console.ApplyChangeAsync($"{backend}/{server}", command);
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
            var (inBackend, name) = Resolve(backend, server);
            var target = address == "configured" ? null : ServerEntry.Create(name, address);
            return await console.ApplyChangeAsync($"{backend}/{server}", new ServerMessages.SetAddress(inBackend, name, target));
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

            (backend, server) = Resolve(backend, server);
            var status = await GetStatusAsync(backend, server);
            if (wait == "no" || !status.IsAdded)
                return await RemoveAsync(backend, server);
            if (status.Admin == AdminState.Ready && await console.SetServerAsync(backend, server, "drain", "") is { Ok: false } refused)
                return refused;
            var removal = new ServerMessages.RemoveServer(backend, server) { IfDrainedAt = status.Version };
            return await WaitUntilIdleAsync($"{backend}/{server}", [(backend, server)], IsDrainedAsync, maxWait, progress, stop) is { } busy
                ? new CommandResult(false, $"{backend}/{server} {busy} after {timeout} and stays drained. Use --wait no to remove it now.")
                : await console.ApplyChangeAsync($"{backend}/{server}", removal);

            async Task<bool> IsDrainedAsync() => (await GetStatusAsync(backend, server)).IsStillDrained(status.Version);
        });

    /// <summary>Drains an address or a host in all sites and backends, and optionally waits until it has no sessions.</summary>
    /// <param name="wait">yes or no.</param>
    public Task<CommandResult> DrainAsync(
        ServerMessages.DrainAddress drain, string wait, string timeout, Action<string> progress, CancellationToken stop) =>
        console.ExecuteAsync(async () =>
        {
            if (wait is not ("yes" or "no"))
                return new CommandResult(false, $"-wait {wait}: must be yes or no");
            if (!Durations.TryParse(timeout, out var maxWait) || maxWait <= TimeSpan.Zero)
                return new CommandResult(false, $"-timeout {timeout}: must be a duration with a unit, such as 5m");

            var address = drain.Address;
            var servers = console.Names.SelectAddress(address, drain.OnlyBackends)
                .Select(each => (each.Backend, each.Server.Name)).ToHashSet();
            var drained = await console.ApplyChangeAsync(address, drain with { HasGrace = wait == "yes" });
            if (!drained.Ok || wait == "no")
                return drained;

            progress(drained.Text);
            var busy = await WaitUntilIdleAsync(address, servers, IsDrainedAsync, maxWait, progress, stop);
            if (!await IsDrainedAsync())
                return new CommandResult(false, $"{address} is no longer drained: a later command has undone the drain");
            return busy is null
                ? drained with { Text = $"{address} has no sessions" }
                : new CommandResult(false, $"{address} {busy} after {timeout} and stays drained.");

            async Task<bool> IsDrainedAsync()
            {
                var own = servers.Where(each => !console.Names.SharesServers(each.Backend));
                var states = await Task.WhenAll(own.Select(each => GetStatusAsync(each.Backend, each.Name)));
                return states.All(each => each.Admin != AdminState.Ready);
            }
        });

    /// <param name="onlyBackends">Null for all backends.</param>
    public Task<CommandResult> UndrainAsync(string address, ImmutableHashSet<string>? onlyBackends = null) =>
        console.ApplyChangeAsync(address, new ServerMessages.DrainAddress(address, false) { OnlyBackends = onlyBackends });

    /// <exception cref="AskTimeoutException">The node did not reply.</exception>
    public Task<ServerMessages.ServerStatus> GetStatusAsync(string backend, string server) =>
        console.Ask<ServerMessages.ServerStatus>(new ServerMessages.GetServerStatus(backend, server));

    /// <summary>A server's open sessions on all nodes.</summary>
    /// <exception cref="AskTimeoutException">The node did not reply.</exception>
    public async Task<long> CountSessionsAsync(string backend, string server)
    {
        await console.SettleAsync();
        return CountSessions(await GetServersAsync(), [(backend, server)]);
    }

    /// <summary>Moves the UDP flows of drained servers on all nodes. A sender that keeps its port would otherwise never leave.</summary>
    public Task MoveUdpFlowsAsync(IEnumerable<(string Backend, string Server)> servers) => Task.WhenAll(
        from each in servers
        where console.Settings.Frontends.Any(frontend => frontend.Backend == each.Backend && frontend.Kernel is { UdpBinds.IsEmpty: false })
        select console.Ask<AdminMessages.ChangeResult>(new ServerMessages.MoveAllUdpFlows(new(each.Backend, each.Server))));

    private static long CountSessions(AdminMessages.ServerTable table, HashSet<(string, string)> servers) =>
        table.Rows.Where(row => servers.Contains((row.Backend, row.Server))).Sum(row => row.Sessions);

    private (string Backend, string Server) Resolve(string backend, string server)
    {
        var name = console.Names.ResolveBackend(backend);
        return (name, console.Names.ResolveServer(name, server));
    }

    private Task<AdminMessages.ServerTable> GetServersAsync() => console.Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance);

    /// <returns>Null once the servers are idle or a later command has ended the drain; otherwise why they are not idle.</returns>
    private async Task<string?> WaitUntilIdleAsync(
        string title,
        HashSet<(string, string)> servers,
        Func<Task<bool>> isDrained,
        TimeSpan maxWait,
        Action<string> progress,
        CancellationToken stop)
    {
        var start = Stopwatch.GetTimestamp();
        var last = "";
        var watch = new IdleWatch(() => console.SettleAsync(), TimeProvider.System);
        while (await isDrained())
        {
            await MoveUdpFlowsAsync(servers);
            var table = await GetServersAsync();
            var sessions = CountSessions(table, servers);
            var unknown = table.CutOff.Union(watch.Unconfirmed).ToList();
            var state = $"{sessions} sessions";
            if (unknown.Count > 0)
                state += $"; waiting for unreachable {string.Join(", ", unknown)}";
            if (state != last)
                progress($"Draining {title}: {state}");
            last = state;
            var isIdle = sessions == 0 && unknown.Count == 0;
            if (watch.Confirm(isIdle))
                break;
            if (!isIdle && Stopwatch.GetElapsedTime(start) >= maxWait)
                return sessions > 0 ? "still has sessions" : $"may still have sessions on unreachable {string.Join(", ", unknown)}";
            await watch.WaitAsync(stop);
        }

        return null;
    }
}
