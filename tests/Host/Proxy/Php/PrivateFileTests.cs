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
    [InlineData("<IfModule !mod_authz_core.c>\r\nOrder allow,deny\r\nDeny from all\r\n</IfModule>", "", "403", "403")]
    [InlineData("AuthType Basic\nRequire valid-user", "", "403", "403")]
    [InlineData("RewriteRule .* - [F,L]", "", "403", "403")]
    [InlineData($"<Files *.ini>\n{Denied}\n</Files>", "", "403", "file")]
    [InlineData("<FilesMatch \"\\.(?i:INI)$\">\nOrder allow,deny\n</FilesMatch>", "", "403", "file")]
    [InlineData($"{Denied}\n<FilesMatch \"\\.css$\">\nRequire all granted\n</FilesMatch>", "", "403", "file")]
    [InlineData("Deny from all\nAllow from 192.0.2.1", "", "file", "file")]
    [InlineData("Require valid-user\nAllow from all\nSatisfy any", "", "file", "file")]
    [InlineData($"<LimitExcept GET>\n{Denied}\n</LimitExcept>", "", "file", "file")]
    [InlineData(Denied, "unhide = [data]", "file", "file")]
    [InlineData(Denied, "unhide = [\"*.css\"]", "403", "file")]
    [InlineData(Denied, "paths.\"/data\".allow = [127.0.0.1]", "file", "file")]
    [InlineData(Denied, "paths.\"/data\".password-file = \"@USERS\"", "file", "file")]
    [InlineData(Denied, "paths.\"/data\".root = \"@ROOT/data\"", "403", "403")]
    public async Task Htaccess_closes_what_it_refuses_to_everyone(string rules, string keys, string settings, string style)
    {
        Write(rules, "data/.htaccess");
        Write("file", "data/sub/a.ini", "data/a.css", "a.ini");

        await StartAsync(keys.Replace("@ROOT", Root));

        Assert.Equal(settings, (await GetAsync("a.test/data/sub/a.ini", Alice)).Summary);
        Assert.Equal(style, (await GetAsync("a.test/data/a.css", Alice)).Summary);
        await ExpectAsync("/a.ini = file", "/remote.php/data/sub/a.ini = ran /remote.php|/data/sub/a.ini");
    }

    [Fact]
    public async Task Closed_folder_runs_no_script_until_a_reload_finds_it_open()
    {
        Write(Denied, "data/.htaccess");
        Write("Require all granted", "data/public/.htaccess");
        Write("file", "data/public/a.txt");
        await StartAsync();
        await ExpectAsync("/data/run.php = 403", "/data/run.php/x = 403", "/data/public/a.txt = file");

        Write("", "data/.htaccess");
        Configure(Site());

        await ExpectAsync("/data/run.php = ran /data/run.php|");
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
