using HaActors.Net.Model.Checks;

namespace HaActors.Import.Tests;

public sealed class HighFrequencyMonitorImportTests
{
    private const string Rules = """
        interval=1s
        timeout_int=1s
        timeout_kill=2s
        lb1 {
          proxy {
            interval_fail = 200ms
            test="/usr/bin/fetch"
            test_arguments=[ "–q", "https://10.0.10.4/alive" ]
            change_success=“change”
            change_success_arguments=[ "up", "lb1" ]
            change_fail_debounce = 3
          }
        }
        """;

    [Fact]
    public void Hfm_rule_is_imported_as_a_backend_with_an_external_program_check()
    {
        var import = ImportRun.Of(hfm: Rules);
        var backend = Assert.Single(import.AssertValid().Backends);

        Assert.Equal("lb1-proxy", backend.Name);
        Assert.Equal("10.0.10.4", Assert.Single(backend.Servers).Host);
        Assert.Equal(
            (TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(200), 1, 3),
            (backend.Check!.Inter, backend.Check.DownInter, backend.Check.Rise, backend.Check.Fall));
        Assert.Contains("command = \"/usr/bin/fetch\"", import.Text);
        Assert.Contains("kill-after = 1s", import.Text);
        Assert.Contains("notify-up = [\"/usr/bin/env\", \"change\", \"up\", \"lb1\"]", import.Text);
    }

    // hfm starts the program directly (exec.Command in its rule_driver.go), so no shell interprets the arguments.
    [Fact]
    public void Program_arguments_are_imported_verbatim()
    {
        var import = ImportRun.Of(hfm: """
            lb1 {
              shop {
                test = "curl"
                test_arguments = [ "-sf", "http://10.0.10.4/a?b=1&c=$d;(*)", "a b" ]
                change_fail = "/usr/bin/logger"
                change_fail_arguments = [ "it's > down & out" ]
              }
            }
            """);
        var backend = Assert.Single(import.AssertValid().Backends);

        var probe = Assert.IsType<ProgramProbeSettings>(backend.Check!.Probe);
        Assert.Equal("/usr/bin/env", probe.Command);
        Assert.Equal(["curl", "-sf", "http://10.0.10.4/a?b=1&c=$d;(*)", "a b"], probe.Arguments.AsEnumerable());
        Assert.Contains("notify-down = [\"/usr/bin/logger\", \"it's > down & out\"]", import.Text);
    }

    [Fact]
    public void Typographic_quotes_and_dashes_are_normalized_with_a_warning()
    {
        var import = ImportRun.Of(hfm: Rules);

        Assert.Contains("\"--q\"", import.Text);
        Assert.Equal(
            [
                "hfm.conf:8: [needs action] –q: a typographic dash was read as two hyphens (--).",
                "hfm.conf:9: [needs action] typographic quotes: read as straight quotes.",
            ], import.Warnings.AsEnumerable());
    }

    [Fact]
    public void Disabled_rule_is_left_out() =>
        Assert.Contains(
            ImportRun.Of(hfm: Rules.Replace("proxy {", "proxy { status = disabled")).Warnings,
            warning => warning == "hfm.conf:5: [cosmetic] lb1/proxy: not imported: the rule is disabled.");

    [Theory]
    [InlineData("always-fail", CheckStatus.AlwaysFail)]
    [InlineData("always-success", CheckStatus.AlwaysSuccess)]
    public void Hfm_options_status_and_runs_are_imported(string status, CheckStatus imported)
    {
        var import = ImportRun.Of(hfm: Rules.Replace("proxy {", $"proxy {{ runs = 1\n status = {status}"));
        var backend = Assert.Single(import.AssertValid().Backends);

        Assert.Equal((imported, 1), (backend.Check!.Status, backend.Check.Runs));
        Assert.Contains(
            import.Warnings,
            warning =>
                warning
                == $"hfm.conf:6: [changes behaviour] lb1/proxy: status = {status}: "
                    + "the change command runs after the first check and on changes, not after every check.");
    }

    [Fact]
    public void Imported_state_change_commands_also_run_on_the_first_check_result() =>
        Assert.True(Assert.Single(ImportRun.Of(hfm: Rules).AssertValid().Backends).Notify is { First: true, Up.Length: 4 });

    [Theory]
    [InlineData("a { b { test")]
    [InlineData("} } [")]
    [InlineData("a = [ \"x")]
    [InlineData("test = x")]
    public void Broken_files_are_read_without_a_crash(string text) =>
        Assert.Equal(0, ImportRun.Of(hfm: text).Status);

    [Fact]
    public void Heredocs_named_blocks_and_durations_in_minutes_are_parsed()
    {
        var import = ImportRun.Of(hfm: """
            /* what
               it is */
            lb1 proxy {
              interval = 1min
              timeout_int = 5parsecs
              test = "/usr/bin/look"
              change_fail = "/bin/sh"
              change_fail_arguments = [ "-c", <<EOD
            echo "down"; # now
            exit 0
            EOD
              ]
              change_success = "up"
            }
            """);
        var backend = Assert.Single(import.AssertValid().Backends);

        Assert.Equal(("lb1-proxy", TimeSpan.FromMinutes(1)), (backend.Name, backend.Check!.Inter));
        Assert.Equal(["/bin/sh", "-c", "echo \"down\"; # now\nexit 0"], backend.Notify!.Down.AsEnumerable());
        Assert.Equal(["/usr/bin/env", "up"], backend.Notify.Up.AsEnumerable());
        Assert.Equal(
            ["hfm.conf:3: [needs action] lb1: the server address is unknown. Replace lb1:1 before you send traffic to this backend.",
                "hfm.conf:5: [changes behaviour] timeout_int = 5parsecs: not imported: not a duration."],
            import.Warnings.AsEnumerable());
    }

    [Theory]
    [InlineData("", 1, 1)]
    [InlineData("interval = 0; timeout_int = 0;", 1, 1)]
    [InlineData("interval = 30s;", 30, 30)]
    [InlineData("interval = 30s; timeout_int = 5s;", 30, 5)]
    [InlineData("interval = 2s; timeout_int = 5s;", 2, 5)]
    public void Test_timeout_defaults_to_the_interval(string timing, int inter, int timeout)
    {
        var check =
            Assert.Single(ImportRun.Of(hfm: $"web {{ http {{ test = \"/usr/bin/slow\"; {timing} }} }}").AssertValid().Backends).Check!;

        Assert.Equal((inter, timeout), ((int)check.Inter.TotalSeconds, (int)check.EffectiveTimeout.TotalSeconds));
    }
}
