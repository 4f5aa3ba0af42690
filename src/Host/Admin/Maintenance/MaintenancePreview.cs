using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Admin.Maintenance;

/// <summary>What a planned command would do to the clients.</summary>
/// <param name="Text">One statement a line; empty if there is nothing to report.</param>
/// <param name="IsOutage">True if clients that are served now would fail.</param>
internal sealed record Impact(string Text, bool IsOutage)
{
    public Impact With(string statement) => this with { Text = $"{Text}\n{statement}".Trim() };
}

/// <summary>Compares the findings of the present state with those after a planned command.</summary>
internal sealed class MaintenancePreview(NodeConsole console)
{
    private const int MaxCauses = 3;

    private static readonly StatusMessages.Maintenance Unchanged = new([], []);

    public Task<Impact> OfServerDrainAsync(string address, ImmutableHashSet<string>? onlyBackends = null) =>
        OfServersAsync(console.Names.SelectAddress(address, onlyBackends));

    /// <summary>For the servers that <see cref="ServiceMap.SelectServers"/> selects.</summary>
    public Task<Impact> OfServersAsync(string backend, string server) => OfServersAsync(console.Names.SelectServers(backend, server));

    public Task<Impact> OfMoveAsync(string vip, string node) => CompareAsync(Unchanged with { Moves = Unchanged.Moves.Add(vip, node) });

    public async Task<Impact> OfClosedFrontendAsync(string frontend)
    {
        var names = (await console.GetServiceAsync()).Entries
            .Where(entry => entry.State != EntryState.Closed && entry.Frontends.Contains(frontend)).Select(entry => entry.Name);
        return new Impact(DescribeOutage(NameList.Format(names.DefaultIfEmpty($"frontend {frontend}")), []), IsOutage: true);
    }

    public async Task<Impact> OfNodeDrainAsync(string node)
    {
        var moved = await CompareAsync(Unchanged with { Moves = await FindMovesAsync("drain", node) });
        var servers = await ListServersAsync(node);
        var withoutServers = await CompareAsync(Unchanged with { Servers = servers }, (names, _) =>
            $"The server on {node} stays in service, as the primary or last usable server of {names}. Do not stop that machine yet.");
        return moved.With(withoutServers.Text).With(await DescribeWritersAsync(servers))
            .With(await DescribeKeptAsync(node, "A drain resets them after drain-timeout."));
    }

    /// <summary>For a machine that leaves or fails, together with its servers.</summary>
    public async Task<Impact> OfNodeLossAsync(string node)
    {
        var lost = await CompareAsync(new StatusMessages.Maintenance(await ListServersAsync(node), await FindMovesAsync("lose", node)));
        return lost.With(await DescribeKeptAsync(node, "They end with that node."));
    }

    private async Task<Impact> OfServersAsync(IEnumerable<(string Backend, ServerSettings Server)> servers)
    {
        var planned = Unchanged with { Servers = [.. servers.Select(each => new ServerName(each.Backend, each.Server.Name))] };
        return (await CompareAsync(planned)).With(await DescribeWritersAsync(planned.Servers));
    }

    /// <summary>Announces the end of the sessions of each drained shared writer, or that its spare cannot replace it.</summary>
    private async Task<string> DescribeWritersAsync(ImmutableHashSet<ServerName> drained)
    {
        if (drained.IsEmpty)
            return "";
        var backends = (await console.GetServiceAsync()).Backends;
        var lines = from backend in backends
                    let byDrain = backend.Servers.ToLookup(server => drained.Contains(new ServerName(backend.Name, server.Name)))
                    where byDrain[false].Any(server => server is { IsSpareWriter: true, Condition: ServerCondition.Standby })
                    from writer in byDrain[true].Where(server => server.IsPrimary)
                    select $"{writer.Address} is the writer of {backend.Title}. New sessions go to another server, and its open sessions "
                        + $"are closed after {RoleSettings.WriterGrace.TotalSeconds:0} s at the latest.";
        var refusals = from backend in backends
                       where backend.Servers.Any(server => server.IsPrimary && drained.Contains(new ServerName(backend.Name, server.Name)))
                       from spare in backend.Servers.Where(server => server.IsBehindWriter)
                       select $"{backend.Title} cannot fail over to {spare.Address} until that server has caught up with the writer.";
        return string.Join('\n', lines.Concat(refusals));
    }

    private async Task<string> DescribeKeptAsync(string node, string consequence)
    {
        var kept = (await console.GetServiceAsync()).Kept.GetValueOrDefault(node, KeptConnections.None);
        var vips = NameList.Format(kept.Vips.Select(each => each.Vip));
        return kept.Count == 0 ? "" : $"{node} still serves {KeptConnections.FormatCount(kept.Count)} to {vips}. {consequence}";
    }

    private static string DescribeOutage(string names, IEnumerable<Finding> causes) => string.Join(
        '\n', causes.Take(MaxCauses).Select(cause => $"  afterwards: {cause.Text}").Prepend($"This takes down {names} for new clients."));

    private async Task<Impact> CompareAsync(
        StatusMessages.Maintenance planned, Func<string, IEnumerable<Finding>, string>? describe = null)
    {
        if (planned is { Servers.IsEmpty: true, Moves.IsEmpty: true })
            return new Impact("", IsOutage: false);

        var before = await EvaluateAsync(Unchanged);
        var after = await EvaluateAsync(planned);
        var earlier = before.Entries.ToLookup(entry => entry.Name);
        var lost = after.Entries.SelectMany(entry => ListLost(earlier[entry.Name], entry), (entry, title) => (entry.Name, Title: title))
            .ToLookup(each => each.Name, each => each.Title);
        var vips = planned.Moves.Where(move => move.Value.Length == 0).Select(move => $"VIP {move.Key}");
        List<string> titles = [.. lost.SelectMany(each => each), .. vips];
        if (titles.Count == 0)
            return new Impact("", IsOutage: false);
        var causes = after.Causes.Where(cause => cause.Unavailable.Any(lost.Contains));
        return new Impact((describe ?? DescribeOutage)(NameList.Format(titles), causes), IsOutage: true);
    }

    /// <summary>Names an entry that gets worse. For a site whose own servers stay, names the paths and routes that stop serving.</summary>
    private static List<string> ListLost(IEnumerable<EntryView> before, EntryView after)
    {
        List<string> whole = after.State >= EntryState.Partial && before.All(entry => entry.State < after.State) ? [after.Name] : [];
        if (after.Kind != EntryKind.Site || (after.State == EntryState.Down && whole.Count > 0))
            return whole;
        var served = before.SelectMany(entry => entry.Backends).Where(each => each.ServesClients).Select(each => each.Name).ToHashSet();
        var parts = after.Backends.Where(each => each is { ServesClients: false, SharesServers: false } && served.Contains(each.Name))
            .Select(each => each.Title).ToList();
        return parts.Count > 0 ? parts : whole;
    }

    private async Task<StatusReport> EvaluateAsync(StatusMessages.Maintenance planned) => StatusReport.Evaluate(
        new Observations(await console.Ask<StatusMessages.ServiceReport>(new StatusMessages.GetService { After = planned })));

    // The command itself reports an unknown node.
    private async Task<ImmutableDictionary<string, string>> FindMovesAsync(string change, string node) =>
        (await console.Ask<AdminMessages.WhatIfTable>(new AdminMessages.WhatIf(change, node))).Rows
            .ToImmutableDictionary(row => row.Vip, row => row.To);

    private async Task<ImmutableHashSet<ServerName>> ListServersAsync(string node) =>
    [
        .. from backend in (await console.GetServiceAsync()).Backends
           from server in backend.Servers
           where server.Node == node
           select new ServerName(backend.Name, server.Name),
    ];
}
