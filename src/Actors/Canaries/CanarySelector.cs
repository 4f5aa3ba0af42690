using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Canaries;

/// <summary>Selects the servers of a canary run, or gives the reason why it cannot begin. Pure.</summary>
/// <param name="settings">The effective settings.</param>
/// <param name="running">The runs that have a lease.</param>
internal sealed class CanarySelector(NodeConfiguration settings, ClusterSnapshot snapshot, IEnumerable<string> running)
{
    private readonly ServiceMap _map = ServiceMap.Of(settings);
    private readonly CanaryMarks _marks = new(settings, snapshot.Intent);

    public CanaryMessages.Selection Select(CanaryMessages.SelectCanaries query)
    {
        var outdated = snapshot.Reports.Values.Where(report => !report.HasCanaries);
        if (NameList.Format(outdated.Select(report => report.Node)) is { Length: > 0 } nodes)
            return Refuse($"A canary needs release 0.14 on all nodes, and {nodes} runs 0.13. Upgrade it, or use haactors server undrain.");

        List<ServerName> selected = [];
        foreach (var address in query.Addresses)
        {
            var servers = _map.SelectAddress(address, query.OnlyBackends).Select(each => new ServerName(each.Backend, each.Server.Name));
            if (!servers.Any())
                return Refuse($"No server has the address or host {address}. haactors server show lists them.");
            if (servers.Where(_marks.IsDrained).ToList() is not [_, ..] drained)
                return Refuse($"{address} is not drained. Run haactors server drain before you deploy it.");
            selected.AddRange(drained.Except(selected).ToList());
        }

        return selected.Select(FindObstacle).OfType<string>().FirstOrDefault() is { } obstacle ? Refuse(obstacle) : new([.. selected]);
    }

    private static CanaryMessages.Selection Refuse(string reason) => new([], reason);

    private string? FindObstacle(ServerName name)
    {
        var server = _map.FindServer(name.Backend, name.Server)!;
        var title = _map.TitleOf(name.Backend);
        if (_map.FrontendsOf(name.Backend).Any(frontend => frontend.Http is null))
            return $"{server.Address} serves {title}, which is not HTTP, so its requests cannot be compared. Use haactors server undrain.";
        if (server.Backup)
            return $"{server.Address} is a backup of {title}, so it gets no share of the clients. Use haactors server undrain.";

        var isBusy = snapshot.Intent.Canaries.Any(mark => mark.Subject.Split('/')[0] == name.Backend && running.Contains(mark.Value));
        return isBusy ? $"{title} has a canary already. Wait for its verdict, or end it with haactors server drain." : null;
    }
}
