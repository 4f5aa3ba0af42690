using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Services;

/// <summary>The notes about what nothing watches or serves.</summary>
public sealed class ServiceNotesTests
{
    [Theory]
    [InlineData("to = [a, b]")]
    [InlineData("""protocol = smtp, to = ["a:25", "[2001:db8::1]:25"], backup = "2001:db8::2" """)]
    [InlineData("""to = a, allow = ["10.0.0.0/8"], deny = ["10.1.0.0/16"], proxy-protocol = on, backend.server-defaults.weight = 7""")]
    public void Advised_services_watch_each_port_with_the_same_servers_and_guards(string keys)
    {
        var text = $"ha.services.mail {{ listen = [25, 143, 144], keep-port = on, {keys} }}\n";
        var note = Assert.Single(NotesOf(text)).Split('\n', 2);
        Assert.Contains("set listen = [25] and", note[0]);
        var advised = text.Replace("[25, 143, 144]", "[25]") + note[1];

        Assert.Empty(NotesOf(advised));
        var settings = TestConfig.ReadValid(advised).Services;
        Assert.Equal([25, 143, 144], settings.Backends.SelectMany(each => each.Servers).Select(server => server.Port).Distinct().Order());
        Assert.Single(settings.Frontends.DistinctBy(frontend => frontend.ConnectionRules.Length));
        Assert.Single(settings.Backends.DistinctBy(
            backend => string.Concat(backend.Servers.Select(server => (server.Host, server.Backup, server.Weight, server.SendProxy)))));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("backend.server-defaults.on-marked-down = none", true)]
    public void Sessions_to_a_silent_host_are_kept_only_if_that_is_written(string key, bool isKept)
    {
        var text = $"ha.services.log {{ protocol = tcp-udp, listen = 514, to = a\n{key} }}";

        Assert.Empty(NotesOf(text));
        Assert.Equal(isKept, TestConfig.ReadValid(text).Services.Backends[0].Servers[0].Health.KeepsSessions);
    }

    [Theory]
    [InlineData("""services.x { protocol = dns, listen = [53, "[::]:53"], to = "10.0.0.21" }""", "[::]:53 are refused")]
    [InlineData("""services.x { protocol = udp, listen = [54, "[::]:54"], to = "2001:db8::1" }""", "0.0.0.0:54 are refused")]
    [InlineData("services.x { protocol = redis, listen = [6379, 7], to = a, role = primary, keep-port = on }", "copy of this service")]
    [InlineData("""frontends.x { bind = ["*:1", "*:2"], backend = x }, backends.x { servers = "a:1", keep-port = on }""", "port 2.")]
    public void Gap_is_named(string entry, string text) => Assert.Contains(text, Assert.Single(NotesOf($"ha {{ {entry} }}")));

    [Theory]
    [InlineData("""listen = [21, "30000-30001"], to = a, keep-port = on""")]
    [InlineData("protocol = udp, listen = [1812, 1813], to = a, keep-port = on")]
    [InlineData("""listen = [1, 2], to = "a:1" """)]
    [InlineData("""listen = "[::]:54", to = "10.0.0.21" """)]
    [InlineData("""protocol = dns, listen = [53, "[::]:53"], to = ["10.0.0.21", "[2001:db8::1]:53"]""")]
    [InlineData("""protocol = dns, listen = [53, "[::]:53"], to = ["10.0.0.21", a]""")]
    public void Sound_service_gets_no_note(string keys) => Assert.Empty(NotesOf($"ha.services.x {{ {keys} }}"));

    private static string[] NotesOf(string text)
    {
        var result = TestConfig.Text(text);
        Assert.Empty(result.Errors);
        return [.. result.Warnings];
    }
}
