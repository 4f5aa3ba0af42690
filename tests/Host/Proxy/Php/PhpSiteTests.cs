using System.Security.Cryptography;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;

namespace HaActors.Host.Tests.Proxy.Php;

[Trait("Tier", "Full")]
public sealed class PhpSiteTests : PhpTest
{
    private const string Chunked = "-HTransfer-Encoding: chunked", Http2 = "--http2-prior-knowledge";

    [Fact]
    public async Task Path_selects_a_script_then_a_file_then_an_index_then_the_fallback()
    {
        Write(PrintScript, "index.php", "a.php", "d/index.php", "lib.php/b.php", "İ ü.php");
        Write("file", "a.css", "d/index.html", "docs/index.html", "lib.php/a.css");
        await StartAsync($"paths.\"/app\" {{ root = \"{Root}/d\", php = \"{Fpm}\", fallback = \"\" }}");

        await ExpectAsync(
            "/ = ran /index.php|", "/a.php = ran /a.php|", "/a.php/ = ran /a.php|/", "//a.ph%70/x%20y/b.php = ran /a.php|/x y/b.php",
            "/a.php/.git/%2541 = ran /a.php|/.git/%41", "/%C4%B0%20%C3%BC.php/x = ran /İ ü.php|/x", "/a.css = file", "/d?q = 301 ./d/?q",
            "/d/ = ran /d/index.php|", "/docs/ = file", "/lib.php/a.css = file", "/lib.php/b.php = ran /lib.php/b.php|",
            "/pretty/url = ran /index.php|", "/app/ = ran /app/index.php|", "/app/index.php/x = ran /app/index.php|/x", "/app/x = 404");
        Assert.Equal("405", await CurlAsync("/a.css", "-da", "-w%{http_code}"));
    }

    [Fact]
    public async Task Only_an_existing_public_script_runs()
    {
        Write(PrintScript, "a.jpg", "b.PHP", "c.phtml", ".d/a.php", "../outside.php", "uploads/a.php");
        File.CreateSymbolicLink($"{Root}/link.php", "../outside.php");
        await StartAsync($"fallback = \"\", paths.\"/uploads\".root = \"{Root}/uploads\"");

        await ExpectAsync(
            "/a.jpg/x.php = 404", "/a.jpg%2Fx.php = 404", "/a.jpg/.php = 404", "/a.jpg%00.php = 400", "/b.PHP = 404", "/c.phtml = 404",
            "/.d/a.php/x = 404", "/%2e%2e/outside.php = 404", "/link.php = 403", "/uploads/a.php = 404", "/x/..//uploads/a.php = 400");
    }

    [Fact]
    public async Task Script_gets_the_target_as_it_was_sent_unless_the_site_has_guards()
    {
        Write("<?php echo \"$_SERVER[REQUEST_URI]|$_SERVER[PATH_INFO]\";", "index.php");
        Write("secret", ".env", "dump.sql", "data/a.txt", "../outside.txt");
        Write("Require all denied", "data/.htaccess");
        await StartAsync();

        await ExpectAsync(
            "/files/a%2F..%2Fb = /files/a%2F..%2Fb|", "/index.php/a%2F..%2Fb = /index.php/a%2F..%2Fb|/b",
            "/a%2F..%2F.env = /a%2F..%2F.env|", "/a%2F..%2F..%2Foutside.txt = /a%2F..%2F..%2Foutside.txt|",
            "/a%2F..%2Fdump.sql = 404", "/a%2F..%2Fdata/a.txt = 403");
        Configure(Site("paths.\"/admin\".respond = 403"));
        await ExpectAsync("/files/a%2F..%2Fb = 400");
    }

    [Fact]
    public async Task Guards_cover_the_selected_script()
    {
        Write(PrintScript, "index.php", "admin/index.php", "a.php");
        await StartAsync("""paths { "/admin/index.php".password-file = "@USERS", "~^/a[.]php$".respond = 403 }""");
        await ExpectAsync("/admin/ = 401", "/admin%2Findex.php/x = 401", "/a.php/x = 403", "/x = ran /index.php|");
        Assert.Equal(200, await StatusAsync("a.test/admin/", Alice));

        Configure(Site($$"""
            password-file = "@USERS", paths { "*.css".password-file = "", "/hook" { password-file = "", php = "{{Fpm}}" } }
            """));

        await ExpectAsync("/x.css = 401", "/a.php/x.css = 401", "/hook/x = ran /index.php|", "/hook/../x = 401");
    }

    [Theory]
    [InlineData("buffer-requests = off")]
    [InlineData("backend.request-buffer-size = 1KiB")]
    [InlineData("")]
    public async Task Large_bodies_arrive_whole_in_both_directions(string keys)
    {
        var text = RandomNumberGenerator.GetHexString(2_000_000);
        var file = Files.Write("body", text);
        Write("<?php if ($_GET) header(\"Content-Length: $_SERVER[CONTENT_LENGTH]\"); echo file_get_contents('php://input');", "dav.php");
        await StartAsync(keys);

        foreach (var options in new string[][] { [], [Chunked], [Http2], [Http2, Chunked], ["--compressed"] })
        {
            foreach (var target in new[] { "/dav.php/a", "/dav.php/a?length" })
                Assert.Equal(text, await CurlAsync(target, ["-T", file, "--expect100-timeout", "600", .. options]));
        }

        Assert.Matches("^HTTP/2 200[^(]*$", await CurlAsync("/dav.php", "-I", Http2));
    }

    [Fact]
    public async Task Last_message_of_php_is_listed_among_the_failures()
    {
        Write("<?php for ($i = 0; $i < 2000; $i++) error_log(str_repeat('x', 500)); missing();", "index.php");
        await StartAsync();

        await ExpectAsync("/ = 500");

        Assert.Contains("undefined function missing()", ReasonOf("php-error"));
    }

    [Fact]
    public async Task Every_message_of_each_request_is_collected()
    {
        Write("<?php error_log(\"first $_GET[n]\\nline\"); error_log(\"second $_GET[n]\"); echo 'ok';", "index.php");
        await StartAsync();

        await ExpectAsync("/?n=1 = ok", "/?n=2 = ok");

        var messages = Plane.TakeFailures().SelectMany(each => each.SplitPhpMessages());
        Assert.Equal(["first 1 line", "first 2 line", "second 1", "second 2"], messages.Order());
    }

    [Theory]
    [InlineData("")]
    [InlineData("paths.\"/d\".root = \"ROOT/d\"")]
    public async Task Request_sees_the_files_that_php_has_written(string keys)
    {
        Write("<?php file_put_contents('d/a.css', $_GET['v']); echo 'saved';", "save.php");
        Write("old", "d/a.css");
        // Only a file that has not changed for a second is kept in memory.
        await Task.WhenAll(StartAsync(keys.Replace("ROOT", Root)), Task.Delay(1100));

        await ExpectAsync("/d/a.css = old", "/save.php?v=new = saved", "/d/a.css = new", "/d/b.css = 404");
        Write("added", "d/b.css");
        await ExpectAsync("/d/b.css = added");
    }

    [Theory]
    [InlineData("")]
    [InlineData("php-root = \"TEMP/mount/current/public\"")]
    public async Task Next_request_runs_the_code_of_a_switched_link(string keys)
    {
        Files.Write("app/1/public/index.php", "one");
        Files.Write("app/2/public/index.php", "two");
        File.CreateSymbolicLink($"{Files.Folder}/mount", "app");
        var link = File.CreateSymbolicLink($"{Files.Folder}/app/current", "1").FullName;
        await StartAsync(keys.Replace("TEMP", Files.Folder), $"ha.sites.\"a.test\".root = \"{link}/public\"");
        await ExpectAsync("/ = one");

        File.Delete(link);
        File.CreateSymbolicLink(link, "2");

        await ExpectAsync("/ = two");
    }

    [Fact]
    public async Task Complete_response_is_cached_and_one_without_an_end_record_is_aborted()
    {
        Write(
            "<?php header('Cache-Control: max-age=600'); echo hrtime(true); flush(); if ($_GET) exec('kill -9 ' . getmypid());",
            "index.php");
        await StartAsync("cache { }");

        Assert.Equal(long.Parse(await CurlAsync("/")), long.Parse(await CurlAsync("/")));
        Assert.Contains("curl: (", await CurlAsync("/?crash"));
        Assert.Contains("curl: (", await CurlAsync("/?crash", Http2));
    }

    [Fact]
    public async Task Request_is_held_while_fpm_restarts()
    {
        Write(PrintScript, "index.php");
        await StartAsync();
        await ExpectAsync("/ = ran /index.php|");
        await StopFpmAsync();

        await Task.WhenAll(ExpectAsync("/ = ran /index.php|"), StartFpmAsync());
    }

    [Theory]
    [InlineData("/ping", "pong", ProbeCode.L7OK)]
    [InlineData("/up", "ran /index.php", ProbeCode.L7OK)]
    [InlineData("/up", "other", ProbeCode.L7RSP)]
    [InlineData("/missing.php", "", ProbeCode.L7STS)]
    public async Task Health_check_runs_a_script(string path, string text, ProbeCode expected)
    {
        Write($"{PrintScript} echo str_repeat('x', 200000);", "index.php");
        await StartFpmAsync();
        var backend = Read(Site($"health = \"{path}\", backend.check {{ expect-string = \"{text}\", timeout = 1m }}")).Backends[0];

        var result = await new ProbeFactory().Create("a", backend.Check!, backend.Servers[0]).RunAsync(default);

        Assert.True(result.Code == expected, $"{result.Code}: {result.Detail}");
    }
}
