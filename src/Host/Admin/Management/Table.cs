using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Net.Common;
using HaActors.PbmProtocol;

namespace HaActors.Host.Admin.Management;

/// <summary>Begins the declaration of a <c>show</c> command.</summary>
internal static class Table
{
    public static Table<TReply, TRow> Of<TReply, TRow>(INodeQuery query, Func<TReply, IEnumerable<TRow>> rowsOf) =>
        new(node => node.Ask<TReply>(query), rowsOf);

    public static Table<IReadOnlyCollection<TRow>, TRow> Of<TRow>(Func<NodeConsole, Task<IReadOnlyCollection<TRow>>> read) =>
        new(read, rows => rows);
}

/// <summary>The query and the rows of a <c>show</c> command.</summary>
internal sealed record Table<TReply, TRow>(Func<NodeConsole, Task<TReply>> Query, Func<TReply, IEnumerable<TRow>> RowsOf)
{
    private Func<TRow, string>? NameOf { get; init; }

    private Func<TRow, string>? BackendOf { get; init; }

    private Func<TReply, string?>? WarningOf { get; init; }

    private Func<List<TRow>, ServiceMap, TextTable>? LayOut { get; init; }

    private Func<TRow, TRow>? Redact { get; init; }

    /// <summary>Lets the command take the name of one row.</summary>
    public Table<TReply, TRow> ByName(Func<TRow, string> nameOf) => this with { NameOf = nameOf };

    /// <summary>Lets the command take a site, service, frontend or backend.</summary>
    public Table<TReply, TRow> ByBackend(Func<TRow, string> backendOf) => this with { BackendOf = backendOf };

    public Table<TReply, TRow> WithWarning(Func<TReply, string?> warningOf) => this with { WarningOf = warningOf };

    /// <summary>Removes from each row what viewers may not see.</summary>
    public Table<TReply, TRow> WithPublicRows(Func<TRow, TRow> redact) => this with { Redact = redact };

    /// <summary>Replaces the one line for each row in the output format table.</summary>
    public Table<TReply, TRow> WithLayout(Func<List<TRow>, ServiceMap, TextTable> layOut) => this with { LayOut = layOut };

    public PbmCommand Show(string palette, string description)
    {
        var filter = BackendOf is null ? null : Argument.EntryName;
        if (NameOf is not null)
            filter = Argument.Optional(palette, $"Only this {palette}.") with { IsPositional = true };
        return new(palette, "show", PbmLevel.User, description, filter is null ? [Argument.Output] : [filter, Argument.Output], Run)
        {
            RowType = typeof(TRow),
            ReadTable = (node, format) => ReadAsync(node, palette, name: "", format),
        };

        Task<CommandResult> Run(Invocation run)
        {
            var name = filter is null ? "" : run[filter.Name];
            return run.Console.ExecuteAsync(run.Output, format => ReadAsync(run.Console, palette, name, format));
        }
    }

    private async Task<CommandResult> ReadAsync(NodeConsole node, string palette, string name, RowFormat format)
    {
        var backends = name.Length > 0 && BackendOf is not null ? node.Names.SelectUsedBackends(name) : null;
        if (backends is [])
            return new CommandResult(false, $"{PrintableText.From(name)}: no such site, service, frontend or backend");

        var reply = await Query(node);
        var rows = RowsOf(reply).Where(row => name.Length == 0 || (backends?.Contains(BackendOf!(row)) ?? NameOf!(row) == name)).ToList();
        if (Redact is not null && node.Audience == Audience.Viewer)
            rows = [.. rows.Select(Redact)];
        if (rows.Count == 0 && name.Length > 0 && NameOf is not null)
            return new CommandResult(false, $"{PrintableText.From(name)}: no such {palette}; haactors {palette} show lists them");

        var result = format == RowFormat.Table && LayOut is not null ? Rows.ToResult(LayOut(rows, node.Names)) : node.Render(rows, format);
        return result with { Warning = WarningOf?.Invoke(reply) };
    }
}
