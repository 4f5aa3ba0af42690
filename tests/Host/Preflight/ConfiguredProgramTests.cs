using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class ConfiguredProgramTests
{
    [Fact]
    public void Script_user_set_on_a_vip_or_check_overrides_the_node_wide_script_user()
    {
        const string Vip = "id = 51, addresses = [\"10.77.0.101/24\"], notify = /bin/true";
        var programs = ConfiguredProgram.FindAll(TestConfig.ReadValid($$"""
            {{TestConfig.Node}}
            ha.node.script-user = "guard:adm"
            ha.vips.web { {{Vip}}, script-user = root }
            ha.track.t { type = script, command = /bin/true }
            ha.check-defaults.script-user = prober
            ha.backends.app { check { type = program, command = /bin/true }, notify-up = /bin/true, servers.s.address = "10.77.0.12:80" }
            """).Services);
        Assert.Equal(["root", "guard:adm", "prober", "guard:adm"], programs.Select(program => program.User));
    }
}
