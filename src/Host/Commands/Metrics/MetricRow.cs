using System.Globalization;

namespace HaActors.Host.Commands.Metrics;

/// <summary>One sample in the JSON output of <c>metrics show</c>.</summary>
/// <param name="Series">The name and the labels, as in the Prometheus text.</param>
internal sealed record MetricRow(string Series, double Value)
{
    /// <summary>Renders all metrics of a node. The table format is the Prometheus text.</summary>
    public static async Task<string> RenderAsync(NodeConsole node, RowFormat format)
    {
        var metrics = new PrometheusText();
        await NodeMetrics.AddAsync(metrics, node);
        var text = metrics.ToString().TrimEnd();
        if (format == RowFormat.Table)
            return text;
        var rows = from line in text.Split('\n')
                   where !line.StartsWith('#')
                   let space = line.LastIndexOf(' ')
                   select new MetricRow(line[..space], double.Parse(line[space..], CultureInfo.InvariantCulture));
        return Rows.ToResult(rows.ToArray(), format).Text;
    }
}
