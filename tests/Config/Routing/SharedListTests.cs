using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Routing;

/// <summary>The worker receives and compiles equal instances once, so these tests compare references.</summary>
public sealed class SharedListTests : IDisposable
{
    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Sites_and_services_share_a_file_also_beside_their_own_networks()
    {
        var services = TestConfig.ReadValid(Text("""
            ha.sites."a.test" { respond = 200, allow = ["@LIST"] }
            ha.sites."b.test" { respond = 200, deny = ["@LIST", "192.0.2.7"] }
            ha.services.ssh { listen = 2222, to = "10.0.0.21:22", deny = ["@LIST"] }
            ha.clients.banned = ["@LIST"]
            """)).Services;

        var shared = services.Clients.Banned;
        Assert.Equal("10.1.0.0/16 10.2.0.1/32", string.Join(' ', shared));
        Assert.True(shared == Find(services, "a").Route!.Allowed!.Parts.Single());
        Assert.True(shared == Find(services, "b").Route!.Denied.Single().Parts[1]);
        var rule = services.Frontends.Single(each => each.Name == "ssh").ConnectionRules[0];
        Assert.True(shared == ((HttpCondition.Source)rule.When!).Networks);
    }

    [Fact]
    public void Sites_share_a_password_file_and_the_list_of_a_condition()
    {
        var services = TestConfig.ReadValid(Text("""
            ha.sites."a.test" { respond = 200, password-file = "@USERS", rules = ["deny if { src -f @LIST }"] }
            ha.sites."b.test" { respond = 200, password-file = "@USERS", rules = ["deny 404 if { src -f @LIST }"] }
            """)).Services;

        Assert.Same(Find(services, "a").Route!.Users, Find(services, "b").Route!.Users);
        Assert.Same(Find(services, "a").Rules[0].When, Find(services, "b").Rules[0].When);
    }

    [Fact]
    public void Each_file_is_read_once_and_recorded_for_every_key()
    {
        const string keys = "respond = 200, allow = [\"@LIST\"], "
            + "rules = [\"deny if { src -f @LIST }\", \"set-header A %[src,map(@MAP)]\"]";
        var text = Text($"ha.sites {{ \"a.test\" {{ {keys} }}, \"b.test\" {{ {keys} }} }}");
        List<string> reads = [];
        ConfigResult? result = null;

        FileSnapshot.Record(() => result = TestConfig.Text(text), (file, read) =>
        {
            reads.Add(Path.GetFileName(file));
            return read();
        });

        Assert.Empty(result!.Errors);
        Assert.Equal(["list", "map", "node.conf"], reads.Order());
        Assert.Equal(6, result.Files.Length);
    }

    [Fact]
    public void Next_read_sees_a_changed_file_and_reports_its_error_for_every_site()
    {
        var text = Text("""ha.sites { "a.test" { respond = 200, allow = "@LIST" }, "b.test" { respond = 200, deny = "@LIST" } }""");
        Assert.Empty(TestConfig.Text(text).Errors);

        _files.Write("list", "10.1.0.0/16\nnonsense\n");

        Assert.Equal(["nonsense", "nonsense"], TestConfig.Text(text).Errors.Select(error => error.Value));
    }

    private static HttpPoolSettings Find(NodeConfiguration services, string site) =>
        services.Backends.Single(backend => backend.Name == $"site-{site}_test").Http;

    private string Text(string text) => $"ha.site-defaults.https = off\n{text}"
        .Replace("@LIST", _files.Write("list", "10.1.0.0/16\n10.2.0.1 # one\n"))
        .Replace("@MAP", _files.Write("map", "10.2.0.1 one\n"))
        .Replace("@USERS", _files.Write("users", "alice:$2y$05$nkOe5Qnu60gPFsMP7C/9HO7cOd8LMLkg2lG5bsZJ2miFAZLuYksBm\n"));
}
