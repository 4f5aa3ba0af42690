using System.Net;
using System.Net.Sockets;
using HaActors.Host.Lifecycle;
using HaActors.Net.Status;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Lifecycle;

/// <summary>Uses real sockets, which a copy of /proc assigns to processes.</summary>
public sealed class SharedPortMonitorTests : IDisposable
{
    private readonly TempFiles _files = new();
    private readonly NodeProblems _problems = new(TimeProvider.System);
    private readonly int _port = TestPorts.Next();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(true, "haproxy (PID 7) also listens")]
    [InlineData(false, "probably haproxy, PID 7")]
    public void Other_listener_is_named_until_it_closes(bool isVisible, string expected)
    {
        var monitor = new SharedPortMonitor(_problems, _files.Folder);
        using var own = Listen("self", "127.0.0.1");
        using (Listen("7", "0.0.0.0"))
        {
            _files.Write("7/comm", "haproxy\n");
            if (isVisible)
                Link("7/ns", "net", "net:[1]");
            monitor.Check();
            Assert.Empty(_problems.Current);

            monitor.Check();
            Assert.Contains(expected, Assert.Single(_problems.Current).Text);
        }

        monitor.Check();
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Own_listeners_and_other_addresses_are_no_problem()
    {
        var monitor = new SharedPortMonitor(_problems, _files.Folder);
        using var first = Listen("self", "127.0.0.1");
        using var second = Listen("self", "127.0.0.1");
        using var other = Listen("7", "127.0.0.2");

        monitor.Check();
        monitor.Check();

        Assert.Empty(_problems.Current);
    }

    // On Linux, .NET's ReuseAddress also sets SO_REUSEPORT.
    private Socket Listen(string process, string address)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        socket.Bind(new IPEndPoint(IPAddress.Parse(address), _port));
        socket.Listen();
        Link($"{process}/fd", $"{socket.Handle}", new FileInfo($"/proc/self/fd/{socket.Handle}").LinkTarget!);
        return socket;
    }

    private void Link(string folder, string name, string target) =>
        File.CreateSymbolicLink($"{Directory.CreateDirectory(Path.Combine(_files.Folder, folder)).FullName}/{name}", target);
}
