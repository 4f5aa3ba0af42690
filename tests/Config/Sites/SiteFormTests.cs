using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class SiteFormTests
{
    [Theory]
    [InlineData("\"*\"", "*", "sites-http 0.0.0.0:80 [::]:80")]
    [InlineData("\":8080\"", ":8080", "sites-http-8080 0.0.0.0:8080 [::]:8080")]
    [InlineData("\"a.test:80\"", "a.test", "sites-http 0.0.0.0:80 [::]:80")]
    [InlineData("\"a.test:8448\"", "a.test:8448", "sites-http 0.0.0.0:80 [::]:80, sites-https-8448 0.0.0.0:8448 [::]:8448")]
    public void Name_selects_the_frontends(string key, string name, string frontends)
    {
        var services = Read($"ha.sites.{key}.to = \"a:80\"");

        Assert.Equal(name, services.Sites.Single().Name);
        Assert.Equal(frontends, string.Join(", ", services.Frontends.Select(each => $"{each.Name} {string.Join(' ', each.Binds)}")));
    }

    [Theory]
    [InlineData("ha.frontends.sites-http.bind = \"*:80\"")]
    [InlineData("ha.frontends.own { bind = \"[::1]:80\", mode = http }")]
    public void IPv6_is_left_to_the_operator_who_binds_the_port(string text) =>
        Assert.Single(Read($"ha.sites.\"*\".to = \"a:80\"\n{text}").Frontends.Single(each => each.Name == "sites-http").Binds);

    [Fact]
    public void Servers_can_have_https_weights_and_backups_which_a_path_with_its_own_servers_does_not_inherit()
    {
        var backends = Read("""
            ha.sites."*" { to = ["https://a weight=3", "https://b:8443"], backup = "https://c", health = "/up", paths."/x".to = "d:80" }
            """).Backends;

        Assert.Equal(["d:80 100 False"], backends[0].Servers.Select(Describe));
        Assert.Equal(["a:443 3 False", "b:8443 100 False", "c:443 100 True"], backends[1].Servers.Select(Describe));
        Assert.Equal([false, true], backends.Take(2).Select(backend => backend.Tls is { Verify: true }));

        static string Describe(ServerSettings server) => $"{server.Address} {server.Weight} {server.Backup}";
    }

    [Fact]
    public void Each_site_can_have_its_key_in_another_folder()
    {
        using var ca = new TestCa();
        using var keys = new TempFiles();
        var text = string.Concat("ab".Select(name =>
        {
            var issued = ca.Issue($"{name}.test");
            var key = keys.Write($"{name}", File.ReadAllText(issued.Key));
            File.Delete(issued.Key);
            return $"ha.sites.\"{name}.test\" {{ respond = ok, certificate = \"{issued.Certificate}\", key = \"{key}\" }}\n";
        }));

        Assert.Equal(["a", "b"], Read(text).Frontends[1].Tls!.Certificates.Select(each => Path.GetFileName(each.KeyFile)));
    }

    [Theory]
    [InlineData("compress = on", true)]
    [InlineData("compress = on, backend.compression.type = [text/]", true)]
    [InlineData("compress = on, backend.compression.algo = [gzip, br]", false)]
    [InlineData("backend.compression.algo = [gzip, br]", false)]
    public void Site_prefers_Zstandard_and_copies_in_Brotli_unless_the_operator_has_chosen(string keys, bool isDefault) => Assert.All(
        Read($$"""ha.sites."*" { to = "a:80", {{keys}}, paths."/x".timeout = 5m }""").Backends.Take(2),
        backend => Assert.Equal(
            isDefault ? (ContentCoding.Zstandard, ContentCoding.Brotli) : (ContentCoding.Gzip, (ContentCoding?)null),
            (backend.Http.Compression.Codings[0], backend.Http.Compression.PreferredForCopies)));

    [Fact]
    public void Only_sites_get_the_defaults_of_web_servers()
    {
        var backends = Read("""
            ha.backends.own { servers = ["a:80"], compression.algo = [gzip] }
            ha.sites."*" { to = "a:80", compress = on, timeout = 2h, paths."/x" { timeout = 5m, backend.compression.type = [image/] } }
            """).Backends;

        Assert.Equal([0, 60, 120], backends.Take(3).Select(backend => backend.Timeouts.Tunnel.TotalMinutes));
        Assert.Equal([0, 5, 120], backends.Take(3).Select(backend => backend.Timeouts.Server.TotalMinutes));
        Assert.Equal([null, "image/", "text/"], backends.Take(3).Select(backend => backend.Http.Compression.Types.FirstOrDefault()));
        Assert.Equal(["a", "a/80", "a/80"], backends.Take(3).Select(backend => backend.Servers[0].Lookup));
    }

    [Theory]
    [InlineData("to = \"a:80\", https = on", "needs certificate")]
    [InlineData("to = [\"https://a\", \"b:80\"]", "like the other servers")]
    [InlineData("to = \"a:80 weight=300\"", "0-256")]
    [InlineData("to = \"a:80 backup fast\"", "optionally followed by")]
    [InlineData("to = \"a:80\", key = /k", "needs exactly one certificate")]
    [InlineData("to = \"a:80\", root = /srv, fallback = a", "as the only target")]
    [InlineData("to = \"a:80\", forward-auth = login", "URL of a login service")]
    [InlineData("redirect = /a", "must be a URL")]
    [InlineData("respond.status = 99", "200")]
    [InlineData("respond = ok, timeout = 5s", "needs the key \"to\"")]
    public void Wrong_form_is_rejected(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError($"ha.sites.\"*\" {{ {keys} }}").Rule);

    private static NodeConfiguration Read(string text) => TestConfig.ReadValid(text).Services;
}
