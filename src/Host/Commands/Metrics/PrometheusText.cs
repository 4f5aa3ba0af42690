using System.Buffers;
using System.Globalization;
using System.Text;

namespace HaActors.Host.Commands.Metrics;

/// <summary>
/// Writes metrics in the Prometheus text format 0.0.4: one line per sample, grouped under the metric's HELP line. The text for thousands of
/// servers is many megabytes long, so it is never held in memory as a whole. Samples are enumerated lazily while the text is written, so
/// their source must not change until then.
/// </summary>
internal sealed class PrometheusText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private const int ChunkSize = 32 * 1024;
    private const int MaxNumberLength = 32;

    // A double with more digits is formatted with an exponent.
    private const double MaxPlainInteger = 1e15;

    private readonly List<Metric> _metrics = [];

    /// <summary>True to keep only the series of the <see cref="SmallMetricSet"/>.</summary>
    public bool IsSmall { get; init; }

    /// <summary>Adds a gauge, which is a value that can go up and down.</summary>
    /// <param name="help">One sentence that describes the metric and its unit.</param>
    public PrometheusText AddGauge(string name, string help, IEnumerable<Sample> samples) => AddMetric(name, "gauge", help, samples);

    /// <summary>Adds a counter, which counts from the start of a process. Its name ends with <c>_total</c>.</summary>
    /// <inheritdoc cref="AddGauge"/>
    public PrometheusText AddCounter(string name, string help, IEnumerable<Sample> samples) => AddMetric(name, "counter", help, samples);

    /// <summary>Adds a histogram: a count for each bucket's upper bound, and the sum of all observed values.</summary>
    /// <inheritdoc cref="AddGauge"/>
    public PrometheusText AddHistogram(string name, string help, IEnumerable<Distribution> distributions) =>
        AddMetric(name, "histogram", help, distributions.SelectMany(SamplesOf));

    /// <summary>Returns the text as UTF-8, in chunks of whole lines. Each chunk is valid until the next one is requested.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> RenderChunks()
    {
        var buffer = new ArrayBufferWriter<byte>(2 * ChunkSize);
        foreach (var (name, type, help, samples) in _metrics)
        {
            var (encodedName, hasHeader) = (Encoding.UTF8.GetBytes(name), false);
            foreach (var sample in samples)
            {
                if (!hasHeader)
                    buffer.Write(Encoding.UTF8.GetBytes($"# HELP {name} {help}\n# TYPE {name} {type}\n"));
                hasHeader = true;
                WriteLine(buffer, encodedName, sample);
                if (buffer.WrittenCount < ChunkSize)
                    continue;
                yield return buffer.WrittenMemory;
                buffer.ResetWrittenCount();
            }
        }

        yield return buffer.WrittenMemory;
    }

    public override string ToString() => string.Concat(RenderChunks().Select(chunk => Encoding.UTF8.GetString(chunk.Span)));

    private static IEnumerable<Sample> SamplesOf(Distribution distribution)
    {
        var (bounds, counts, labels) = (distribution.Bounds, distribution.Counts, new LabelSet(distribution.Labels));
        long below = 0;
        for (var i = 0; i <= bounds.Count; i++)
        {
            below += i < counts.Count ? counts[i] : 0;
            var bound = i == bounds.Count ? "+Inf" : bounds[i].ToString(CultureInfo.InvariantCulture);
            yield return new Sample(below, labels, new LabelSet(("le", bound))) { Suffix = "_bucket" };
        }

        yield return new Sample(distribution.Sum, labels) { Suffix = "_sum" };
        yield return new Sample(below, labels) { Suffix = "_count" };
    }

    private static void WriteLine(ArrayBufferWriter<byte> buffer, byte[] name, in Sample sample)
    {
        const int punctuation = 5;      // two braces, a comma, a space and the line feed
        var labels = sample.Labels.Text;
        var more = sample.MoreLabels.Text;
        var line = buffer.GetSpan(name.Length + sample.Suffix.Length + labels.Length + more.Length + MaxNumberLength + punctuation);
        var length = Copy(name, line);
        length += Encoding.ASCII.GetBytes(sample.Suffix, line[length..]);
        if (labels.Length + more.Length > 0)
        {
            line[length++] = (byte)'{';
            length += Copy(labels, line[length..]);
            if (labels.Length > 0 && more.Length > 0)
                line[length++] = (byte)',';
            length += Copy(more, line[length..]);
            line[length++] = (byte)'}';
        }

        line[length++] = (byte)' ';
        length += Format(sample.Value, line[length..]);
        line[length++] = (byte)'\n';
        buffer.Advance(length);
    }

    private static int Copy(ReadOnlySpan<byte> text, Span<byte> destination)
    {
        text.CopyTo(destination);
        return text.Length;
    }

    // Formats whole numbers as integers. Most values are whole, and formatting an integer is several times cheaper than formatting a
    // double.
    private static int Format(double value, Span<byte> destination)
    {
        int length;
        _ = double.IsInteger(value) && Math.Abs(value) < MaxPlainInteger
            ? ((long)value).TryFormat(destination, out length, provider: CultureInfo.InvariantCulture)
            : value.TryFormat(destination, out length, provider: CultureInfo.InvariantCulture);
        return length;
    }

    private PrometheusText AddMetric(string name, string type, string help, IEnumerable<Sample> samples)
    {
        _metrics.Add(new Metric(name, type, help, IsSmall ? SmallMetricSet.Select(name, samples) : samples));
        return this;
    }

    /// <summary>One value of a metric, with its labels.</summary>
    /// <param name="MoreLabels">
    /// Further labels, written after <paramref name="Labels"/>. The two sets are separate so that each can be shared between samples.
    /// </param>
    public readonly record struct Sample(double Value, LabelSet Labels, LabelSet MoreLabels = default)
    {
        public Sample(double value, params ReadOnlySpan<(string Name, string Value)> labels)
            : this(value, new LabelSet(labels))
        {
        }

        /// <summary>Appended to the metric's name, for the parts of a histogram.</summary>
        public string Suffix { get; init; } = "";
    }

    /// <summary>Non-cumulative bucket counts of a histogram.</summary>
    /// <param name="Counts">One count per bound, plus one for overflow. Missing counts are 0.</param>
    public sealed record Distribution(
        IReadOnlyList<double> Bounds, IReadOnlyList<long> Counts, double Sum, params (string Name, string Value)[] Labels);

    private sealed record Metric(string Name, string Type, string Help, IEnumerable<Sample> Samples);
}
