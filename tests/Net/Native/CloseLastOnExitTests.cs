using System.Net.Sockets;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;

namespace HaActors.Net.Tests.Native;

public sealed class CloseLastOnExitTests
{
    [Fact]
    public void Socket_stays_open_until_its_high_numbered_duplicate_is_disposed()
    {
        var (ours, theirs) = SpawnCalls.OutputPair();
        using var peer = ours;
        var socket = new FileInfo($"/proc/self/fd/{theirs}").LinkTarget;
        using var late = new CloseLastOnExit(theirs);
        Assert.Equal(0, FileDescriptor.Close(theirs));

        var copy = Assert.Single(new DirectoryInfo("/proc/self/fd").GetFileSystemInfos(), entry => entry.LinkTarget == socket);
        Assert.InRange(int.Parse(copy.Name), 900, int.MaxValue);
        Assert.False(peer.Poll(TimeSpan.Zero, SelectMode.SelectRead));

        late.Dispose();
        Assert.True(peer.Poll(TimeSpan.FromSeconds(30), SelectMode.SelectRead));
    }
}
