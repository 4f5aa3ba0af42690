using HaActors.Actors.Messages;
using HaActors.Host.Admin.Commands;
using HaActors.Net.Common;

namespace HaActors.Host.Admin.Details;

/// <summary>Executes the <c>show</c> commands that take a name, and then print only the rows about it.</summary>
internal sealed class FilteredTables(NodeConsole console)
{
    /// <param name="subject">health, lb, traffic, cache, vip or node.</param>
    /// <param name="name">Empty for all rows.</param>
    public Task<CommandResult> ShowAsync(string subject, string name, string output) => console.ExecuteAsync(output, async format =>
    {
        if (name.Length == 0)
            return await console.ShowAsync(subject, format);
        if (subject == "vip")
            return Select((await console.Ask<AdminMessages.VipTable>(AdminMessages.GetVips.Instance)).Rows, row => row.Name);
        if (subject == "node")
            return Select((await console.Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows, row => row.Name);
        return console.Names.SelectUsedBackends(name) is [_, ..] backends
            ? await ShowBackendsAsync(subject, backends, format)
            : new CommandResult(false, $"{PrintableText.From(name)}: no such site, service, frontend or backend");

        CommandResult Select<T>(IEnumerable<T> rows, Func<T, string> nameOf) => rows.Where(row => nameOf(row) == name).ToList() switch
        {
            [] => new CommandResult(false, $"{PrintableText.From(name)}: no such {subject}; haactors {subject} show lists them"),
            var found => console.Render(found, format),
        };
    });

    private async Task<CommandResult> ShowBackendsAsync(string subject, IReadOnlyList<string> backends, RowFormat format)
    {
        switch (subject)
        {
            case "health":
                var health = await console.Ask<AdminMessages.HealthTable>(AdminMessages.GetHealth.Instance);
                return console.Render(health with { Rows = health.Rows.RemoveAll(row => !backends.Contains(row.Backend)) }, format);
            case "lb":
                var servers = await console.Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance);
                return console.Render(servers with { Rows = servers.Rows.RemoveAll(row => !backends.Contains(row.Backend)) }, format);
            case "traffic":
                var traffic = (await console.Ask<AdminMessages.TrafficTable>(AdminMessages.GetTraffic.Instance)).Rows;
                return console.Render(traffic.RemoveAll(row => row.Type == "frontend" || !backends.Contains(BackendOf(row))), format);
            default:
                var caches = (await console.Ask<CacheMessages.CacheTable>(new CacheMessages.GetCaches())).Rows;
                return console.Render(caches.RemoveAll(row => !backends.Contains(row.Backend)), format);
        }
    }

    private static string BackendOf(AdminMessages.TrafficRow row) => row.Backend.Length > 0 ? row.Backend : row.Name;
}
