using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Output;

public sealed class DatabaseImportTests
{
    private const string Defaults = """
        global
            maxconn 10000
        defaults
            mode tcp
            retries 2
            timeout queue 5s
            timeout connect 5s
            timeout client 60m
            timeout server 60m
            timeout check 15s

        """;

    private const string PatroniState = "\"state\": \"running\"";

    [Fact]
    public void Patroni_file_with_four_ports_is_shorter_than_its_original_and_keeps_each_check()
    {
        string[] paths = ["/primary", "/replica?lag=100MB", "/sync", "/async?lag=100MB"];
        var original = Defaults + string.Concat(paths.Select((path, i) => Port(i, $"option httpchk OPTIONS {path}")));

        var import = ImportRun.Of(haproxy: original);

        var backends = import.AssertValid().Backends;
        Assert.True(import.Text.Split('\n').Length <= original.Split('\n').Length, import.Text);
        Assert.All(["8008", "10.0.10.22"], text => Assert.Equal(2, import.Text.Split(text).Length));
        var probes = backends.Select(backend => Assert.IsType<HttpProbeSettings>(backend.Check!.Probe)).ToList();
        Assert.Equal(paths, probes.Select(probe => probe.Uri.Text));
        Assert.All(probes, probe => Assert.Equal(("GET", null), (probe.Method, probe.Tls)));
        Assert.All(backends, each => Assert.Equal((8008, PatroniState), (each.Check!.Port, each.Check.Probe.StandbyText)));
        Assert.All(backends, each => Assert.Equal(["pg1", "pg2", "pg3"], each.Servers.Select(server => server.Name)));
        Assert.Equal(2, import.Warnings.Count(warning => warning.Contains("may-be-empty = on", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("option httpchk", 8008, PatroniState)]
    [InlineData("option httpchk\nhttp-check send meth HEAD uri /leader", 8009, PatroniState)]
    [InlineData("option httpchk", 9200, "")]
    [InlineData("option httpchk GET /health", 8008, "")]
    [InlineData("option tcp-check\ntcp-check send info\\r\\n\ntcp-check expect string role:master", 6379, "role:slave")]
    [InlineData("option tcp-check\ntcp-check send PING\\r\\n\ntcp-check expect string +PONG", 6379, "")]
    public void Only_a_check_of_a_role_has_standby_servers(string check, int port, string expected) => Assert.Equal(
        expected, ImportRun.Of(haproxy: Defaults + Port(0, check, port)).AssertValid().Backends[0].Check!.Probe.StandbyText);

    [Fact]
    public void Backend_does_not_copy_one_that_has_more_keys()
    {
        var import = ImportRun.Of(haproxy: Defaults + Port(0, "option allbackups") + Port(1, ""));

        Assert.Equal([true, false], import.AssertValid().Backends.Select(backend => backend.Balancing.AllBackups));
        Assert.DoesNotContain("null", import.Text);
    }

    [Fact]
    public void Sentinel_quorum_points_to_a_check_that_is_valid()
    {
        var import = ImportRun.Of(haproxy: Defaults + """
            backend is-r1
                option tcp-check
                tcp-check send SENTINEL\ master\ cache\r\n
                tcp-check expect string 10.0.10.21
                server s1 10.0.10.21:26379 check
                server s2 10.0.10.22:26379 check
            listen redis
                bind :6379
                use-server r1 if { srv_is_up(r1) } { nbsrv(is-r1) ge 2 }
                server r1 10.0.10.21:6379 check
            """);

        Assert.Contains("sentinels", Assert.Single(import.Warnings, warning => warning.Contains("use-server", StringComparison.Ordinal)));
        var hint = Assert.Single(import.Warnings, warning => warning.Contains("] SENTINEL", StringComparison.Ordinal));
        var check = hint[hint.IndexOf("check {", StringComparison.Ordinal)..^1];
        var backends = TestConfig.ReadValid($"ha.backends.redis {{ servers = [\"10.0.10.21:6379\"], {check} }}").Services.Backends;
        var manager = Assert.Single(backends).Check!.Probe.Role!.Manager;
        Assert.Equal("cache", Assert.IsType<SentinelSettings>(manager).Name);
    }

    [Fact]
    public void Galera_script_points_to_the_built_in_role() => Assert.Contains(
        "type = mysql, role = primary",
        Assert.Single(ImportRun.Of(haproxy: Defaults + Port(0, "option httpchk", 9200).Replace("6432", "3306")).Warnings));

    [Fact]
    public void Closing_comment_names_what_the_file_could_gain()
    {
        var text = ImportRun.Of(haproxy: Defaults + Port(0, "option httpchk")).Text;

        Assert.Matches(@"\n}\n# This file could gain.*\n# +ha.backend-defaults.server-failover = on.*\n# +ha.services with role", text);
    }

    [Fact]
    public void On_marked_up_is_imported() => Assert.Contains(
        "on-marked-up = shutdown-backup-sessions",
        ImportRun.Of(haproxy: Defaults + Port(0, "default-server on-marked-up shutdown-backup-sessions")).Text);

    private static string Port(int number, string check, int checkPort = 8008) => $"""
        listen p{number}
            bind *:{5000 + number}
            {check}
            default-server inter 3s fastinter 1s fall 3 rise 2 on-marked-down shutdown-sessions
            server pg1 10.0.10.21:6432 check port {checkPort}
            server pg2 10.0.10.22:6432 check port {checkPort}
            server pg3 10.0.10.23:6432 check port {checkPort}


        """;
}
