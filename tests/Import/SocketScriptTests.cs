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
}
