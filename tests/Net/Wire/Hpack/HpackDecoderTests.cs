using HaActors.Net.Wire.Hpack;
using HaActors.Tests.Shared;
using static HaActors.Tests.Shared.FieldList;

namespace HaActors.Net.Tests.Wire.Hpack;

public sealed class HpackDecoderTests
{
    private const byte Newest = 0x80 | 62;

    private readonly HpackDecoder _decoder = new(4096);

    [Theory]
    [InlineData("80", "no field has number 0")]
    [InlineData("be", "nothing was added yet")]
    [InlineData("7e 00", "nothing was added yet whose name could be used")]
    [InlineData("ff 80 80 80 80 01", "a number of more than 28 bits")]
    [InlineData("ff ff ff ff ff ff ff ff ff ff 7f", "a number that would overflow")]
    [InlineData("00 7f ff ff ff 7f 61", "a text longer than the block")]
    [InlineData("00 01 61 02 61", "a text that is cut off")]
    [InlineData("82 20", "a resized table behind the first field")]
    [InlineData("3f e2 1f", "a table of 4097 bytes")]
    [InlineData("00 84 ff ff ff ff 00", "the end of the string in a text")]
    [InlineData("00 82 1f ff 00", "8 bits behind the last letter")]
    [InlineData("00 81 18 00", "zeros behind the last letter")]
    public void Malformed_block_is_rejected(string block, string why)
    {
        var bytes = Convert.FromHexString(block.Replace(" ", ""));
        Assert.Equal((why, HpackResult.Malformed), (why, TryDecode(_decoder, bytes)));
    }

    [Theory]
    [InlineData(4096, "3f e1 1f", HpackResult.Done)]            // 4096
    [InlineData(8192, "3f e1 3f", HpackResult.Done)]            // 8192
    [InlineData(8192, "3f e2 3f", HpackResult.Malformed)]       // 8193
    [InlineData(0, "3f e1 1f", HpackResult.Done)]               // 4096: the peer may not have received our setting yet
    [InlineData(4096, "20 3f e1 1f 82", HpackResult.Done)]      // 0, then 4096, then a field
    public void Table_size_update_is_limited_to_the_advertised_size(int size, string block, HpackResult result) =>
        Assert.Equal(result, TryDecode(new HpackDecoder(size), Convert.FromHexString(block.Replace(" ", ""))));

    [Theory]
    [InlineData(-1)]
    [InlineData(65536)]
    public void Table_size_out_of_range_throws(int size) => Assert.Throws<ArgumentOutOfRangeException>(() => new HpackDecoder(size));

    [Fact]
    public void Header_block_truncated_inside_a_field_is_rejected()
    {
        byte[] block = [0x40, 3, .. "abc"u8, 0x83, 0x1c, 0x64, 0x5f];
        Assert.Equal(HpackResult.Done, TryDecode(_decoder, block));
        for (var length = 1; length < block.Length; length++)
            Assert.Equal(HpackResult.Malformed, TryDecode(new HpackDecoder(4096), block[..length]));
    }

    [Fact]
    public void Fields_beyond_the_field_limit_are_still_added_to_the_dynamic_table()
    {
        var few = new FieldList(maxFields: 1);
        Assert.Equal(HpackResult.Stopped, _decoder.Decode([0x40, 1, (byte)'a', 1, (byte)'1', 0x40, 1, (byte)'b', 1, (byte)'2'], few));
        Assert.Equal(["b: 2", "a: 1"], Of(_decoder, [Newest, Newest + 1]));
    }

    [Fact]
    public void Field_can_reference_the_name_of_a_table_entry_that_its_own_insertion_evicts()
    {
        // The third field uses the name of the first, which is evicted, and the second field's text moves into that space.
        var (first, second, third) = (new string('1', 1500), new string('2', 1400), new string('3', 1600));
        Assert.Equal(
            [$"name: {first}", $"b: {second}"], Of(_decoder, [0x40, 4, .. "name"u8, .. Raw(first), 0x40, 1, (byte)'b', .. Raw(second)]));
        Assert.Equal([$"name: {third}", $"name: {third}", $"b: {second}"], Of(_decoder, [0x7f, 0, .. Raw(third), Newest, Newest + 1]));
        Assert.Equal(HpackResult.Malformed, TryDecode(_decoder, Newest + 2));
    }

    [Fact]
    public void Field_larger_than_the_table_empties_it()
    {
        Assert.Equal(["a: 1", "a: 1"], Of(_decoder, [0x40, 1, (byte)'a', 1, (byte)'1', Newest]));
        Assert.Single(Of(_decoder, [0x40, 1, (byte)'b', .. Raw(new string('v', 4064))]));
        Assert.Equal(HpackResult.Malformed, TryDecode(_decoder, Newest));
    }

    [Fact]
    public void Reset_clears_the_dynamic_table()
    {
        Assert.Single(Of(_decoder, [0x20, 0x3f, 0xe1, 0x1f, 0x40, 1, (byte)'a', 1, (byte)'1']));
        _decoder.Reset();
        Assert.Equal(HpackResult.Malformed, TryDecode(_decoder, Newest));
    }

    [Fact]
    public void Blocks_allocate_nothing_once_the_table_has_grown()
    {
        var sink = new Counter();
        byte[] block = [0x82, 0x40, 0x81, 0x1f, .. Raw(new string('v', 100)), Newest, 0x7e, 1, (byte)'x'];
        for (var i = 0; i < 200; i++)
            Assert.Equal(HpackResult.Done, _decoder.Decode(block, sink));
        Allocations.AssertNone(() => _decoder.Decode(block, sink));
    }

    /// <summary>Encodes a string of up to 16,510 bytes without Huffman coding.</summary>
    private static byte[] Raw(string text)
    {
        var rest = text.Length - 127;
        return
        [
            .. rest < 0 ? [(byte)text.Length] : new byte[] { 127, (byte)(rest & 0x7f | 0x80), (byte)(rest >> 7) },
            .. text.Select(character => (byte)character),
        ];
    }

    private sealed class Counter : IFieldSink
    {
        public bool TryAddField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => true;
    }
}
