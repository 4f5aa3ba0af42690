using System.Text.RegularExpressions;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>What the import writes and reports for the scripts and agents of an HAProxy.</summary>
public sealed class SocketScriptTests
{
    private const string Admin = "stats socket /run/a.sock level admin";

    [Theory]
    [InlineData(Admin, "", 1, 1, false)]
    [InlineData(Admin, "weight 7", 1, 7, false)]
    [InlineData("", "agent-check agent-port 99", 1, 1, false)]
    [InlineData(Admin, "slowstart 0", 1, 1, false)]
    [InlineData(Admin, "slowstart 30s", 100, 100, true)]
    [InlineData("stats socket /run/a.sock level operator", "", 100, 100, false)]
    [InlineData("", "slowstart 30s", 100, 100, false)]
    public void Default_weight_is_1_if_a_script_or_agent_can_set_weights(string global, string options, int unset, int second, bool warns)
    {
        var import = ImportRun.Of(
            haproxy: $"global\n{global}\nlisten a\nbind *:80\nserver a 10.0.10.4:80\nserver b 10.0.10.5:80 {options}\n");

        var backend = import.AssertValid().Backends.Single();
        Assert.Equal([unset, second], backend.Servers.Select(server => server.Weight));
        Assert.Equal(unset, backend.ServerDefaults.Weight);
        Assert.Equal(warns, import.Warnings.Any(warning => warning.Contains("default weight", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(Admin, "map_dom", true)]
    [InlineData(Admin, "map", false)]
    [InlineData("", "map_dom", false)]
    public void Copied_map_is_recorded_and_reported_if_there_is_an_admin_socket(string global, string converter, bool isReported)
    {
        using var files = new TempFiles();
        var map = files.Write("hosts.map", "example b\n");

        var import = ImportRun.Of(haproxy: $"global\n{global}\ndefaults\nmode http\nfrontend a\nbind *:80\n"
            + $"use_backend %[req.hdr(host),{converter}({map})]\nbackend b\nserver b 10.0.10.4:80\n");

        import.AssertValid();
        Assert.Equal(isReported, import.Text.Contains("copied-lists", StringComparison.Ordinal));
        Assert.Equal(isReported, import.Warnings.Any(warning => warning.Contains("scripts cannot change", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("stats socket /run/a.sock", "http-request deny if { src -f FILE }", "add acl")]
    [InlineData("stats socket /run/a.sock level user", "http-request set-header A %[path,map(FILE)]", "set map")]
    [InlineData("stats socket /run/a.sock\nstats socket /run/b.sock level admin", "acl a src -f FILE", "add acl")]
    [InlineData("stats socket /run/a.sock", "stick-table type ip size 1k\nstick on src", "clear table")]
    [InlineData("stats socket /run/a.sock level user", "stick-table type ip size 1k\nstick on src", null)]
    [InlineData("stats socket /run/a.sock", "", null)]
    [InlineData(Admin, "http-request deny if { src -f FILE }", null)]
    [InlineData("", "http-request deny if { src -f FILE }", null)]
    public void Level_is_named_if_it_stops_commands_that_haproxy_runs(string global, string lines, string? command)
    {
        var advice = ImportWithFile(global, lines).BuiltInDifferences.SingleOrDefault(warning => warning.Contains("level = admin"));

        Assert.Equal(command is null, advice is null);
        Assert.Matches(command is null ? "" : $"needs action.*{command}", advice ?? "");
    }

    [Theory]
    [InlineData("pidfile /run/haproxy.pid", "", "needs action.*no PID file")]
    [InlineData(Admin, "http-request deny if { src -f FILE }", "needs action.*not by #ID")]
    public void Advice_names_what_scripts_lose(string global, string lines, string advice)
    {
        var import = ImportWithFile(global, lines);

        Assert.Single(import.Warnings.Concat(import.BuiltInDifferences), warning => Regex.IsMatch(warning, advice));
    }

    [Theory]
    [InlineData("http", "use_backend %[str(active),map(FILE)]", "str(active)")]
    [InlineData("tcp", "use_backend %[str(active),map_str(FILE,a)]", "str(active)")]
    [InlineData("tcp", "tcp-request connection reject if { str(closed),map(FILE) -m str on }", "str(closed)")]
    [InlineData("http", "use_backend %[fe_name,map(FILE)]", "str(a)")]
    [InlineData("http", "use_backend %[dst_port,map(FILE)]", "str(80)")]
    [InlineData("http", "http-request deny if { fe_name -f FILE }", "str(a) -f")]
    [InlineData("http", "http-response set-header A %[str(active),map(FILE)]", "%[str(active),map(")]
    public void Rule_with_a_fixed_key_reads_its_file(string mode, string line, string expected)
    {
        var import = ImportWithFile(Admin, $"mode {mode}\n{line}");

        Assert.Contains(expected, import.Text);
        Assert.DoesNotContain(import.Warnings, warning => warning.Contains("copied") || warning.Contains("[changes behaviour]"));
    }

    [Theory]
    [InlineData(Admin, "errors", "errors")]
    [InlineData(Admin, "a", null)]
    [InlineData("", "errors", null)]
    public void Limit_keeps_the_name_of_its_table_for_the_socket(string global, string table, string? expected)
    {
        const string Table = "stick-table type ip size 1k store http_err_rate(10s)";

        var import = ImportRun.Of(haproxy: $"global\n{global}\ndefaults\nmode http\nbackend errors\n{Table}\nlisten a\nbind *:80\n{Table}\n"
            + $"http-request track-sc0 src table {table}\nhttp-request deny if {{ sc_http_err_rate(0) gt 5 }}\nserver b 10.0.10.4:80\n");

        Assert.Equal(expected, import.AssertValid().Frontends.Single().Limits.Single().Table);
    }

    private static ImportRun ImportWithFile(string global, string lines)
    {
        using var files = new TempFiles();
        var text = lines.Replace("FILE", files.Write("a.lst", "192.0.2.1\n"), StringComparison.Ordinal);
        var import = ImportRun.Of(
            haproxy: $"global\n{global}\ndefaults\nmode http\nlisten a\nbind *:80\n{text}\nserver b 10.0.10.4:80\n");
        import.AssertValid();
        return import;
    }
}
