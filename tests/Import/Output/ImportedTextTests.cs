using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Output;

public sealed class ImportedTextTests
{
    private const string Haproxy = """
        global
            # Sized for the shop
            maxconn 2000
            log /dev/log local0
        defaults
            mode http
            log global
            option dontlognull
            timeout connect 5s
            timeout client 30s
            timeout server 40s # Reports are slow
        # The public site
        frontend www
            bind :80
            http-request redirect scheme https unless { ssl_fc }
            # Staff only
            http-request deny if { path_beg /admin }
            http-request set-header X-Port %[dst_port]
            default_backend app
        backend app
            option httpchk GET /up
            server s1 10.0.10.21:80 check maxconn 9 # Rack 1
            server s2 10.0.10.22:80 check maxconn 9
        backend api
            server s1 10.0.10.23:80
        backend slow
            timeout server 5m
            server s1 10.0.10.24:80
        """;

    private const string Keepalived = """
        ! The shop's address
        vrrp_instance shop {
            state MASTER
            interface eth0
            virtual_router_id 51
            priority 150
            virtual_ipaddress {
                10.0.10.100/16 # In DNS
            }
        }
        """;

    [Theory]
    [InlineData("MASTER")]
    [InlineData("BACKUP")]
    public void Plain_files_import_without_a_warning(string state)
    {
        var import = ImportRun.Of(Keepalived.Replace("MASTER", state), Haproxy, withTimeouts: true);

        import.AssertValid();
        Assert.Empty(import.Warnings.Concat(import.BuiltInDifferences));
    }

    [Theory]
    [InlineData("Sized for the shop", "#   .maxconn 2000")]
    [InlineData("Reports are slow", "timeout-server = 40s")]
    [InlineData("The public site", "www")]
    [InlineData("Staff only", "\"deny")]
    [InlineData("Rack 1", "s1")]
    [InlineData("The shop's address", "shop")]
    [InlineData("In DNS", "\"10.0.10.100")]
    public void Comment_stands_above_what_its_line_became(string comment, string next) =>
        Assert.Matches($"# {comment}\n *{next}", ImportRun.Of(Keepalived, Haproxy).Text);

    [Fact]
    public void Shared_settings_and_the_rules_of_two_binds_are_written_once()
    {
        using var ca = new TestCa();

        var import = ImportRun.Of(haproxy: Haproxy.Replace("bind :80", $"bind :80\nbind :443 ssl crt {ca.Issue("a").Certificate}"));

        Assert.All(["timeout-client", "= 40s", "maxconn = 9", "\"deny", "X-Port"], text => Assert.Equal(2, import.Text.Split(text).Length));
        var services = import.AssertValid();
        Assert.Equal([(false, 3), (true, 3)], services.Frontends.Select(each => (each.Tls is not null, each.Http!.Rules.Length)));
        Assert.Equal([40, 40, 300], services.Backends.Select(backend => backend.Timeouts.Server.TotalSeconds));
    }

    [Theory]
    [InlineData("use_backend api if { method CONNECT }", true)]
    [InlineData("acl tunnel method CONNECT\nuse_backend api if tunnel", true)]
    [InlineData("http-request deny unless METH_CONNECT", true)]
    [InlineData("http-request deny if METH_CONNECT", false)]
    public void Route_that_stops_working_changes_behaviour(string lines, bool isDead)
    {
        var import = ImportRun.Of(haproxy: Haproxy.Replace("bind :80", $"bind :80\n{lines}"));

        Assert.Equal(isDead, import.BuiltInDifferences.Any(warning => warning.Contains("[changes behaviour]", StringComparison.Ordinal)));
    }

    [Fact]
    public void Deeply_nested_input_is_refused()
    {
        var blocks = string.Concat(Enumerable.Repeat("a {\n", 50_000));

        Assert.All(
            [ImportRun.Of(blocks), ImportRun.Of(hfm: blocks), ImportRun.Of(haproxy: $".if {new string('!', 50_000)}1")],
            import => Assert.Contains("nested deeper", Assert.Single(import.Warnings)));
    }

    // Allocated bytes measure the work without depending on the speed of the machine.
    [Theory]
    [InlineData("", "listen l#\nbind :#\nserver a 10.0.10.21:80 check\n")]
    [InlineData("mode http\noption forwardfor", "frontend f#\nbind :#\ndefault_backend b#\nbackend b#\nserver a 10.0.10.21\n")]
    [Trait("Tier", "Full")]
    public void Work_grows_linearly_with_the_sections(string defaults, string section)
    {
        Measure(1);

        Assert.InRange(Measure(500), 0, 12 * Measure(50));

        long Measure(int count)
        {
            var text = $"defaults\n{defaults}\n" + string.Concat(Enumerable.Range(10_000, count).Select(i => section.Replace("#", $"{i}")));
            var before = GC.GetAllocatedBytesForCurrentThread();
            ImportRun.Of(haproxy: text).AssertValid();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }
}
