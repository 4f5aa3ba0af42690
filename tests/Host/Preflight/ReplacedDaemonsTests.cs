using System.Net;
using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class ReplacedDaemonsTests : IDisposable
{
    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("virtual_ipaddress {\n  10.0.0.100/24\n}", "net:[1]", false, "disable --now keepalived")]
    [InlineData("virtual_ipaddress { 10.0.0.100 }", "net:[1]", true, "disable --now keepalived haproxy")]
    [InlineData("virtual_ipaddress {\n  10.0.0.10\n  ! 10.0.0.100\n}", "net:[1]", true, "disable --now haproxy")]
    [InlineData("virtual_ipaddress { 10.0.0.101 }", "net:[1]", false, null)]
    [InlineData("virtual_ipaddress { 10.0.0.100 }", "net:[2]", true, null)]
    public void Daemon_is_an_obstacle_only_if_it_has_a_vip_or_a_port_here(string text, string network, bool hasConflict, string? end)
    {
        AddProcess("self", "net:[1]", "haactors");
        AddProcess("7", network, "keepalived", "-n", "-f", _files.Write("keepalived.conf", text));
        AddProcess("8", network, "haproxy");

        var error = new ReplacedDaemons(Path.Combine(_files.Folder, "proc")).FindError(["10.0.0.100"], hasConflict);

        Assert.Equal(end, error?.Split("systemctl ")[1].Split(" &&")[0]);
    }

    [Fact]
    public void Only_the_listeners_of_haproxy_count_as_its_ports()
    {
        AddProcess("self", "net:[1]", "haactors");
        AddProcess("8", "net:[1]", "haproxy");
        var descriptors = Directory.CreateDirectory($"{_files.Folder}/proc/8/fd").FullName;
        File.CreateSymbolicLink($"{descriptors}/3", "socket:[70]");
        File.CreateSymbolicLink($"{descriptors}/4", "socket:[72]");
        _files.Write("proc/self/net/tcp", "0: 0:0050 0:0 0A 0 0 0 0 0 70\n1: 0:0051 0:0 0A 0 0 0 0 0 71\n2: 0:0052 0:0 01 0 0 0 0 0 72");

        Assert.Equal([80], new ReplacedDaemons($"{_files.Folder}/proc").FindHaproxyPorts());
    }

    [Theory]
    [InlineData("0.0.0.0:80", "/a.cfg /conf.d /b.cfg")]
    [InlineData("10.0.0.1:80", "/a.cfg /conf.d /b.cfg")]
    [InlineData("10.0.0.2:80", "")]
    [InlineData("10.0.0.1:81", "")]
    public void Files_count_only_for_a_haproxy_that_has_to_stop(string bind, string expected)
    {
        _files.Write("proc/9/comm", "haproxy");
        _files.Write("proc/9/cmdline", "haproxy -Ws -f /a.cfg -f /conf.d -p /pid -- /b.cfg ".Replace(' ', '\0'));
        _files.Write("proc/self/net/tcp", "0: 0100000A:0050 0:0 0A 0 0 0 0 0 70");
        File.CreateSymbolicLink($"{Directory.CreateDirectory($"{_files.Folder}/proc/9/fd").FullName}/3", "socket:[70]");

        Assert.Equal(expected, string.Join(' ', new ReplacedDaemons($"{_files.Folder}/proc").FindHaproxyPaths([IPEndPoint.Parse(bind)])));
    }

    private void AddProcess(string id, string network, params string[] command)
    {
        _files.Write($"proc/{id}/comm", $"{command[0]}\n");
        _files.Write($"proc/{id}/cmdline", string.Join('\0', command));
        File.CreateSymbolicLink($"{Directory.CreateDirectory($"{_files.Folder}/proc/{id}/ns").FullName}/net", network);
    }
}
