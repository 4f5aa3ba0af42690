using System.Text;
using FsCheck;
using FsCheck.Fluent;
using HaActors.Net.Wire.Hpack;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Wire.Hpack;

public sealed class HpackEncoderTests
{
    [Theory]
    [InlineData(":method", "GET", "82")]
    [InlineData(":status", "404", "8d")]
    [InlineData("accept-encoding", "gzip, deflate", "90")]
    [InlineData("www-authenticate", "", "bd")]
    [InlineData(":status", "302", "08 82 64 02")]                       // known by name
    [InlineData("etag", "\u0001\u0002", "0f 13 02 01 02")]              // Huffman coding would be longer
    [InlineData("custom-key", "&", "00 88 25 a8 49 e9 5b a9 7d 7f 01 26")]
    [InlineData("authorization", "x", "1f 08 01 78")]                   // no proxy may index it
    [InlineData("proxy-authorization", "x", "1f 22 01 78")]
    [InlineData("cookie", "0000000000000000000", "1f 11 8c 00 00 00 00 00 00 00 00 00 00 00 01")]        // short enough to be guessed
    [InlineData("cookie", "00000000000000000000", "0f 11 8d 00 00 00 00 00 00 00 00 00 00 00 00 0f")]
    public void Field_is_written_in_its_shortest_form_without_a_table(string name, string value, string expected) =>
        Assert.Equal(expected.Replace(" ", ""), Convert.ToHexStringLower(Write(name, value)));

    [Fact]
    public void Any_field_round_trips_and_a_too_small_buffer_is_rejected() => Prop.ForAll<byte[], byte[], ushort>((name, value, more) =>
    {
        // Include strings whose length does not fit in one or two bytes.
        value = [.. value, .. new byte[more % 3 == 0 ? more : 0]];
        var decoder = new HpackDecoder(4096);
        var block = Write(Encoding.Latin1.GetString(name), Encoding.Latin1.GetString(value));
        Assert.Equal([FieldList.Text(name, value)], FieldList.Of(decoder, block));
        foreach (var room in new[] { 0, 1, block.Length / 2, block.Length - 1 }.Where(room => room < block.Length))
        {
            Assert.False(HpackEncoder.TryWrite(name, value, new byte[room], out var written));
            Assert.Equal(0, written);
        }
    }).Check(Config.QuickThrowOnFailure.WithMaxTest(2000));

    [Fact]
    public void Writing_allocates_nothing()
    {
        var target = new byte[200];
        Allocations.AssertNone(() => HpackEncoder.TryWrite("user-agent"u8, "Mozilla/5.0 (X11; Linux x86_64)"u8, target, out _));
    }

    private static byte[] Write(string name, string value)
    {
        var target = new byte[name.Length + value.Length + 12];
        Assert.True(HpackEncoder.TryWrite(Encoding.Latin1.GetBytes(name), Encoding.Latin1.GetBytes(value), target, out var written));
        return target[..written];
    }
}
