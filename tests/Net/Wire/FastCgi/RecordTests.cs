using HaActors.Net.Wire.FastCgi;

namespace HaActors.Net.Tests.Wire.FastCgi;

public sealed class RecordTests
{
    private const int Seeds = 200;

    private static readonly byte[] End = [1, 3, 0, 1, 0, 8, 0, 0, .. new byte[8]];

    [Fact]
    public void Output_does_not_depend_on_splits_or_on_bytes_after_the_end() => ForEachResponse((random, wire, output) =>
    {
        Assert.Equal(RecordState.Complete, Decode(random, [.. wire, .. wire], out var decoded));
        Assert.True(output.AsSpan().SequenceEqual(decoded));
    });

    [Fact]
    public void Truncated_response_is_never_complete() => ForEachResponse((random, wire, output) =>
    {
        foreach (var length in new[] { random.Next(wire.Length), wire.Length - 1 - random.Next(End.Length) })
        {
            Assert.Equal(RecordState.Open, Decode(random, wire[..length], out var decoded));
            Assert.True(output.AsSpan().StartsWith(decoded));
        }
    });

    [Fact]
    public void Damaged_response_has_the_same_result_for_all_splits() => ForEachResponse((random, wire, _) =>
    {
        wire[random.Next(End.Length)] = (byte)random.Next(256);

        Assert.Equal(Decode(random, wire, out var first), Decode(random, wire, out var second));
        Assert.True(first.AsSpan().SequenceEqual(second));
    });

    [Theory]
    [InlineData(0, 'H')]    // version
    [InlineData(1, 5)]      // type
    [InlineData(3, 2)]      // request ID
    [InlineData(4, 255)]    // oversized
    [InlineData(12, 2)]     // FCGI_OVERLOADED
    public void Unexpected_record_is_invalid(int offset, int value)
    {
        byte[] wire = [.. End];
        wire[offset] = (byte)value;

        Assert.Equal(RecordState.Invalid, Decode(new Random(1), wire, out _));
    }

    [Fact]
    public void Parameter_never_spans_two_records()
    {
        var writer = new RecordWriter(new byte[200_000]);
        writer.BeginRequest();
        writer.AddParam("A"u8, new byte[0x9000]);
        writer.AddParam("A"u8, new byte[0x9000]);
        writer.EndParams();

        byte[] record = [1, 4, 0, 1, 0x90, 6, 0, 0, 1, 0x80, 0, 0x90, 0, (byte)'A', .. new byte[0x9000]];
        Assert.Equal([.. record, .. record, 1, 4, 0, 1, 0, 0, 0, 0], writer.Written[16..].ToArray());
        writer.AddParam("A"u8, new byte[0x10000]);
        Assert.True(writer.Overflowed);
    }

    private static void ForEachResponse(Action<Random, byte[], byte[]> test) => Assert.All(Enumerable.Range(0, Seeds), seed =>
    {
        var random = new Random(seed);
        List<byte> wire = [], output = [];
        for (var records = random.Next(8); records > 0; records--)
        {
            var content = new byte[random.Next(10) == 0 ? ushort.MaxValue : random.Next(1 << random.Next(10))];
            random.NextBytes(content);
            var type = random.Next(3) == 0 ? RecordType.Stderr : RecordType.Stdout;
            var padding = (byte)random.Next(1 << random.Next(9));
            wire.AddRange([1, (byte)type, 0, 1, (byte)(content.Length >> 8), (byte)content.Length, padding, 0]);
            wire.AddRange([.. content, .. new byte[padding]]);
            if (type == RecordType.Stdout)
                output.AddRange(content);
        }

        test(random, [.. wire, .. End], [.. output]);
    });

    private static RecordState Decode(Random random, byte[] wire, out byte[] output)
    {
        var reader = default(RecordReader);
        var errors = new ErrorStream();
        var decoded = new List<byte>();
        for (var at = 0; at < wire.Length;)
        {
            var part = wire[at..Math.Min(wire.Length, at + 1 + random.Next(1 << random.Next(12)))];
            at += part.Length;
            decoded.AddRange(part[..reader.Decode(part, errors)]);
        }

        Assert.InRange(errors.Text.Length, 0, ErrorStream.MaxLength);
        output = [.. decoded];
        return reader.State;
    }
}
