using System.Net;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Tests.Shared;
using static HaActors.Tests.Shared.DockerStandIn;

namespace HaActors.Net.Tests.Discovery;

public sealed class ServerSourceTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ha-discovery-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("\uFEFFs1 10.0.0.1:80 # first\r\n\r\n", "s1 10.0.0.1:80")]
    [InlineData("10.0.0.1:80\tbackup weight=0 maxconn=5", "10-0-0-1_80 10.0.0.1:80 weight=0 maxconn=5 backup")]
    [InlineData("[::1]:80\napp.test:81", "0--1_80 [::1]:80|app-test_81 app.test:81")]
    [InlineData("# none", "")]
    public async Task Server_file_entries_are_parsed_and_round_trip_through_ToString(string text, string expected)
    {
        using var source = new FileSource(Write("list", text));
        var servers = (await source.LookUpAsync()).Servers!.Value;
        Assert.Equal(expected, string.Join('|', servers));
        Assert.All(servers, server => Assert.Equal(server, ServerEntry.Parse(server.ToString())));
    }

    [Theory]
    [InlineData("s2", "HOST:PORT")]
    [InlineData("s2 10.1:80", "10.1:80")]
    [InlineData("s2 0.0.0.0:80", "unicast")]
    [InlineData("s2 ::1:80", "brackets")]
    [InlineData("s2 10.0.0.1:0", "1-65535")]
    [InlineData("a/b 10.0.0.1:80", "a/b")]
    [InlineData("s2 10.0.0.1:80 weight=257", "0-256")]
    [InlineData("s2 10.0.0.1:80 check", "check")]
    [InlineData("s1 10.0.0.2:80", "duplicate")]
    public async Task Invalid_line_fails_the_lookup_with_its_file_name_and_line_number(string line, string expected)
    {
        using var source = new FileSource(Write("list", $"s1 10.0.0.1:80\n{line}"));
        var result = await source.LookUpAsync();
        Assert.Null(result.Servers);
        Assert.StartsWith("list:2: ", result.Error);
        Assert.Contains(expected, result.Error);
    }

    [Fact]
    public async Task Missing_file_is_a_failure_rather_than_an_empty_list()
    {
        using var source = new FileSource(Path.Combine(_folder.FullName, "missing"));
        Assert.Null((await source.LookUpAsync()).Servers);
    }

    [Fact]
    public async Task Folder_source_reads_its_current_server_files_and_skips_other_files()
    {
        using var source = new FileSource(_folder.FullName);
        Write("b.servers", "b 10.0.0.2:80");
        Write(".hidden.servers", "invalid");
        Write("b.servers.tmp", "invalid");
        var first = Write("a.servers", "a 10.0.0.1:80");
        Assert.Equal(["a", "b"], (await source.LookUpAsync()).Servers!.Value.Select(server => server.Name));
        File.Delete(first);
        Assert.Equal(["b"], (await source.LookUpAsync()).Servers!.Value.Select(server => server.Name));
    }

    [Fact]
    public async Task Docker_discovery_returns_the_published_ports_of_ready_containers_and_skips_invalid_containers()
    {
        using var engine = new DockerStandIn(
            Container("web.1", 32001),
            Container("bound", 32002, ip: "10.0.5.1", status: "Up 1 hour (healthy)"),
            Container("sick", 32003, status: "Up 1 hour (unhealthy)"),
            Container("other", 32004, backend: "other"),
            Container("private", 32005, ip: "127.0.0.1"),
            Container("heavy", 32006, weight: "1 backup"));
        using var source = new DockerSource(engine.SocketPath, "app", new NodeSettings("h1", "eth0", IPAddress.Parse("10.0.0.11"), 1));

        var result = await source.LookUpAsync();

        Assert.Equal("h1_bound 10.0.5.1:32002 weight=7|h1_web-1 10.0.0.11:32001 weight=7", string.Join('|', result.Servers!.Value));
        Assert.Contains("heavy", result.Error);
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }
}
