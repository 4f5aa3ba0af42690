using HaActors.Net.Native;

namespace HaActors.Net.Tests.Native;

public sealed class OffsetReadTests
{
    [Fact]
    public void File_of_a_site_is_read_at_the_given_offset()
    {
        var path = Path.GetTempFileName();
        File.WriteAllText(path, "0123456789");
        var located = PathCalls.Locate(0, path);
        using var file = PathCalls.OpenRead(located)!;
        PathCalls.Close(located);
        File.Delete(path);
        var part = new byte[3];

        Assert.Equal(3, PathCalls.Read(file, part, 6));
        Assert.Equal("678"u8.ToArray(), part);
        Assert.Equal(3, PathCalls.Read(file, part, 1));
        Assert.Equal("123"u8.ToArray(), part);
    }
}
