using System.Text.Json;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Log;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Log;

public sealed class LogFlagTests
{
    [Theory]
    [InlineData("%HU", @"/a\d]#22")]
    [InlineData("%{+E}HU", @"/a\\d\]#22")]
    [InlineData("%{+Q,+E}HU %{+E}hr", @"""/a\\d\]#22"" {b\\}")]
    [InlineData("%{+E}o%HP %{-E}HP", @"/a\\d\]#22 /a\d]#22")]
    [InlineData("[%HQ] [%{+M}HQ]", "[] [-]")]
    [InlineData("%{+X}ci", "7F000001")]
    public void Log_format_flags_change_how_a_value_is_written(string format, string expected) => Assert.Equal(expected, LineOf(format));

    [Theory]
    [InlineData("""{"uri":"%{+E}HU","agent":"%{+E}hr","status":%ST}""")]
    [InlineData("""%{+E}o{ "uri": %{+Q}HU, "agent": "%hr" }""")]
    public void Escaped_values_keep_a_json_line_valid(string format)
    {
        using var line = JsonDocument.Parse(LineOf(format));
        Assert.Equal(@"/a\d]#22", line.RootElement.GetProperty("uri").GetString());
        Assert.Equal(@"{b\}", line.RootElement.GetProperty("agent").GetString());
    }

    [Theory]
    [InlineData("%{+Z}r")]
    [InlineData("%{+json}o")]
    public void Unknown_flag_is_refused(string format) =>
        Assert.Contains("flags must be", Assert.Throws<FormatException>(() => LogFormat.Parse(format)).Message);

    private static string LineOf(string format)
    {
        using var plane = new HttpProxyFixture(
            new HttpSettings { Rules = [new(null, new DenyAction(403))], RequestCaptures = [new("User-Agent", 64)] });
        plane.Plane.OpenFrontend(plane.Frontend with { LogFormat = format });
        plane.Connect().SendText("GET /a\\d]\" HTTP/1.1\r\nHost: a\r\nUser-Agent: b\\\r\n\r\n");
        return plane.NextLogLine();
    }
}
