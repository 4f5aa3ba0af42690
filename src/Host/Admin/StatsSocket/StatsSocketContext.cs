using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>Gives the stats socket's commands access to the node's statistics and console.</summary>
internal sealed class StatsSocketContext(string node)
{
    private static readonly ImmutableArray<int> CounterColumns =
    [
        .. Enumerable.Range(0, HaproxyColumns.All.Length)
            .Where(i => HaproxyColumns.All[i].Tag[1] == 'C' && HaproxyColumns.All[i].Tag[0] == 'M'),
    ];

    private volatile NodeConsole? _console;
    private ImmutableDictionary<string, ImmutableArray<string>> _baseline = ImmutableDictionary<string, ImmutableArray<string>>.Empty;

    public string Node => node;

    public AwaitedDrains Drains { get; } = new(TimeProvider.System);

    public NodeConsole RequiredConsole => _console ?? throw new InvalidOperationException("no console is attached");

    public WorkerLink RequiredWorker => RequiredConsole.Worker ?? throw new StatsSocketCommandException("This node has no worker.");

    public void Attach(NodeConsole console) => _console = console.WithIssuer("HAProxy's socket");

    /// <summary>Reads the statistics. Counters show the increase since the last call of <see cref="ClearCountersAsync"/>.</summary>
    public async Task<AdminMessages.TrafficCsv> ReadStatsAsync() => SubtractBaseline(await ReadRawStatsAsync(counters: null));

    /// <summary>The same with the counters of this moment, because a script may stop a server if they show no session.</summary>
    public async Task<AdminMessages.TrafficCsv> ReadFreshStatsAsync() => SubtractBaseline(await ReadFreshRawStatsAsync());

    /// <summary>Returns the name of the backend that the log prints in this way. Returns other text unchanged.</summary>
    public string ResolveBackend(string text) => RequiredConsole.Names.ResolveBackend(text);

    /// <summary>Splits BACKEND/SERVER. Either may be written as the log prints it, and may then contain slashes.</summary>
    public (string Backend, string Server) ResolveServer(string? text)
    {
        var parts = (text ?? "").Split('/');
        for (var count = parts.Length - 1; count > 0; count--)
        {
            var backend = RequiredConsole.Names.FindBackend(ResolveBackend(string.Join('/', parts[..count])));
            var title = string.Join('/', parts[count..]);
            if (backend is not null && backend.Servers.OrderBy(each => each.Name != title).FirstOrDefault(IsNamed) is { } server)
                return (backend.Name, server.Name);

            bool IsNamed(ServerSettings each) => each.Name == title || each.Title == title;
        }

        return parts.Length > 1
            ? (ResolveBackend(string.Join('/', parts[..^1])), parts[^1])
            : throw new StatsSocketCommandException("Require 'backend/server'.");
    }

    /// <summary>Resets the counters for this socket only. Counters on the status pages are unaffected.</summary>
    public async Task ClearCountersAsync() => _baseline = (await ReadFreshRawStatsAsync()).Lines.ToImmutableDictionary(KeyOf);

    private AdminMessages.TrafficCsv SubtractBaseline(AdminMessages.TrafficCsv read)
    {
        var baseline = _baseline;
        return baseline.IsEmpty
            ? read
            : read with { Lines = [.. read.Lines.Select(line => SubtractBaseline(baseline.GetValueOrDefault(KeyOf(line)), line))] };
    }

    private async Task<AdminMessages.TrafficCsv> ReadFreshRawStatsAsync() =>
        await ReadRawStatsAsync(RequiredConsole.Worker is { } worker ? await worker.ReadFreshCountersAsync() : null);

    private Task<AdminMessages.TrafficCsv> ReadRawStatsAsync(DataPlaneCounters? counters) =>
        RequiredConsole.Ask<AdminMessages.TrafficCsv>(new AdminMessages.GetTrafficCsv { Counters = counters });

    private static string KeyOf(ImmutableArray<string> line) =>
        $"{line.GetValue("type")} {line.GetValue("pxname")}/{line.GetValue("svname")}";

    private static ImmutableArray<string> SubtractBaseline(ImmutableArray<string> before, ImmutableArray<string> line)
    {
        if (before.IsDefault)
            return line;
        var rest = line.ToBuilder();
        foreach (var i in CounterColumns)
        {
            if (long.TryParse(line[i], CultureInfo.InvariantCulture, out var now)
                && long.TryParse(before[i], CultureInfo.InvariantCulture, out var then))
            {
                rest[i] = Math.Max(0, now - then).ToString(CultureInfo.InvariantCulture);
            }
        }

        return rest.ToImmutable();
    }
}
