using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Php;

[Trait("Tier", "Full")]
public sealed class PrivateFileTests : PhpTest
{
    private const string Denied = "Require all denied";

    public PrivateFileTests() => Write(PrintScript, "index.php", "remote.php", "data/run.php");

    [Fact]
    public async Task Backups_dumps_databases_logs_and_keys_are_hidden_until_unhide_names_them()
    {
        string[] hidden = ["a.bak", "a.txt~", "a.SQL", "a.sql.gz", "db.sqlite3-wal", "a.log.1", "error_log", "a.key", "uploads/a.sql"];
        string[] served = ["a.pdf", "a.tar.gz", "sql.js", "catalog", "a.log.txt", "sample.sql", "downloads.old/a.pdf"];
        Write("file", [.. hidden, .. served, "../content/debug.log"]);
        var paths = $"paths {{ \"/uploads\" {{ root = \"{Root}/uploads\", listing = on }}, \"/c\".root = \"{Files.Folder}/content\" }}";

        await StartAsync($"unhide = [\"sample.*\"], {paths}");

        await ExpectAsync([.. hidden.Select(name => $"/{name} = 404"), .. served.Select(name => $"/{name} = file")]);
        await ExpectAsync("/c/debug.log = 404", "/remote.php/a.sql = ran /remote.php|/a.sql", "/export.sql = ran /index.php|");
        Assert.DoesNotContain("a.sql", (await GetAsync("a.test/uploads/")).Body);
    }

    [Theory]
    [InlineData(Denied, "", "403", "403")]
    [InlineData("<IfModule mod_access_compat.c>\r\nOrder allow,deny\r\nDeny from all\r\n</IfModule>", "", "403", "403")]
    [InlineData("AuthType Basic\nRequire valid-user", "", "403", "403")]
    [InlineData("RewriteEngine on\nRewriteRule .* - [F,L]", "", "403", "403")]
    [InlineData($"<Files *.ini>\n{Denied}\n</Files>", "", "403", "file")]
    [InlineData("<FilesMatch \"\\.(?i:INI)$\">\nOrder allow,deny\n</FilesMatch>", "", "403", "file")]
    [InlineData($"{Denied}\n<FilesMatch \"\\.css$\">\nRequire all granted\n</FilesMatch>", "", "403", "file")]
    [InlineData("Deny from all\nAllow from 192.0.2.1", "", "403", "403")]
    [InlineData("Deny from all\nAllow from 127.0.0.1", "", "file", "file")]
    [InlineData("Require valid-user\nAllow from all\nSatisfy any", "", "file", "file")]
    [InlineData($"<LimitExcept GET>\n{Denied}\n</LimitExcept>", "", "file", "file")]
    [InlineData(Denied, "unhide = [data]", "file", "file")]
    [InlineData(Denied, "unhide = [\"*.css\"]", "403", "file")]
    [InlineData(Denied, "paths.\"/data\".allow = [127.0.0.1]", "file", "file")]
    [InlineData(Denied, "paths.\"/data\".password-file = \"@USERS\"", "file", "file")]
    [InlineData(Denied, "paths.\"/data\".root = \"@ROOT/data\"", "403", "403")]
    public async Task Htaccess_closes_what_it_refuses(string rules, string keys, string settings, string style)
    {
        Write(rules, "data/.htaccess");
        Write("file", "data/sub/a.ini", "data/a.css", "a.ini");

        await StartAsync(keys.Replace("@ROOT", Root));

        Assert.Equal(settings, (await GetAsync("a.test/data/sub/a.ini", Alice)).Summary);
        Assert.Equal(style, (await GetAsync("a.test/data/a.css", Alice)).Summary);
        await ExpectAsync("/a.ini = file", "/remote.php/data/sub/a.ini = ran /remote.php|/data/sub/a.ini");
    }

    [Fact]
    public async Task Closed_folder_runs_no_script_until_its_file_is_edited()
    {
        Write(Denied, "data/.htaccess");
        Write("Require all granted", "data/public/.htaccess");
        Write("file", "data/public/a.txt");
        await StartAsync();
        await ExpectAsync("/data/run.php = 403", "/data/run.php/x = 403", "/data/public/a.txt = file");

        Write("", "data/.htaccess");

        await Poll.UntilAsync(async () => (await GetAsync("a.test/data/run.php")).Summary == "ran /data/run.php|", "the script runs");
    }

    [Fact]
    public async Task File_that_appears_after_the_start_closes_its_folder_and_the_paths_below_it()
    {
        Write("file", "data/sub/a.txt", "data/b.txt");
        await StartAsync($"paths.\"/s\".root = \"{Root}/data/sub\"");
        await ExpectAsync("/data/b.txt = file", "/s/a.txt = file", "/data/run.php = ran /data/run.php|");

        Write(Denied, "data/.htaccess");

        foreach (var path in (string[])["/data/b.txt", "/s/a.txt", "/s/missing", "/data/run.php", "/data/route"])
            await Poll.UntilAsync(async () => await StatusAsync($"a.test{path}") == 403, $"{path} is closed");
        await ExpectAsync("/route = ran /index.php|");
    }

    [Fact]
    public async Task Link_is_followed_out_of_the_root_and_only_a_failure_to_read_closes_a_folder()
    {
        Write("file", "linked/a.txt", "linked/a.ini", "broken/a.txt", "strange/a.txt", "unreadable/open/a.txt", "unreadable/.htaccess/a");
        Write("Require all granted", "unreadable/open/.htaccess");
        Write("<Files (\n\0Nonsense ?\n</Directory>\nRequire", "strange/.htaccess");
        File.CreateSymbolicLink($"{Root}/linked/.htaccess", Files.Write("etc/htaccess", $"<Files *.ini>\n{Denied}\n</Files>"));
        File.CreateSymbolicLink($"{Root}/broken/.htaccess", "missing");

        await StartAsync("fallback = \"\"");

        await ExpectAsync("/linked/a.txt = file", "/linked/.htaccess = 404", "/broken/a.txt = file", "/strange/a.txt = file");
        await ExpectAsync("/unreadable/open/a.txt = 403");
        Assert.Contains($"{Root}/unreadable/.htaccess cannot be read", ReasonOf("script-refused"));
        await ExpectAsync("/linked/a.ini = 403");
    }

    [Theory]
    [InlineData("")]
    [InlineData("allow = [127.0.0.1]")]
    public async Task Script_does_not_run_where_php_is_turned_off(string keys)
    {
        Write("<IfModule php_module>\nphp_flag engine off\n</IfModule>", "data/.htaccess");
        Write("file", "data/a.txt");

        await StartAsync(keys);

        await ExpectAsync("/data/run.php = 404", "/data/run.php/x = 404", "/data/a.txt = file", "/data/route = ran /index.php|");
    }

    [Theory]
    [InlineData("", "404")]
    [InlineData("php-scripts = [\"/*.php\", \"/*\"]", "404")]
    [InlineData("php-scripts = [\"/*.php\", \"/*\", \"/a/uploads/tool.php\"]", "ran /a/uploads/tool.php|")]
    [InlineData("paths.\"/a/uploads/tool.php\".php = \"@FPM\"", "ran /a/uploads/tool.php|")]
    public async Task Script_in_a_folder_of_uploads_runs_only_if_it_is_named(string keys, string tool)
    {
        Write(PrintScript, "a/uploads/tool.php", "a/uploads/b/evil.php", "a/uploads/index.php", "../shared/evil.php", "uploads.php");
        Write("file", "a/uploads/a.txt");
        File.CreateSymbolicLink($"{Root}/images", "a/uploads/b");
        File.CreateSymbolicLink($"{Root}/link.php", "a/uploads/b/evil.php");
        File.CreateSymbolicLink($"{Root}/uploads", "../shared");
        var rules = "rules = [\"replace-path ^/en/(.*) /a/uploads/\\\\1\"]";

        await StartAsync($"{rules}, link-targets = [\"{Files.Folder}/shared\"], {keys.Replace("@FPM", $"{Fpm}")}");

        await ExpectAsync($"/a/uploads/tool.php = {tool}", "/a/uploads/b/evil.php = 404", "/a/uploads/b/evil.php/x = 404");
        await ExpectAsync("/a/uploads/ = 404", "/images/evil.php = 404", "/link.php = 404", "/uploads/evil.php = 404");
        await ExpectAsync("/en/b/evil.php = 404");
        await ExpectAsync(
            "/a/uploads/a.txt = file", "/a/uploads/new = ran /index.php|", "/remote.php/uploads/a.php = ran /remote.php|/uploads/a.php",
            "/uploads.php = ran /uploads.php|", "/data/run.php = ran /data/run.php|");
    }

    [Fact]
    public async Task Response_that_closes_a_folder_leaves_the_route_of_that_name_open()
    {
        Write("file", "languages/a.txt", "includes/a.txt");

        await StartAsync("paths { \"/languages\".respond = 404, \"~^/(includes|x)/\".respond = 404, \"/admin\".respond = 403 }");

        await ExpectAsync(
            "/languages/a.txt = 404", "/index.php/Languages = ran /index.php|/Languages",
            "/index.php/includes/a = ran /index.php|/includes/a", "/index.php/admin = 403", "/index.phpadmin = 403");
    }

    [Fact]
    public async Task Route_after_another_fallback_script_is_guarded_too()
    {
        await StartAsync("fallback = remote.php, paths.\"/admin\".respond = 403, rules = [\"deny if { path /staff }\"]");

        await ExpectAsync("/remote.php/admin = 403", "/remote.phpstaff = 403", "/remote.php/shop = ran /remote.php|/shop");
    }
}
