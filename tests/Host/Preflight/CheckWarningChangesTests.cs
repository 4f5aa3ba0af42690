using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class CheckWarningChangesTests
{
    private const string Service = "ha.services.x { to = [10.9.0.6], ", Site = "ha.sites.x { https = off, to = \"a:80\", monitor = \"/\"";

    [Theory]
    [InlineData(Service + "protocol = postgresql", "check.full-warning = off", "too many clients")]
    [InlineData(Service + "protocol = imaps", "check.expiry-warning = 0s", "certificate expires")]
    [InlineData(Site, "monitor-expect-status = \"200-399\"", "redirect loop")]
    public void New_warning_is_an_upgrade_step_unless_it_is_turned_off(string entry, string off, string change)
    {
        Assert.Matches($"since 0.11: .*{change}", Check($"{entry} }}"));
        Assert.DoesNotMatch($"since 0.11: .*{change}", Check($"{entry}, {off} }}"));
    }

    private static string Check(string text)
    {
        using var files = new TempFiles();
        using var errors = new StringWriter();
        var status = HostCommands.Run(["check", "--offline", "--since", "0.11", files.Write("node.conf", text)], TextWriter.Null, errors);
        Assert.True(status == 0, $"{errors}");
        return $"{errors}";
    }
}
