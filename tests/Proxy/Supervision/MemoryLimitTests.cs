using HaActors.Proxy.Supervision;

namespace HaActors.Proxy.Tests.Supervision;

public sealed class MemoryLimitTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory().FullName;

    public MemoryLimitTests()
    {
        Write("proc/meminfo", "MemTotal:        1048576 kB\nMemFree:  5 kB\n");
        Write("proc/self/cgroup", "4:memory:/docker/abc\n0::/system.slice/haactors.service\n");
        Write("proc/self/status", "VmSize:\t 9999999 kB\nVmData:\t  102400 kB\n");
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("sys/fs/cgroup/system.slice/haactors.service/memory.max", "max\n", 384)]
    [InlineData("sys/fs/cgroup/system.slice/haactors.service/memory.max", "536870912\n", 128)]
    [InlineData("sys/fs/cgroup/system.slice/memory.high", "536870912\n", 128)]
    [InlineData("sys/fs/cgroup/memory.max", "268435456\n", 32)]
    [InlineData("sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912\n", 128)]
    [InlineData("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n", 384)]
    [InlineData("proc/self/limits", "Max data size  unlimited  unlimited  bytes\n", 384)]
    [InlineData("proc/self/limits", "Max data size  536870912  unlimited  bytes\nMax stack size  2097152  unlimited  bytes\n", 118)]
    public void Budget_follows_from_the_tightest_limit(string file, string text, long megabytes)
    {
        Write(file, text);

        Assert.Equal(megabytes << 20, MemoryLimit.Read(_root).Budget);
    }

    [Fact]
    public void Socket_buffers_are_measured_only_in_a_control_group_with_a_limit()
    {
        Write("sys/fs/cgroup/system.slice/haactors.service/memory.stat", "anon 1\nsock_throttled 2\nsock 8192\n");
        Assert.Null(MemoryLimit.Read(_root).SocketStatistics);

        Write("sys/fs/cgroup/system.slice/memory.max", "536870912\n");
        Assert.Equal(8192, MemoryLimit.Read(_root).ReadSocketBuffers());
    }

    private void Write(string file, string text)
    {
        var path = Path.Combine(_root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
