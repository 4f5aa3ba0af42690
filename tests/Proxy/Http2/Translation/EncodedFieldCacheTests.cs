using System.Text;
using HaActors.Net.Wire.Hpack;
using HaActors.Proxy.Http2.Translation;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2.Translation;

public sealed class EncodedFieldCacheTests
{
    private readonly EncodedFieldCache _memo = new();

    [Fact]
    public void Cached_and_uncached_header_lines_encode_to_the_same_fields()
    {
        // More lines than the cache has slots, with lengths on both sides of its maximum.
        string[] heads =
        [
            .. Enumerable.Range(0, 400)
                .Select(i =>
                    $"HTTP/1.1 200 OK\r\nServer: one\r\nX-{i % 200}: {new string('a', i % 150)}\r\nA:\r\nContent-Length: {i}\r\n\r\n"),
        ];
        foreach (var head in heads.Concat(heads))
        {
            var fresh = Write(head, new EncodedFieldCache());
            Assert.Equal(
                FieldList.Of(new HpackDecoder(4096), fresh), FieldList.Of(new HpackDecoder(4096), Write(head, _memo)));
        }
    }

    [Fact]
    public void Cached_header_line_that_does_not_fit_the_buffer_reports_an_overflow()
    {
        const string Head = "HTTP/1.1 200 OK\r\nX-Known: value\r\n\r\n";
        var whole = Write(Head, _memo);

        var block = new HeaderBlockEncoder(new byte[whole.Length - 1], _memo);
        block.AddResponse(Encoding.ASCII.GetBytes(Head));

        Assert.True(block.Overflowed);
    }

    private static byte[] Write(string head, EncodedFieldCache memo)
    {
        var room = new byte[1000];
        var block = new HeaderBlockEncoder(room, memo);
        Assert.Equal(200, block.AddResponse(Encoding.ASCII.GetBytes(head)));
        return room[..block.Length];
    }
}
