using System.Net.Sockets;
using HaActors.Net.Native;

namespace HaActors.Net.Tests.Native;

public sealed class LateCloseTests
{
    [Fact]
    public void Socket_has_a_high_copy_and_ends_when_that_is_disposed_too()
    {
        var (ours, theirs) = SpawnCalls.OutputPair();
        using var peer = ours;
        var socket = new FileInfo($"/proc/self/fd/{theirs}").LinkTarget;
        using var late = new LateClose(theirs);
        Assert.Equal(0, FileDescriptor.Close(theirs));

        var copy = Assert.Single(new DirectoryInfo("/proc/self/fd").GetFileSystemInfos(), entry => entry.LinkTarget == socket);
        Assert.InRange(int.Parse(copy.Name), 900, int.MaxValue);
        Assert.False(peer.Poll(TimeSpan.Zero, SelectMode.SelectRead));

        late.Dispose();
        Assert.True(peer.Poll(TimeSpan.FromSeconds(30), SelectMode.SelectRead));
    }
}
