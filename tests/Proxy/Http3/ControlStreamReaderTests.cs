using System.Text;
using HaActors.Net.Native.Quic;

namespace HaActors.Proxy.Tests.Http3;

public sealed class ControlStreamReaderTests
{
    // The stream type and a SETTINGS frame; an update of stream 256 to "u=1" (RFC 9114 section 7.1, RFC 9218 section 7.2).
    private const string Start = "0004020100", Update = "800F0700054100753D31";

    [Fact]
    public void Update_is_found_and_passed_on_whole_wherever_the_input_is_split()
    {
        for (var size = 1; size < 30; size++)
            Assert.Equal($"{Start}[256 u=1 {Update}]2100[256 u=1 {Update}]", Read($"{Start}{Update}2100{Update}", size));
    }

    [Theory]
    [InlineData($"02{Update}")]
    [InlineData($"{Start}210A{Update}")]
    [InlineData($"{Start}800F07000141")]
    public void Other_streams_other_frames_and_truncated_updates_pass_unchanged(string input) => Assert.Equal(input, Read(input, 3));

    [Fact]
    public void Long_update_is_discarded() => Assert.Equal($"{Start}2100", Read($"{Start}800F07004100{new string('0', 512)}2100", 50));

    private static string Read(string hex, int size)
    {
        var reader = new ControlStreamReader();
        var output = "";
        foreach (var chunk in Convert.FromHexString(hex).Chunk(size))
        {
            for (ReadOnlySpan<byte> rest = chunk; !rest.IsEmpty;)
            {
                var part = reader.Read(ref rest);
                var bytes = Convert.ToHexString(part.Bytes);
                output += part.UpdatedStream is { } stream ? $"[{stream} {Encoding.ASCII.GetString(part.Priority)} {bytes}]" : bytes;
            }
        }

        return output;
    }
}
