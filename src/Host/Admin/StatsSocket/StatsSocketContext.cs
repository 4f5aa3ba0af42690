using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Host.Admin.Commands;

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

    public NodeConsole RequiredConsole => _console ?? throw new InvalidOperationException("no console is attached");

    public void Attach(NodeConsole console) => _console = console.WithIssuer("HAProxy's socket");

    /// <summary>Reads the statistics. Counters show the increase since the last call of <see cref="ClearCountersAsync"/>.</summary>
    public async Task<AdminMessages.TrafficCsv> ReadStatsAsync()
    {
        var read = await ReadRawStatsAsync();
        var baseline = _baseline;
        return baseline.IsEmpty
            ? read
            : read with { Lines = [.. read.Lines.Select(line => SubtractBaseline(baseline.GetValueOrDefault(KeyOf(line)), line))] };
    }

    /// <summary>Resets the counters for this socket only. Counters on the status pages are unaffected.</summary>
    public async Task ClearCountersAsync() => _baseline = (await ReadRawStatsAsync()).Lines.ToImmutableDictionary(KeyOf);

    private Task<AdminMessages.TrafficCsv> ReadRawStatsAsync() =>
        RequiredConsole.Ask<AdminMessages.TrafficCsv>(AdminMessages.GetTrafficCsv.Instance);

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
