using System.Net;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using static HaActors.Tests.Shared.DockerStandIn;

namespace HaActors.Net.Tests.Discovery;

public sealed class ServerSourceTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ha-discovery-");
    private readonly ManualClock _clock = new();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("\uFEFFs1 10.0.0.1:80 # first\r\n\r\n", "s1 10.0.0.1:80")]
    [InlineData("10.0.0.1:80\tbackup weight=0 maxconn=5", "10-0-0-1_80 10.0.0.1:80 weight=0 maxconn=5 backup")]
    [InlineData("[::1]:80\napp.test:81", "0--1_80 [::1]:80|app-test_81 app.test:81")]
    [InlineData("# none", "")]
    public async Task Server_file_entries_are_parsed_and_round_trip_through_ToString(string text, string expected)
    {
        using var source = new FileSource(Write("list", text), _clock);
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
        using var source = new FileSource(Write("list", $"s1 10.0.0.1:80\n{line}"), _clock);
        var result = await source.LookUpAsync();
        Assert.Null(result.Servers);
        Assert.StartsWith("list:2: ", result.Error);
        Assert.Contains(expected, result.Error);
    }

    [Fact]
    public async Task Missing_file_is_a_failure_rather_than_an_empty_list()
    {
        using var source = new FileSource(Path.Combine(_folder.FullName, "missing"), _clock);
        Assert.Null((await source.LookUpAsync()).Servers);
    }

    [Fact]
    public async Task Folder_source_reads_its_current_server_files_and_skips_other_files()
    {
        using var source = new FileSource(_folder.FullName, _clock);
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

    [Theory]
    [InlineData("", "")]
    [InlineData("# generated\n", "")]
    [InlineData("a 10.0.0.1:80", "a 10.0.0.1:80")]
    public async Task File_that_looks_unfinished_applies_only_if_it_stays_so(string text, string expected)
    {
        using var source = new FileSource(Write("list", "a 10.0.0.1:8080\n"), _clock);
        await source.LookUpAsync();
        Write("list", text);
        for (; _clock.Elapsed.TotalSeconds < 5; _clock.AdvanceSeconds(4))
            Assert.Equal(8080, Assert.Single((await source.LookUpAsync()).Servers!.Value).Port);

        Assert.Equal(expected, string.Join('|', (await source.LookUpAsync()).Servers!.Value));
    }

    [Theory]
    [InlineData("10.0.0.11", "'HostConfig':{'NetworkMode':'host'}", "10.0.0.11:80")]
    [InlineData("10.0.0.11", "'HostConfig':{'NetworkMode':'host'},'NetworkSettings':{'Networks':{'podman':{}}}", "")]
    [InlineData("10.0.0.11", "'Health':{'Status':'healthy'},PORTS", "10.0.0.11:4")]
    [InlineData("10.0.0.11", "'Health':{'Status':'starting'},PORTS", "")]
    [InlineData("10.0.0.11", "'Health':{'Status':'unhealthy'},PORTS", "")]
    [InlineData("2001:db8::11", "PORTS", "[2001:db8::11]:6")]
    public async Task Container_address_follows_its_network_mode_its_health_and_the_family_of_the_node(
        string node, string members, string expected)
    {
        const string ports = """
            'Ports':[{'IP':'0.0.0.0','PrivatePort':80,'PublicPort':4,'Type':'tcp'},{'IP':'::','PrivatePort':80,'PublicPort':6,'Type':'tcp'}]
            """;
        var json = $$"""{'Names':['/c'],'State':'running',{{members}},'Labels':{'haactors.backend':'app','haactors.port':'80'} }""";
        using var engine = new DockerStandIn(json.Replace("PORTS", ports).Replace('\'', '"'));
        using var source = new DockerSource(engine.SocketPath, "app", new NodeSettings("h1", "eth0", IPAddress.Parse(node), 1));

        Assert.Equal(expected, string.Concat((await source.LookUpAsync()).Servers!.Value.Select(server => server.Address)));
    }

    [Fact]
    public async Task Podman_without_the_health_member_is_queried_for_its_unhealthy_containers()
    {
        using var engine = new DockerStandIn(Container("well", 1), Container("sick", 2)) { PodmanUnhealthy = [Container("sick", 2)] };
        using var source = new DockerSource(engine.SocketPath, "app", new NodeSettings("h1", "eth0", IPAddress.Parse("10.0.0.11"), 1));

        Assert.Equal("h1_well", Assert.Single((await source.LookUpAsync()).Servers!.Value).Name);
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }
}
