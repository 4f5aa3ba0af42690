using System.Security.Cryptography;
using System.Text;
using HaActors.Host.Tests.Manual;
using HaActors.Net.Health.Http;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Php;

/// <summary>Runs programs through the real fcgiwrap.</summary>
[Trait("Tier", "Full")]
public sealed class FastCgiTests : PhpTest
{
    private const string Fcgiwrap = "/usr/sbin/fcgiwrap", Guide = "docs/web/fastcgi.md";

    private string Work => $"{Files.Folder}/work";

    private string Repositories => $"{Files.Folder}/git";

    [Fact]
    public async Task Examples_of_the_guide_show_a_repository_and_accept_pushes_only_with_a_password()
    {
        await StartGuideAsync();
        // Tutorials set this, and git then accepts a push without a user.
        await GitAsync("-C", $"{Repositories}/public/demo.git", "config", "http.receivepack", "true");

        Assert.Contains("403", await PushAsync("/public/demo.git"));
        Assert.Contains("403", await PushAsync("/public/demo", Alice));
        Assert.Equal(401, await StatusAsync("127.0.0.1/git/public/demo.git/info/refs?service=git-receive-pack"));
        Assert.Equal("", await PushAsync("/git/public/demo.git", Alice));

        Assert.Equal("", await GitAsync("clone", "-q", $"http://{Endpoint}/public/demo.git", $"{Files.Folder}/clone"));
        Assert.Equal("source", await File.ReadAllTextAsync($"{Files.Folder}/clone/a b.php"));
        Assert.Equal("source", (await GetAsync("127.0.0.1/demo.git/plain/a%20b.php")).Summary);
        Assert.Equal(200, await StatusAsync("127.0.0.1/cgit-css/cgit.css"));
        Assert.Contains("Disallow: /*/snapshot/*", (await GetAsync("127.0.0.1/robots.txt", "Accept: text/html")).Summary);
        Assert.Equal(401, await StatusAsync("127.0.0.1/x/%2e%2e/git/public/demo.git/HEAD"));
    }

    [Fact]
    public async Task No_alias_of_a_private_repository_avoids_the_password_of_the_guide()
    {
        await StartGuideAsync();
        Assert.Equal("", await PushAsync("/git/private/secret.git", Alice));
        var commit = (await GitAsync("-C", Work, "rev-parse", "HEAD")).Trim();
        const string refs = "info/refs?service=git-upload-pack";
        string[] folders = ["/git/private/", "/public/", "/public/../private/", "/public/..%2fprivate/", "/public/%252e%252e/private/"];
        string[] names = ["secret.git", "secret"];

        foreach (var name in names)
        {
            Assert.Contains(commit, (await GetAsync($"127.0.0.1/git/private/{name}/{refs}", Alice)).Body);
            string[] targets =
            [
                .. folders.Select(folder => $"{folder}{name}/{refs}"), $"/public{Repositories}/private/{name}/{refs}",
                $"/{name}/info/refs", $"/private/{name}/info/refs", $"/?url={name}/info/refs", $"/?url=../private/{name}/info/refs",
                $"/?r=../private/{name}&p=log",
            ];
            foreach (var target in targets)
                Assert.DoesNotContain(commit, (await GetAsync($"127.0.0.1{target}")).Body);
        }

        Assert.DoesNotContain("secret", (await GetAsync("127.0.0.1/")).Body);
    }

    [Theory]
    [InlineData("/app/view.cgi?x=1", "/app/view.cgi||x=1")]
    [InlineData("/app/view.cgi/?x=1", "/app/view.cgi|/|x=1")]
    [InlineData("/app/view.cgi/a", "/app/view.cgi|/a|")]
    [InlineData("/a.b/munin", "307 /a.b/munin/")]
    [InlineData("/v1.2", "307 /v1.2/")]
    [InlineData("/proxied.cgi", "307 /proxied.cgi/")]
    [InlineData("/folder.d", "307 /folder.d/")]
    [InlineData("/scripts.d", "307 /scripts.d/")]
    public async Task Browser_gets_a_final_slash_except_for_a_program_with_an_extension(string target, string expected)
    {
        var program = WriteProgram("show", "printf %s \"$SCRIPT_NAME|$PATH_INFO|$QUERY_STRING\"");
        var keys = $"{{ fastcgi = \"{Fpm}\", fastcgi-env.SCRIPT_FILENAME = \"{program}\" }}";
        Configure($$"""
            "a.test".paths {
              "/app/view.cgi" {{keys}}, "/a.b/munin" {{keys}}, "/v1.2" {{keys}}
              "/proxied.cgi" { to = @A, strip-prefix = on }
              "/folder.d".root = "{{Root}}"
              "/scripts.d" { root = "{{Root}}", php = "{{Fpm}}" }
            }
            """);
        await StartFcgiwrapAsync();

        Assert.Equal(expected, (await GetAsync($"a.test{target}", "Accept: text/html")).Summary);
    }

    [Theory]
    [InlineData("/a%20b/.x/y.php/z?q=%20", "SCRIPT_NAME=", "PATH_INFO=/a b/.x/y.php/z", "QUERY_STRING=q=%20", "SERVER_NAME=own")]
    [InlineData("/app/x/../%2561/b", "SCRIPT_NAME=/app", "PATH_INFO=/%61/b", "SERVER_NAME=own", "HTTP_X_A=written")]
    [InlineData("/app/%2561%2fb", "SCRIPT_NAME=/app", "PATH_INFO=/%61/b")]
    [InlineData("/app", "SCRIPT_NAME=/app", "PATH_INFO=", "HTTP_PROXY missing", "REMOTE_USER missing", "DOCUMENT_ROOT missing")]
    [InlineData("/app/", "PATH_INFO=/", "AUTH_TYPE missing")]
    [InlineData("/whole/x", "SCRIPT_NAME=", "PATH_INFO=/whole/x")]
    [InlineData("/a/b.cgi", "SCRIPT_NAME=", "PATH_INFO=/a/b.cgi", "B=pattern")]
    [InlineData("/app/private/x", "SCRIPT_NAME=/app", "PATH_INFO=/private/x", "REMOTE_USER=alice", "AUTH_TYPE=Basic")]
    public async Task Program_gets_the_rest_of_the_path_and_the_written_variables(string target, params string[] expected)
    {
        Configure($$"""
            "a.test" {
              fastcgi = "{{Fpm}}", fastcgi-env { SCRIPT_FILENAME = "{{WriteProgram("env", "env")}}", SERVER_NAME = own }
              paths."/app" { fastcgi = "{{Fpm}}", fastcgi-env.HTTP_X_A = written }
              paths."/app/private".password-file = "@USERS"
              paths."/whole" { fastcgi = "{{Fpm}}", strip-prefix = off }
              paths."*.cgi".fastcgi-env.B = pattern
            }
            """);
        await StartFcgiwrapAsync();

        var lines = (await GetAsync($"a.test{target}", Alice, "Proxy: a", "X-A: client")).Summary.Split('\n');

        var names = expected.Select(pair => pair.Split('=', ' ')[0]);
        Assert.Equal(expected, names.Select(name => Array.Find(lines, line => line.Split('=')[0] == name) ?? $"{name} missing"));
    }

    [Fact]
    public async Task Url_never_selects_the_program()
    {
        var other = WriteProgram("other", "echo other");
        Configure($"\"a.test\" {{ fastcgi = \"{Fpm}\", fastcgi-env.DOCUMENT_ROOT = \"{Files.Folder}\" }}");
        await StartFcgiwrapAsync();

        await ExpectAsync("/other = 403", $"{other} = 403", "/other%00 = 400");
    }

    [Fact]
    public void Health_check_names_the_program_and_sends_each_variable_once()
    {
        var backends = Read("\"a.test\" { fastcgi = @A, health = \"/ok\", fastcgi-env { SCRIPT_FILENAME = /a.cgi, SERVER_NAME = own } }");
        var http = (HttpProbeSettings)backends.Backends.Single(backend => backend.NeedsServers).Check!.Probe;

        var request = Encoding.Latin1.GetString(FastCgiCheck.CreateRequest(http, "a.test", [], []));

        Assert.All(["SCRIPT_FILENAME/a.cgi", "PATH_INFO/ok", "SERVER_NAMEown"], pair => Assert.Contains(pair, request));
        Assert.Equal(2, request.Split("SERVER_NAME").Length);
    }

    [Theory]
    [InlineData("fastcgi = @A, root = /srv", "cannot be combined with fastcgi")]
    [InlineData("fastcgi = @A, to = @B", "cannot be combined with to")]
    [InlineData("fastcgi = @A, php-env.A = 1", "needs the key \"php\"")]
    [InlineData("php = @A, root = /srv, fastcgi-env.A = 1", "needs the key \"fastcgi\"")]
    [InlineData("to = @A, fastcgi-env.A = 1", "needs the key \"fastcgi\"")]
    [InlineData("fastcgi = @A, fastcgi-env { \"A B\" = 1 }", "must be a name of letters")]
    public void Key_that_would_have_no_effect_is_refused(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ {keys} }}")).Rule);

    private async Task StartGuideAsync()
    {
        Assert.SkipUnless(File.Exists("/usr/lib/cgit/cgit.cgi"), "needs the Debian package cgit");
        Files.Write("work/a b.php", "source");
        File.WriteAllBytes($"{Work}/large", RandomNumberGenerator.GetBytes(2_000_000));
        var cgitrc = Files.Write("cgitrc", ManualPages.Blocks(Guide, "ini").Single().Replace("/srv/git", Repositories));
        await GitAsync("init", "-q", "--bare", "-b", "main", $"{Repositories}/public/demo.git");
        await GitAsync("init", "-q", "--bare", "-b", "main", $"{Repositories}/private/secret.git");
        await GitAsync("init", "-q", "-b", "main", Work);
        await GitAsync("-C", Work, "add", ".");
        await GitAsync("-C", Work, "commit", "-qm", "first");
        Configure("", string.Concat(ManualPages.Blocks(Guide, "hocon")).Replace("git.example.com", "127.0.0.1")
            .Replace("unix:/run/fcgiwrap.socket", $"{Fpm}").Replace("/etc/cgitrc", cgitrc).Replace("/srv/git", Repositories)
            .Replace("/etc/haactors/users", "@USERS"));
        await StartFcgiwrapAsync();
    }

    private Task<string> PushAsync(string path, string header = "") =>
        GitAsync("-C", Work, "-c", $"http.extraHeader={header}", "push", "-q", $"http://{Endpoint}{path}", "main");

    private string WriteProgram(string name, string command)
    {
        var path = Files.Write(name, $"#!/bin/sh\nprintf 'Content-Type: text/plain\\r\\n\\r\\n'\n{command}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return path;
    }

    private Task StartFcgiwrapAsync()
    {
        Assert.SkipUnless(File.Exists(Fcgiwrap), "needs the Debian package fcgiwrap");
        return LaunchAsync(Fpm, "/usr/bin/env", "-i", "PATH=/usr/bin:/bin", Fcgiwrap, "-s", $"tcp:{Fpm}");
    }

    private Task<string> GitAsync(params string[] arguments) =>
        RunAsync("git", ["-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "http.proxy=", .. arguments]);
}
