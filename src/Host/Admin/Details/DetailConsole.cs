using HaActors.Actors.Messages;
using HaActors.Config.Values;
using HaActors.Host.Commands;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.PbmProtocol;

namespace HaActors.Host.Admin.Details;

/// <summary>Executes <c>show</c> for one site, service or server. JSON has only that one's rows of the whole table.</summary>
internal sealed class DetailConsole(NodeConsole console)
{
    public Task<CommandResult> ShowSiteAsync(string name, string output) => console.ExecuteAsync(output, async format =>
    {
        var sites = console.Settings.Sites;
        if ((sites.FirstOrDefault(each => each.Name == name) ?? new SiteIndex(sites).Find(name.ToLowerInvariant())) is not { } site)
            return RejectName("site", name, sites.Select(each => each.Name));

        var rows = (await SiteTable.ReadAsync(console)).Where(row => row.Site == site.Name).ToList();
        return await RenderAsync(rows, format, server => site.Backends.Contains(server.Backend));
    });

    public Task<CommandResult> ShowServiceAsync(string name, string output) => console.ExecuteAsync(output, async format =>
    {
        var services = console.Settings.Frontends.Where(frontend => frontend.ServiceProtocol is not null).ToList();
        if (services.Find(each => each.Name == name) is not { } service)
            return RejectName("service", name, services.Select(each => each.Name));

        var rows = (await ServiceTable.ReadAsync(console)).Where(row => row.Service == name).ToList();
        return await RenderAsync(rows, format, server => server.Backend == service.Backend);
    });

    /// <param name="address">HOST:PORT, a host, a site or a service.</param>
    public Task<CommandResult> ShowServerAsync(string address, string output) => console.ExecuteAsync(output, async format =>
    {
        var all = await AddressTable.ReadAsync(console);
        var servers = console.Names.SelectAddress(address);
        if (servers.Count == 0)
            servers = [.. console.Names.SelectUsedBackends(address).SelectMany(backend => console.Names.SelectServers(backend, ""))];
        if (servers.Count == 0)
            return RejectName("server", address, all.Select(row => row.Address));

        var addresses = servers.Select(each => each.Server.Address).ToHashSet();
        var names = servers.Select(each => (each.Backend, each.Server.Name)).ToHashSet();
        var rows = all.Where(row => addresses.Contains(row.Address)).ToList();
        return await RenderAsync(rows, format, server => names.Contains((server.Backend, server.Server)));
    });

    private static CommandResult RejectName(string kind, string name, IEnumerable<string> known)
    {
        // The comparison takes time in proportion to the length, and no host name is longer.
        const int MaxLength = 260;
        var advice = name.Length <= MaxLength && Spelling.Correct(name, known) is { } similar
            ? $"did you mean {similar}?"
            : $"haactors {kind} show lists them";
        return new CommandResult(false, $"{PrintableText.From(name)}: no such {kind}; {advice}");
    }

    /// <summary>One line for each column that has a value.</summary>
    private static string FormatFields(TextTable table, IReadOnlyList<string> row)
    {
        var width = table.Head.Max(name => name.Length);
        var fields = table.Head.Zip(row).Where(field => field.Second != "-");
        return string.Join('\n', fields.Select(field => $"{field.First.PadRight(width)}  {field.Second}"));
    }

    private async Task<CommandResult> RenderAsync<T>(List<T> rows, RowFormat format, Func<AdminMessages.ServerRow, bool> isRelated)
    {
        if (format != RowFormat.Table)
            return console.Render(rows, format);

        var cells = Rows.ToCells(rows, console.Names);
        var parts = cells.Rows.Select(row => FormatFields(cells, row)).ToList();
        var servers = (await console.Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows.Where(isRelated).ToList();
        var brief = console.Render(servers, format).Table!;
        if (brief.Rows.Count > 0)
            parts.Add(Rows.ToResult(brief).Text);
        return new CommandResult(true, string.Join("\n\n", parts)) { Table = ToList(cells, servers) };
    }

    /// <summary>For a terminal, which wraps the values to its width.</summary>
    private TextTable? ToList(TextTable details, List<AdminMessages.ServerRow> servers)
    {
        var fields = details.Rows.SelectMany(row => details.Head.Zip(row)).Where(field => field.Second != "-");
        var uses = from server in servers
                   let name = console.Names.Describe(server.Backend, server.Server)
                   let suspect = server.Suspect.Length == 0 ? "" : $", suspect ({server.Suspect})"
                   let check = server.Check.Length == 0 ? "" : $", {server.Check}"
                   select ("server", PrintableText.From($"{name}: {server.Condition}{suspect}, {server.Sessions} sessions{check}"));
        List<string[]> lines = [.. fields.Concat(uses).Select(line => new[] { line.Item1, line.Item2 })];
        return lines.Count == 0 ? null : new TextTable(lines[0], [.. lines.Skip(1)]);
    }
}
