using System.Diagnostics;

namespace HaActors.Import.Tests;

/// <summary>What keepalived and IPVS do with a <c>virtual_server</c> without a keyword that says so.</summary>
public sealed class KeepalivedImplicitServerTests
{
    private const string Check = "TCP_CHECK { }\n";
    private const string Down = "notify_down /bin/true\n";
    private const string Up = "notify_up /bin/true\n";

    [Theory]
    [InlineData("", Down, true, false)]
    [InlineData("", Up, false, false)]
    [InlineData("", Up + Down, true, true)]
    [InlineData("alpha", Up, true, false)]
    [InlineData("alpha", Up + Down, true, false)]
    [InlineData("alpha", Up + "alpha off", false, false)]
    public void First_check_result_runs_the_programs_that_keepalived_runs(string service, string server, bool isFirst, bool hasExtraRun)
    {
        var import = ImportRun.Of(Service(service, Check + server));

        Assert.Equal(isFirst, Assert.Single(import.AssertValid().Backends).Notify.First);
        Assert.Equal(hasExtraRun, !import.Warnings.IsEmpty);
    }

    [Theory]
    [InlineData("s1", "one\n")]
    [InlineData("s2", "two; 2\n")]
    [InlineData("sorry", "")]
    public void Each_server_runs_its_own_program(string server, string output)
    {
        var import = ImportRun.Of(Service("real_server 10.0.10.3 80 { notify_down \"/bin/echo one\" }", "notify_down \"echo 'two; 2'\""));
        var command = Assert.Single(import.AssertValid().Backends).Notify.Down;

        using var process = Process.Start(new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardOutput = true,
            Environment = { ["HA_SERVER"] = server },
        })!;

        Assert.Equal(output, process.StandardOutput.ReadToEnd());
    }

    [Theory]
    [InlineData("", Check, "init-state = up, on-marked-down = shutdown-sessions }")]
    [InlineData("inhibit_on_failure", Check, "init-state = up, on-marked-down = none }")]
    [InlineData("", "TCP_CHECK { alpha }", "init-state = down")]
    [InlineData("lb_kind DR", Check, "port = 8080")]
    [InlineData("lb_kind DR", Check + Down, "mode = kernel, backend")]
    [InlineData("sorry_server 127.0.0.1 81", Check, "127.0.0.1:81")]
    [InlineData("", "SMTP_CHECK { }", "smtpchecker.keepalived.org")]
    [InlineData("protocol UDP", "UDP_CHECK { connect_port 53 }", "type = icmp")]
    public void Implied_setting_is_written(string service, string server, string expected)
    {
        var import = ImportRun.Of(Service(service, server));

        Assert.Single(import.AssertValid().Frontends);
        Assert.Contains(expected, import.Text);
    }

    [Theory]
    [InlineData("defaults to UDP", "", "protocol TCP")]
    [InlineData("source hash", "lb_algo sh", "")]
    [InlineData("approximated", "lb_algo twos", "")]
    [InlineData("when the node stops", "omega", "")]
    [InlineData("sorry server stay open", "sorry_server 10.0.10.5 80", "sorry_server 10.0.10.5 80\nsorry_server_inhibit")]
    public void Difference_is_reported_only_if_it_applies(string text, string affected, string unaffected)
    {
        Assert.Contains(text, Warnings(affected));
        Assert.DoesNotContain(text, Warnings(unaffected));

        static string Warnings(string lines)
        {
            var import = ImportRun.Of(Service(lines, ""));
            return string.Join('\n', import.Warnings.Concat(import.BuiltInDifferences));
        }
    }

    [Fact]
    public void Virtual_server_with_only_a_sorry_server_is_ignored() =>
        Assert.Empty(ImportRun.Of("virtual_server 10.0.10.9 80 { sorry_server 10.0.10.4 80 }").AssertValid().Frontends);

    [Fact]
    public void Server_without_a_port_uses_the_port_of_its_group()
    {
        var import = ImportRun.Of("virtual_server_group g { 10.0.10.9 81 }\nvirtual_server group g { real_server 10.0.10.4 { } }");

        Assert.Equal(81, Assert.Single(Assert.Single(import.AssertValid().Backends).Servers).Port);
    }

    [Fact]
    public void Unknown_scheduler_keeps_direct_routing_like_the_default_scheduler()
    {
        var import = ImportRun.Of(Service("lb_algo loadbalance\nlb_kind DR", ""));

        Assert.Contains("direct-routing = true", import.Text);
        Assert.Contains(import.Warnings, warning => warning.Contains("lb_algo loadbalance", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("wlc", true)]
    [InlineData("wrr", false)]
    public void Possible_port_conflict_is_reported_only_for_the_proxy(string scheduler, bool isReported) => Assert.Equal(
        isReported,
        ImportRun.Of(Service($"lb_algo {scheduler}", "")).BuiltInDifferences
            .Any(warning => warning.Contains("the proxy listens", StringComparison.Ordinal)));

    private static string Service(string service, string server) =>
        $"virtual_server 10.0.10.9 80 {{\nlb_algo rr\n{service}\nreal_server 10.0.10.4 8080 {{\n{server}\n}}\n}}\n";
}
