using System.Diagnostics;
using System.Text.RegularExpressions;
using HaActors.Proxy.Listings;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Downloads;

public sealed partial class ListingTests : DownloadTest
{
    private const string Listed = "root = \"@DIR/www\", listing = on\n";

    [Fact]
    public async Task Folders_come_first_and_each_file_has_its_time_and_exact_size()
    {
        Create("b.txt", "B.txt", "z/a", "site/index.html");
        File.SetLastWriteTimeUtc($"{Root}/b.txt", new DateTime(2001, 9, 9, 1, 46, 0, DateTimeKind.Utc));
        Start(Listed);

        var page = await GetAsync("a.test/");

        Assert.Equal(["site/", "z/", "B.txt", "b.txt"], LinksOf(page));
        Assert.Equal("text/html; charset=utf-8", page["Content-Type"]);
        Assert.Contains("b.txt</a></td><td> 2001-09-09 01:46 </td><td>5</td>", page.Body);
        Assert.Equal(["../", "a"], await ListAsync("/z/"));
        await ExpectAsync("/site/ = site/index.html", "/z?a=1 = 301 ./z/?a=1", "/missing/ = 404", "/b.txt/ = 404");
    }

    [Fact]
    public async Task Names_stay_text_and_their_links_work()
    {
        string[] names = ["\"><img src=x>", "a\r\nb", "a#b?c", "a%20b", "a&amp;'", "c++", "javascript:alert(1)", "ü\u202Etxt.exe"];
        Create([.. names.Select(name => $"<b>/{name}")]);
        Start(Listed);

        var page = await GetAsync("a.test/%3Cb%3E/");

        Assert.DoesNotMatch("<img|<b>|\r|\u202E|&amp;'|href=\"[^\"]*:", page.Body);
        Assert.Contains("c++", LinksOf(page));
        foreach (var (name, link) in names.Zip(LinksOf(page)[1..]))
            Assert.Equal($"<b>/{name}", (await GetAsync($"a.test/%3Cb%3E/{link}")).Summary);
        Assert.Equal(names.Length + 1, LinksOf(page).Length);
    }

    [Theory]
    [InlineData("", "<pre>", "<a href=\"%3Cb%3E\">&lt;b&gt;</a> {62}2001-09-09 01:46 {14}3\n")]
    [InlineData("paths.\"/d/1\".respond = 404", "<table>", "&lt;b&gt;</a></td><td> 2001-09-09 01:46 </td><td>3</td>")]
    public async Task Page_that_shows_more_than_a_thousand_entries_is_text(string keys, string element, string line)
    {
        Write("abc", [.. Enumerable.Range(1, ListingPage.MaxTableRows).Select(number => $"d/{number}"), "d/<b>"]);
        File.SetLastWriteTimeUtc($"{Root}/d/<b>", new DateTime(2001, 9, 9, 1, 46, 0, DateTimeKind.Utc));
        Start(Listed + keys);

        var page = await GetAsync("a.test/d/");

        Assert.Contains(element, page.Body);
        Assert.Matches(line, page.Body);
        Assert.Equal(ListingPage.MaxTableRows + (keys.Length == 0 ? 2 : 1), LinksOf(page).Distinct().Count());
    }

    [Fact]
    public async Task Entries_that_no_request_gets_are_omitted()
    {
        Create("d/ok", "d/.env", "d/.git/config", "d/config.php.bak", "pool/a", "pool/b");
        Files.Write("outside/file", "secret");
        string[] links =
        [
            "a ../pool/a", "b @DIR/www/pool/b", "c a", "folder ../pool", "out ../../outside/file", "out2 ../../outside/file",
            "outfolder @DIR/outside", "broken missing", "loop loop", "env .env", "git .git", "source config.php.bak",
        ];
        foreach (var link in links.Select(each => each.Split(' ')))
            Link($"d/{link[0]}", link[1]);
        Shell($"cd {Root}/d; mkfifo fifo; touch \"$(printf 'caf\\351')\"");
        Start(Listed);

        var listed = await ListAsync("/d/");
        Shell($"rm {Root}/d/caf*");

        Assert.Equal(["../", "folder/", "a", "b", "c", "ok"], listed);
        await ExpectAsync("/d/.git/ = 404", "/d/git/ = 404", "/d/outfolder/ = 403");
    }

    [Theory]
    [InlineData("paths.\"/d/x\".password-file = \"@USERS\"", "/d/", "../ a.sql a.sql.gz b.html")]
    [InlineData("paths.\"/d/X\".allow = \"192.0.2.1\"", "/d/", "../ a.sql a.sql.gz b.html")]
    [InlineData("paths.\"*.sql\".respond = 404", "/d/", "../ x/ b.html")]
    [InlineData("paths.\"/d/X\".allow = \"127.0.0.1\"", "/d/", "../ x/ a.sql a.sql.gz b.html")]
    [InlineData("clean-urls = on, paths.\"/d/b\".deny = \"127.0.0.1\"", "/d/", "../ x/ a.sql a.sql.gz")]
    [InlineData("clean-urls = on, paths.\"/d/b\".deny = \"192.0.2.1\"", "/d/", "../ x/ a.sql a.sql.gz b.html")]
    [InlineData("clean-urls = on, rules = [\"deny if { path /d/b }\"]", "/d/", "../ x/ a.sql a.sql.gz")]
    [InlineData("rules = [\"deny unless { path-end / .sql.gz }\"]", "/d/", "../ x/ a.sql.gz")]
    [InlineData("paths.\"/d\".password-file = \"@USERS\"", "/d/", "../ x/ a.sql a.sql.gz b.html")]
    [InlineData("password-file = \"@USERS\", paths.\"/d/x\".password-file = \"\"", "/d/", "../ x/ a.sql a.sql.gz b.html")]
    [InlineData("password-file = \"@USERS\", paths.\"~/$\".password-file = \"\"", "/d/", "../ x/")]
    [InlineData("rules = [\"deny if { path-end .sql }\"], paths.\"/d/x\".log = off", "/d/", "../ x/ b.html")]
    [InlineData("rules = [\"set-path /d/\"], paths { \"/d/x\".respond = 404, \"/e/a.sql\".respond = 404 }", "/e/", "../ b.html")]
    public async Task Entry_with_a_further_login_or_a_key_that_refuses_the_client_is_omitted(string keys, string target, string expected)
    {
        Create("d/a.sql", "d/a.sql.gz", "d/b.html", "d/x/a");
        Start(Listed + keys);

        Assert.Equal(expected, string.Join(' ', await ListAsync(target, Alice)));
    }

    [Theory]
    [InlineData("rules = ['deny if { path-end .sql }']", "x/ b.iso")]
    [InlineData("rules = ['deny unless { path-end / .iso }']", "x/ b.iso")]
    [InlineData("rules = ['allow if { path-end / .iso }', deny]", "x/ b.iso")]
    [InlineData("rules = ['deny if { path-end .sql } or !{ src 127.0.0.1 }']", "x/ b.iso")]
    [InlineData("rules = ['deny if { path-beg /d/x } !{ src 192.0.2.1 }']", "A.SQL b.iso")]
    [InlineData("rules = ['deny if { path-beg /d/x } !{ src 127.0.0.1 }']", "x/ A.SQL b.iso")]
    [InlineData("rules = ['set-var name %[path]', 'deny if { var(name) -m end .iso }']", "x/ A.SQL")]
    [InlineData("rules = ['set-header X-Name %[path]', 'deny if { hdr-end(X-Name) .iso }']", "x/ A.SQL")]
    [InlineData("rules = ['basic-auth @USERS if { path-beg /d/x/ }']", "A.SQL b.iso")]
    [InlineData("rules = ['basic-auth @USERS if { path-beg /d/x/ } !{ src 127.0.0.1 }']", "x/ A.SQL b.iso")]
    [InlineData("backend.rules = ['return 404 if { path-reg [.]iso$ }']", "x/ A.SQL")]
    [InlineData("paths.'/d/x'.rules = ['deny unless { src 192.0.2.1 }']", "A.SQL b.iso")]
    [InlineData("paths.'*.iso'.rules = [deny]", "x/ A.SQL")]
    [InlineData("rules = ['deny unless { src 127.0.0.1 }', 'basic-auth @USERS if { path-beg /d }']", "x/ A.SQL b.iso")]
    [InlineData("rules = ['deny unless { src 127.0.0.1 }'], paths.'/d/x'.rules = ['deny 405 unless { method GET }']", "x/ A.SQL b.iso")]
    [InlineData("rules = ['deny if { path-end .iso } { hdr-sub(User-Agent) bot }']", "x/ A.SQL b.iso")]
    [InlineData("rules = ['allow if { path-beg /d/ }', 'deny if { path-end .iso }']", "x/ A.SQL b.iso")]
    [InlineData("paths.'/d/x'.rules = ['track-src all 1s active', 'deny 503 if { src-conns(all) gt 4 }']", "x/ A.SQL b.iso")]
    public async Task Listing_has_the_entries_that_written_rules_let_its_client_get(string keys, string expected)
    {
        Create("d/A.SQL", "d/b.iso", "d/x/a");
        Start(Listed + keys.Replace('\'', '"'));

        var listed = await ListAsync("/d/", Alice);

        Assert.Equal($"../ {expected}", string.Join(' ', listed));
        foreach (var link in listed[1..])
            Assert.Equal(200, (await GetAsync($"a.test/d/{link}", Alice)).Status);
    }

    [Fact]
    public async Task Rule_of_the_frontend_omits_an_entry_only_for_its_host()
    {
        Create("a.sql", "b.iso");
        Configure(
            $"\"a.test\" {{ root = \"{Root}\", listing = on, aliases = [b.test] }}",
            "ha.frontends.sites-http.rules = [\"deny if { host a.test } { path-end .sql }\"]");

        Assert.Equal(["b.iso"], await ListAsync("/"));
        Assert.Equal(["a.sql", "b.iso"], LinksOf(await GetAsync("b.test/")));
    }

    [Fact]
    public async Task Rewrite_reaches_neither_a_protected_nor_an_unlisted_folder()
    {
        Create("private/a", "unlisted/a");
        Start(Listed + """
            rules = ["replace-path ^/docs/(.*) /\\1"]
            paths { "/private".password-file = "@USERS", "/unlisted".listing = off }
            """);

        Assert.Equal(["../", "a"], await ListAsync("/docs/private/", Alice));
        await ExpectAsync("/docs/private/ = 401", "/docs/unlisted/ = 404", "/unlisted/ = 404", "/unlisted/a = unlisted/a");
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Account_and_owners_need_the_right_to_read_the_folder()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to read as another account");
        Create("closed/a", "theirs/a", "user/a");
        File.SetUnixFileMode($"{Root}/closed", (UnixFileMode)0b111_001_001);
        Link("user/link", "../theirs");
        Shell($"cd {Root}; chown -h 54321 user user/link; chown nobody theirs; chmod 711 theirs");
        Start($"{Listed}backend.file-user = nobody");

        await ExpectAsync("/closed/ = 403", "/closed/a = closed/a", "/user/link/ = 403");
        Assert.Equal(["../", "a"], await ListAsync("/theirs/"));
        Assert.Contains("chmod o+r", ReasonOf("file-refused"));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task New_size_shows_although_the_time_of_the_folder_stays()
    {
        Create("a");
        Start(Listed);
        await ListAsync("/");

        Write(new string('x', 777), "a");

        await Poll.UntilAsync(async () => (await GetAsync("a.test/")).Body.Contains("<td>777</td>"), "the size shows");
    }

    [Theory]
    [InlineData("/.treeinfo = .treeinfo", "/a.php.jar = a.php.jar", "/.all/a = .all/a")]
    [InlineData("/.env = 404", "/.git/a.jar = 404", "/.a.jar = 404", "/.all/.env = 404", "/.all/a.php = 404", "/.all/%2e%2e/.env = 404")]
    public async Task Only_the_named_hidden_files_are_served_and_listed(params string[] cases)
    {
        Create(".treeinfo", "a.php.jar", ".all/a", ".env", ".git/a.jar", ".a.jar", ".all/.env", ".all/a.php");
        Start($"{Listed}unhide = [.treeinfo, .all, \"*.jar\"]");

        await ExpectAsync(cases);
        Assert.Equal([".all/", ".treeinfo", "a.php.jar"], await ListAsync("/"));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Unhidden_file_never_runs_and_a_script_is_never_sent()
    {
        Write(PrintScript, "a.php", ".b.php", ".all/c.php", ".all/index.php");
        Link("link.php", ".b.php");
        Link("source.txt", "a.php");
        await StartAsync("fallback = \"\", unhide = [\"*\", \".*\"]");

        await ExpectAsync("/a.php = ran /a.php|", $"/.b.php = {PrintScript}", "/.b.php/x = 404", "/link.php = 404", "/source.txt = 404");
        await ExpectAsync("/.all/c.php = 404", "/.all/c.php/x = 404", "/.all/ = 404");
    }

    [Theory]
    [InlineData("listing = on, to = @A", "needs the key \"root\" as the only target")]
    [InlineData("listing = on, php = @A", "needs the key \"root\" as the only target")]
    [InlineData("listing = on, fallback = index.html", "cannot be combined with fallback")]
    [InlineData("unhide = [\"a/.b\"]", "without a slash")]
    [InlineData("unhide = [\"..\"]", "without a slash")]
    public void Invalid_key_is_refused(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ root = /srv, {keys} }}")).Rule);

    private static string[] LinksOf(Reply page) => [.. Href().Matches(page.Body).Select(match => match.Groups[1].Value)];

    private static void Shell(string command)
    {
        using var shell = Process.Start("/bin/sh", ["-ec", command]);
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
    }

    [GeneratedRegex("<a href=\"([^\"]*)\"")]
    private static partial Regex Href();

    private async Task<string[]> ListAsync(string target, params string[] headers)
    {
        var page = await GetAsync($"a.test{target}", headers);
        Assert.Equal(200, page.Status);
        return LinksOf(page);
    }
}
