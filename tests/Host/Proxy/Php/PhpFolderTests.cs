using System.Net.Sockets;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Php;

/// <summary>The cases that need no PHP-FPM.</summary>
public sealed class PhpFolderTests : PhpTest
{
    [Theory]
    [InlineData("php = FPM, backend { server-failover = off, retries = 0 }", 503)]
    [InlineData("to = @A, index = index.php", 200)]
    [InlineData("index = index.php, fallback = index.php, paths.\"*.php\".to = @A", 404)]
    public async Task Source_is_never_served(string keys, int statusOfHomePage)
    {
        string[] names =
        [
            "index.php", "a.PHP", "index.php.gz", "index.php.br", "a.php.bak", "a.php~", "a.phtml", "a.php5", "a.php.save.1", "a.php_old",
            "a.php.backup", "a.php.bak2", "a.php-2026-01-31", "a.php.dpkg-dist", "a.php.ucf-old", "a.php.rpmsave",
            "a.php.812.2026-01-31@10:00:00~", "a.php.prod", "a.php.bak-before-upgrade", "a.php.txt", "a.php (ann's copy)", "a.phpx",
        ];
        Write(PrintScript, names);
        Write("file", "mode.php.js", "a.php.png", "a.phpunit/a.txt");
        File.CreateSymbolicLink($"{Root}/link.txt", "index.php");
        Configure($"\"a.test\" {{ root = \"{Root}\", {keys.Replace("FPM", $"\"{Fpm}\"")} }}");

        foreach (var name in names.Concat(["", "x", "link.txt", "index.ph%70", "index%2Ephp", "index.php/", "index.php/.", "/index.php"]))
            Assert.DoesNotContain("<?php", (await GetAsync($"a.test/{name.Replace(" ", "%20")}")).Body);
        Assert.Equal(statusOfHomePage, await StatusAsync("a.test/", "Accept-Encoding: gzip"));
        await ExpectAsync("/mode.php.js = file", "/a.php.png = file", "/a.phpunit/a.txt = file");
    }

    [Theory]
    [InlineData("/index.php")]
    [InlineData("*.php")]
    public async Task Rate_limit_counts_each_request_that_reaches_its_script_once(string entry)
    {
        Write("file", "index.php", "a.css");

        Configure(Site($"backend {{ server-failover = off, retries = 0 }}, paths.\"{entry}\".rate-limit = \"3/1h\""));

        // An admitted request finds no FPM.
        await ExpectAsync("/index.php = 503", "/a.css = file", "/ = 503", "/pretty = 503");
        await ExpectAsync("/ = 429", "/other = 429", "/index.php = 429", "/a.css = file");
    }

    [Fact]
    public void Folder_with_php_files_causes_a_warning_unless_the_site_runs_them()
    {
        Write(PrintScript, "lib/a.php");

        Assert.Contains(TestConfig.Text(TextOf($"\"a.test\".root = \"{Root}\"")).Warnings, text => text.Contains("lib/a.php"));
        Assert.DoesNotContain(TestConfig.Text(TextOf(Site($"paths.\"/b\".root = \"{Root}\""))).Warnings, text => text.Contains("PHP"));
    }

    [Fact]
    public async Task Link_may_leave_the_root_only_for_a_listed_folder()
    {
        Write("file", "a", "../shared/a", "../shared-not/a");
        File.CreateSymbolicLink($"{Root}/in", "../shared");
        File.CreateSymbolicLink($"{Root}/out", "../shared-not");

        Configure(Site($"fallback = \"\", link-targets = \"{Files.Folder}/shared\""));

        await ExpectAsync("/in/a = file", "/out/a = 403");
        Assert.Equal(
            $"The link {Root}/out leads out of the root. To follow it, write "
            + $"link-targets = [\"{Files.Folder}/shared\", \"{Files.Folder}/shared-not\"].",
            ReasonOf("link-refused"));
    }

    [Fact]
    public async Task Unreadable_file_is_listed_with_its_remedy()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        Write("file", "a.png");
        File.SetUnixFileMode($"{Root}/a.png", UnixFileMode.UserRead);
        Configure(Site());

        await ExpectAsync("/a.png = 403");

        Assert.EndsWith($"may not read {Root}/a.png. To publish it, run chmod o+r on it.", ReasonOf("file-refused"));
    }

    [Fact]
    public async Task Include_file_is_hidden_where_php_runs()
    {
        Write("file", "db.inc", "db.inc.old", "Acme.Inc.txt");

        Configure(Site("fallback = \"\""));

        await ExpectAsync("/db.inc = 404", "/db.inc.old = 404", "/Acme.Inc.txt = file");
    }

    [Fact]
    public async Task Rewritten_request_passes_the_guards_of_its_file()
    {
        Write("file", "a.txt", "staff/a.txt", "data/a.txt", "open/a.txt");
        const string rule = """rules = ["replace-path ^/en/(.*) /\\1"]""";
        Configure(Site($$"""{{rule}}, paths { "/staff".password-file = "@USERS", "/data".respond = 404 }"""));
        await ExpectAsync("/en/a.txt = file", "/en/staff/a.txt = 401", "/en/data/a.txt = 404", "/en//d%61ta/a.txt = 404");
        Assert.Equal(200, await StatusAsync("a.test/en/staff/a.txt", Alice));

        Configure(Site($$"""{{rule}}, password-file = "@USERS", paths { "/en".password-file = "", "/open".password-file = "" }"""));

        await ExpectAsync("/en/a.txt = 401", "/en/open/a.txt = file");
    }

    [Theory]
    [InlineData("/en/uploads/a.php = 404")]
    [InlineData("/uploads/a.php = 404")]
    [InlineData("/uploads/a.php/x = 404")]
    [InlineData("/en/uploads/ = 404")]
    [InlineData("/store/a.php = 404")]
    [InlineData("/uploads/own.php = 503")]
    [InlineData("/app/a.php = 503")]
    [InlineData("/en/a.php = 503")]
    public async Task Entry_with_only_root_runs_no_script_however_it_is_reached(string expected)
    {
        Write(PrintScript, "a.php", "uploads/a.php", "uploads/index.php", "uploads/own.php", "store/a.php", "app/a.php");

        Configure(Site($$"""
            backend { server-failover = off, retries = 0 }
            rules = ["replace-path ^/en/(.*) /\\1"]
            paths {
              "/app/*.php" { root = "{{Root}}", php = "{{Fpm}}" }, "*.php".php = "{{Fpm}}"
              "/uploads".root = "{{Root}}/uploads", "/files".root = "{{Root}}/store", "/app".root = "{{Root}}/app"
              "/uploads/own.php".php = "{{Fpm}}"
            }
            """));

        // An admitted request finds no FPM.
        await ExpectAsync(expected);
    }

    [Fact]
    public async Task Only_the_listed_scripts_run()
    {
        Write(PrintScript, "index.php", "a.php", "d/index.php", "admin/d/a.php", "admins/a.php", "api/v1.php", "api/d/v1.php");

        Configure(Site($$"""
            backend { server-failover = off, retries = 0 }, php-scripts = [index.php, "/admin", "/api/v*.php"]
            paths."/a*.php" { root = "{{Root}}", php = "{{Fpm}}" }
            """));

        await ExpectAsync("/ = 503", "/pretty = 503", "/index.php/x = 503", "/admin/d/a.php = 503", "/api/v1.php = 503");
        await ExpectAsync("/a.php = 404", "/d/ = 404", "/admins/a.php = 404", "/api/d/v1.php = 404");
        Assert.EndsWith("add it to php-scripts.", ReasonOf("script-refused"));
    }

    [Theory]
    [InlineData("/?h=X-Accel-Redirect:/a", "", 502)]
    [InlineData("/?h=X-Accel-Redirect:/a", "ha.clients.trusted-proxies = [127.0.0.1]", 200)]
    [InlineData("/?h=X-Accel-Buffering:no", "", 200)]
    public async Task Internal_redirect_reaches_only_a_trusted_proxy(string target, string more, int status)
    {
        Configure("\"a.test\".to = @A", more);

        Assert.Equal(status, await StatusAsync($"a.test{target}", "X-Forwarded-For: 192.0.2.1"));
    }

    [Theory]
    [InlineData("php = @", "needs root")]
    [InlineData("root = /srv, php = []", "must not be empty")]
    [InlineData("root = /srv, php = @, to = @", "cannot be combined")]
    [InlineData("root = /srv, php-env.A = 1", "needs the key \"php\"")]
    [InlineData("root = /srv, php = @, php-root = www", "absolute path")]
    [InlineData("root = /srv, php = @, php-env.A = [1]", "must be a name")]
    [InlineData("root = /srv, php-scripts = [index.php]", "needs the key \"php\"")]
    [InlineData("root = /srv, php = @, php-scripts = [index.php, \"*.php\"]", "must be a script or a folder")]
    [InlineData("root = /srv, php = @, php-scripts = [app.php]", "must include the fallback /index.php")]
    [InlineData("root = /srv, link-targets = [share]", "absolute path")]
    [InlineData("to = @, backend.proto = fastcgi", "needs servers and root")]
    public void Invalid_keys_are_rejected(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError($"ha.sites.\"a.test\" {{ https = off, {keys.Replace("@", "\"a:1\"")} }}").Rule);

    [Theory]
    [InlineData("A: b\n\ntext", 1, "text")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\ntext", 1, "text")]
    [InlineData("Content-Length: 2\r\n\r\ntext", 1, "te")]
    [InlineData("Location: /a\r\n\r\n", 1, "302 /a")]
    [InlineData("A: b\r\nstatus: 404\r\n\r\n", 1, "404")]
    [InlineData("X-Accel-Redirect: /a\r\n\r\n", 1, "502")]
    [InlineData("X-Sendfile: /a\r\nContent-Length: 0\r\n\r\n", 1, "502")]
    [InlineData("Status: 101\r\n\r\n", 1, "502")]
    [InlineData("Status: x\r\n\r\n", 1, "502")]
    [InlineData("no head", 1, "502")]
    [InlineData("", 1, "502")]
    [InlineData("A: b", 10_000, "502")]
    public async Task Output_of_a_script_becomes_a_response(string output, int repeats, string summary)
    {
        Write(PrintScript, "index.php");
        using var listener = new TcpListener(Fpm);
        listener.Start();
        Configure(Site());
        var records = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(output, repeats))).Chunk(3)
            .SelectMany(part => (byte[])[1, 6, 0, 1, 0, (byte)part.Length, 0, 0, .. part]);

        var reply = GetAsync("a.test/");
        using var server = await listener.AcceptSocketAsync().WaitAsync(Timeout);
        await server.ReceiveAsync(new byte[4096]);
        // The proxy may close before it has read an oversized head.
        await Record.ExceptionAsync(() => server.SendAsync((byte[])[.. records, 1, 3, 0, 1, 0, 8, 0, 0, .. new byte[8]]));

        Assert.Equal(summary, (await reply).Summary);
    }
}
