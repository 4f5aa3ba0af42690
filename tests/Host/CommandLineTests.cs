using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Host.Cli;
using HaActors.Host.Common;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests;

public sealed class CommandLineTests : CommandTest
{
    [Fact]
    public void Check_command_prints_each_configuration_error_on_its_own_line_and_exits_with_1()
    {
        var file = Files.Write("node.conf", TestConfig.Node + """
            ha {
              vips {
                web  { id = 300, addresses = ["10.77.0.101/24"] }
                mail { id = 52, addresses = ["10.78.0.102/24"] }
              }
              frontends.www { bind = ["*:80"], backend = nowhere }
              backends.app {
                check { inter = 2 }
                servers.s1 { adress = "10.77.0.12:8080", address = "10.77.0.12:8080" }
              }
            }
            """);
        Assert.Equal(ExitStatus.BadConfiguration, CheckCommand.Run(file, TestConfig.Machine, Output, Errors));
        var lines = Errors.ToString().TrimEnd().Split(Environment.NewLine);
        Assert.Equal(
            [
                "ha.backends.app.check.inter = 2: must be a duration with a unit, 10ms-1h",
                "ha.backends.app.servers.s1.adress: unknown key; did you mean address?",
                "ha.frontends.www.backend = nowhere: must be the name of a backend",
                "ha.vips.mail.addresses = 10.78.0.102/24: must be in a subnet of eth0, which has 10.77.0.11/24; "
                + "or write it as 10.78.0.102/32 if it is routed to this machine",
                "ha.vips.web.id = 300: must be a whole number, 1-255",
            ],
            lines.Select(l => l[..l.LastIndexOf(" (", StringComparison.Ordinal)]).Order(StringComparer.Ordinal));
        Assert.All(lines, l => Assert.Matches(@"\(.*node\.conf:\d+\)$", l));
    }

    [Fact]
    public void Check_counts_sites_and_services_instead_of_what_they_generate()
    {
        var file = Files.Write("node.conf", TestConfig.Node + """

            ha.sites."a.test" { to = "10.0.0.21:80", https = off, paths."/api".to = "10.0.0.22:80" }
            ha.services.ssh { listen = 2222, to = "10.0.0.21:22" }
            """);

        Assert.Equal(ExitStatus.Success, CheckCommand.Run(file, TestConfig.Machine, Output, Errors));
        Assert.EndsWith("is good: 0 VIPs, 1 site, 1 service", Output.ToString().TrimEnd());
    }

    [Fact]
    public void Check_confirms_a_valid_file_and_exits_with_0()
    {
        Files.Write("cluster.key", ClusterKey.GenerateFileText());
        Assert.Equal(ExitStatus.Success, CheckCommand.Run(Files.Write("node.conf", TestConfig.Node), TestConfig.Machine, Output, Errors));
        Assert.Empty(Errors.ToString());
        Assert.EndsWith("node.conf is good: 0 VIPs, 0 frontends, 0 backends", Output.ToString().TrimEnd());
    }

    [Fact]
    public void Check_warns_about_an_interface_that_does_not_exist()
    {
        var file = Files.Write("node.conf", "ha.node { interface = wlan7, address = 10.9.0.1 }");
        Assert.Equal(ExitStatus.Success, CheckCommand.Run(file, TestConfig.Machine, Output, Errors));
        Assert.Contains("note: there is no interface wlan7", Errors.ToString());
    }

    [Fact]
    public void Check_warns_about_programs_that_this_machine_cannot_run()
    {
        Files.Write("cluster.key", ClusterKey.GenerateFileText());
        var plain = Files.Write("plain.sh", "#!/bin/sh");
        var file = Files.Write("node.conf", TestConfig.Node + $$"""
            ha.node.script-user = nobody
            ha.vips.web { id = 51, addresses = ["10.77.0.101/24"], notify-master = /no/master }
            ha.track.t { type = script, command = /usr/local/bin/chekc.sh }
            ha.track.u { type = script, command = /bin/sh }
            ha.backends.app {
              check { type = program, command = /no/check }
              notify-up = [/no/up, -x]
              notify-down = "{{plain}}"
              servers.s { address = "10.77.0.12:80", check { command = /no/own } }
            }
            """);
        Assert.Equal(ExitStatus.Success, CheckCommand.Run(file, TestConfig.Machine, Output, Errors));
        Assert.Equal(
            [
                "note: ha.vips.web.notify-master = /no/master: there is no such program on this machine",
                "note: ha.track.t.command = /usr/local/bin/chekc.sh: there is no such program on this machine",
                "note: ha.backends.app.check.command = /no/check: there is no such program on this machine",
                "note: ha.backends.app.servers.s.check.command = /no/own: there is no such program on this machine",
                "note: ha.backends.app.notify-up = /no/up: there is no such program on this machine",
                $"note: ha.backends.app.notify-down = {plain}: the file is not executable",
            ],
            Errors.ToString().TrimEnd().Split(Environment.NewLine));
    }

    [Theory]
    [InlineData]
    [InlineData("frobnicate")]
    [InlineData("check", "--config")]
    [InlineData("node", "--konfig", "x")]
    [InlineData("import", "--nginx", "x")]
    public void Wrong_usage_exits_with_2(params string[] args)
    {
        Assert.Equal(ExitStatus.Usage, HostCommands.Run(args, Output, Errors));
        Assert.Matches(@"haactors (\w+ )?--help", Errors.ToString());
    }

    [Theory]
    [InlineData("-c node.conf -t", "haactors check FILE")]
    [InlineData("start --config node.conf", "haactors run --config FILE")]
    [InlineData("check -c node.conf", "--config FILE")]
    [InlineData("-s reload", "haactors reload")]
    [InlineData("file-server --root /srv", "root = ")]
    [InlineData("reopen", "--signal=USR1")]
    [InlineData("drain h1", "haactors node drain NODE")]
    public void Command_of_another_program_shows_its_equivalent(string command, string equivalent)
    {
        Assert.Equal(ExitStatus.Usage, HostCommands.Run(command.Split(' '), Output, Errors));
        Assert.Contains(equivalent, Errors.ToString().Split('\n')[0]);
    }

    [Fact]
    public void Valid_word_in_a_wrong_command_line_does_not_hide_the_error()
    {
        Assert.Equal(ExitStatus.Usage, HostCommands.Run(["node", "--config", "node.conf", "--konfig"], Output, Errors));
        Assert.Contains("'--konfig'", Errors.ToString());
    }

    [Theory]
    [InlineData("version")]
    [InlineData("--version")]
    public void Version_lists_the_product_and_library_versions(string word)
    {
        Assert.Equal(ExitStatus.Success, HostCommands.Run([word], Output, Errors));
        Assert.Matches(@"(?m)^engine: Akka\.NET \d+\.\d+\.\d+$", Output.ToString());
        Assert.Matches("(?m)^commit: ([0-9a-f]{12}|unknown)$", Output.ToString());
        Assert.Matches(@"(?m)^capture: SharpPcap \d+\.\d+\.\d+$", Output.ToString());
        Assert.Matches(@"(?m)^haactors \d+\.\d+\.\d+", Output.ToString());
    }

    [Fact]
    public void Unwritable_stdout_exits_with_5_and_a_message()
    {
        Assert.Equal(ExitStatus.OutputFailed, HostCommands.Run(["version"], new FullDisk(), Errors));
        Assert.Equal("haactors: cannot write the output: No space left on device", Errors.ToString().TrimEnd());
    }

    [Fact]
    public void Unwritable_stderr_exits_with_5() =>
        Assert.Equal(ExitStatus.OutputFailed, HostCommands.Run(["check", "--config", "/there/is/no/such/file"], Output, new FullDisk()));

    [Fact]
    public void Node_started_with_an_invalid_configuration_file_exits_with_1()
    {
        Assert.Equal(
            ExitStatus.BadConfiguration, NodeCommand.Run(ConfigSource.FromFile(Files.Write("node.conf", "ha.node.weight = x")), Errors));
    }
}
