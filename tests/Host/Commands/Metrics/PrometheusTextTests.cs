using System.Text;
using HaActors.Host.Commands.Metrics;
using Sample = HaActors.Host.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Tests.Commands.Metrics;

public sealed class PrometheusTextTests
{
    private const string Header = "# HELP m Help.\n# TYPE m gauge\n";

    [Theory]
    [InlineData(0, "0")]
    [InlineData(-1, "-1")]
    [InlineData(0.001, "0.001")]
    [InlineData(999_999_999_999_999, "999999999999999")]
    [InlineData(1e19, "1E+19")]
    [InlineData(double.MinValue, "-1.7976931348623157E+308")]
    [InlineData(double.NaN, "NaN")]
    public void Sample_value_is_written_without_loss_of_precision(double value, string text) =>
        Assert.Equal($"{Header}m {text}\n", new PrometheusText().AddGauge("m", "Help.", [new Sample(value)]).ToString());

    [Fact]
    public void Metric_without_samples_has_no_header() => Assert.Equal("", new PrometheusText().AddGauge("m", "Help.", []).ToString());

    [Fact]
    public void Label_longer_than_the_output_chunk_size_is_not_truncated()
    {
        var value = new string('é', 100_000);
        var sample = new Sample(1, new LabelSet(("a", value)), new LabelSet(("b", "\""), ("c", "")));

        var text = new PrometheusText().AddGauge("m", "Help.", [sample]);

        Assert.Equal($"{Header}m{{a=\"{value}\",b=\"\\\"\",c=\"\"}} 1\n", text.ToString());
    }

    [Fact]
    public void Large_output_is_streamed_in_small_chunks_while_the_samples_are_enumerated()
    {
        var numbers = Enumerable.Range(0, 50_000).ToArray();
        var enumerated = 0;
        var text = new PrometheusText().AddGauge("m", "Help.", numbers.Select(i => new Sample(enumerated++, ("server", $"s{i}"))));

        var chunks = text.RenderChunks().Select(chunk => (Text: Encoding.UTF8.GetString(chunk.Span), Enumerated: enumerated)).ToArray();

        Assert.Equal(
            Header + string.Concat(numbers.Select(i => $"m{{server=\"s{i}\"}} {i}\n")), string.Concat(chunks.Select(chunk => chunk.Text)));
        Assert.All(chunks, chunk => Assert.InRange(chunk.Text.Length, 0, 64 * 1024));
        Assert.InRange(chunks[0].Enumerated, 1, 5000);
    }
}
