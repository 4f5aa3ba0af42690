using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Commands;

/// <summary>Executes <c>lb errors</c>, which shows the failed requests of the whole cluster.</summary>
internal sealed class ErrorConsole(NodeConsole console)
{
    private const int MaxRequests = 100;

    /// <summary>The backends of a limited token, which sees only their errors, but with the paths. Null for all.</summary>
    public IReadOnlySet<string>? OnlyBackends { get; init; }

    /// <param name="site">Filters by site; empty matches all. The other filters work the same way.</param>
    /// <param name="view">summary or requests.</param>
    public Task<CommandResult> ShowAsync(string site, string frontend, string backend, string view, string output) =>
        console.ExecuteAsync(output, async format =>
        {
            backend = console.Names.ResolveBackend(backend);
            var backends = console.Names.SelectUsedBackends(site) is [_, ..] named
                ? named
                : new SiteIndex(console.Settings.Sites).Find(site.ToLowerInvariant())?.Backends;
            if (site.Length > 0 && backends is null)
                return new CommandResult(false, $"-site {site}: no such site");
            if (frontend.Length > 0 && console.Settings.Frontends.All(known => known.Name != frontend))
                return new CommandResult(false, $"-frontend {frontend}: no such frontend");
            if (backend.Length > 0 && console.Settings.Backends.All(known => known.Name != backend))
                return new CommandResult(false, $"-backend {backend}: no such backend");
            var groups = (await console.Ask<DiagnosisMessages.FailureGroups>(new DiagnosisMessages.GetFailures())).Groups
                .Where(group => backends?.Contains(group.Key.Backend) != false)
                .Where(group => OnlyBackends?.Contains(group.Key.Backend) != false)
                .Where(group => frontend.Length == 0 || group.Key.Frontend == frontend)
                .Where(group => backend.Length == 0 || group.Key.Backend == backend)
                .Select(group => OnlyBackends is null ? group.For(console.Audience) : group)
                .Select(group => format == RowFormat.Json ? group : OmitMainPort(group));
            return view switch
            {
                "summary" => Render([.. Summarize(groups)], format, row => row with { Cause = Explain(row.Cause, row.Reason) }),
                "requests" => Render(
                    [.. GetLatestRequests(groups).Take(MaxRequests)], format, row => row with { Cause = Explain(row.Cause, row.Reason) }),
                _ => new CommandResult(false, $"-view {view}: must be summary or requests"),
            };
        });

    // A terminal omits the reasons that follow from the cause.
    private static string Explain(string cause, string reason) => FailureKind.HasOwnMessage(cause) ? $"{cause}: {reason}" : cause;

    private CommandResult Render<T>(List<T> rows, RowFormat format, Func<T, T> forTerminal) =>
        console.Render(rows, format) with { Table = console.Render(rows.ConvertAll(row => forTerminal(row)), format).Table };

    // With keep-port, the port in a server's address need not be the one that has failed.
    private FailureGroup OmitMainPort(FailureGroup group)
    {
        var key = group.Key;
        var keepsPort = console.Names.FindBackend(key.Backend) is { Balancing.KeepsPort: true };
        return keepsPort && console.Names.FindServer(key.Backend, key.Server) is { } server && server.Title == server.Address
            ? group with { Key = key with { Server = server.Host } }
            : group;
    }

    private IEnumerable<SummaryRow> Summarize(IEnumerable<FailureGroup> groups) =>
        from nodes in groups.GroupBy(each => each.Key)
        let key = nodes.Key
        let count = nodes.Sum(each => each.Count)
        let last = FormatTime(nodes.Max(each => each.Latest[0].UnixMs))
        let ports = ListPorts(nodes.SelectMany(each => each.Latest))
        orderby count descending
        select new SummaryRow(
            count, last, key.Frontend, key.Backend, key.Server, StatusOf(key), key.Cause, nodes.First().Reason, TargetOf(key), ports);

    private IEnumerable<RequestRow> GetLatestRequests(IEnumerable<FailureGroup> groups) =>
        from each in groups
        from request in each.Latest
        let key = each.Key
        orderby request.UnixMs descending
        select new RequestRow(
            FormatTime(request.UnixMs), each.Node, request.Id, request.Request,
            key.Frontend, key.Backend, key.Server, StatusOf(key), each.Reason, key.Cause, TargetOf(key), ListPorts([request]));

    private string TargetOf(FailureKey key) => key.Backend.Length == 0 ? key.Frontend : console.Names.TitleOf(key.Backend);

    private static string ListPorts(IEnumerable<FailedRequest> requests) =>
        string.Join(' ', requests.Select(request => request.KeptPort).Where(port => port > 0).Distinct().Order());

    private static int? StatusOf(FailureKey key) => key.Status == 0 ? null : key.Status;

    private static string FormatTime(long unixMs) => DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(unixMs));

    /// <param name="Target">The site and path, or else the backend or the frontend.</param>
    /// <param name="Ports">With <c>keep-port</c>, the ports of the latest failures.</param>
    [BriefColumns("count last target server? ports? status cause")]
    internal sealed record SummaryRow(
        long Count, string Last, string Frontend, string Backend, string Server, int? Status, string Cause, string Reason, string Target,
        string Ports = "");

    [BriefColumns("time target port? request? status cause")]
    internal sealed record RequestRow(
        string Time, string Node, string Id, string Request, string Frontend, string Backend, string Server, int? Status, string Reason,
        string Cause, string Target, string Port = "");
}
