namespace HaActors.Host.Tests.Proxy.Guards;

/// <summary>Guards cover the resource under each of its names, and leave other resources and the path itself alone.</summary>
public sealed class PathReadingTests : SiteProxyTest
{
    private const string Rewrite = "\"replace-path ^/v1/(.*) /\\\\1\"";
    private const string Flag = "set-var txn.f 1", HasFlag = "{ var(txn.f) 1 }";
    private const string Password = "password-file = \"@USERS\"";

    [Theory]
    [InlineData("deny if { path /admin }", "/Admin /admin/ /admin;x //x/admin /index.php/admin /index.phpadmin", "/admins /x/admin")]
    [InlineData("deny if { path-beg /Admin }", "/admin/x", "/shop")]
    [InlineData("deny if { path /xmlrpc.php }", "/xmlrpc.php/x", "/xmlrpc.phps")]
    [InlineData("deny if { path-end .sql }", "/a.sql.gz", "/a.tar.gz")]
    [InlineData("deny if { path-reg ^/[A-Z] }", "/Shop", "/shop")]
    [InlineData("deny unless { path-beg /public/ }", "//public/a /public%2Fa /public\\a /%70ublic/a", "/public/ /public/A%2Fb;c")]
    [InlineData("deny unless { path-end .css .gz }", "/a.php/x.css /admin;x.css", "/A.css /a.tar.gz")]
    [InlineData("deny unless { path-beg /index.php/s/ /Dav/ }", "/index.php/admin /dav/a", "/index.php/s/a /Dav/a")]
    [InlineData("deny unless { path-beg /café/ }", "/cafe/", "/caf%C3%A9/a /caf%c3%a9/a")]
    [InlineData("deny if { path /team/index.html }", "/team/ /team /Team/ /team/index //x/team/", "/ /team/a /teams/")]
    [InlineData("deny if { path /index.php /team/index.php }", "/team/", "/ /shop/")]
    [InlineData("deny if { path /about }", "/about.html /About.html.gz /about.htm", "/about-us.html /about/a.html")]
    [InlineData("deny if { path-end /about.html }", "/about /a/about/", "/abouts /about/a")]
    [InlineData("deny if { path /about.html } !{ path /about }", "/about.html", "/about")]
    [InlineData("deny if { path-reg (/readme.html|[.]php$) }", "/readme", "/ /shop /shop/")]
    [InlineData("deny if { path-end .html /index.php }", "/a.html", "/ /shop /shop/")]
    [InlineData("deny if { path-reg ^/up/([0-9]+/)?([0-9]+|index)[.]html }", "/up/1.html", "/up/1 /up/1/")]
    [InlineData("deny if { path-beg /up/ } { path-end .html }", "/up/a.html", "/up /up/ /up/a")]
    [InlineData("deny unless { path / /about /a.html }", "/about.html /a", "/ /about /a.html")]
    [InlineData($"{Flag} if {{ path-beg /public/ }}\", \"deny unless {HasFlag}", "//public/a /public%2Fa /shop", "/public/a%2Fb")]
    [InlineData($"{Flag} unless {{ path-end .css }}\", \"deny if {HasFlag}", "/a.php/x.css /admin;x.css", "/a.css")]
    [InlineData($"{Flag} if {{ path /admin }}\", \"deny if {HasFlag}", "/admin /Admin /admin.html //x/admin", "/admins")]
    [InlineData($"{Flag} if {{ path /admin }}\", \"set-var txn.f 0\", \"deny if {HasFlag} || {{ path /x }}", "/x", "/Admin")]
    public async Task Written_rule_refuses_any_reading_and_exempts_only_all(string rule, string refused, string served)
    {
        Start($"rules = [\"{rule}\"]");

        await ExpectAsync(403, refused);
        foreach (var path in served.Split(' '))
            Assert.Equal($"A {path}", (await GetAsync($"a.test{path}")).Summary);
    }

    [Theory]
    [InlineData($"{Password}, paths.\"/api\".password-file = \"\"", "//api/a /api%2Fa /api\\a", "/api/a%2Fb /api//a")]
    [InlineData($"{Password}, paths.\"*/login.php\".password-file = \"\"", "/a.php/login.php", "/a/login.php")]
    [InlineData($"paths {{ \"/admin\".{Password}, \"/admin/open\".password-file = \"\" }}", "/index.php/admin", "/index.php/admin/open")]
    [InlineData($"paths.\"/admin\".{Password}, rules = [{Rewrite}]", "/v1/admin /v1/Admin /v1//x/admin", "/v1/shop")]
    [InlineData($"paths {{ \"/admin\".{Password}, \"/b\" {{ to = @B, strip-prefix = on }} }}", "/admin", "/b/admin")]
    [InlineData($"paths {{ \"/admin\" {{ to = @B, {Password} }}, \"/b\" {{ to = @B, strip-prefix = on }} }}", "/b/Admin", "/b/shop")]
    [InlineData($"{Password}, paths.\"/v1\" {{ password-file = \"\", rules = [{Rewrite}] }}", "/shop", "/v1/shop")]
    [InlineData($"{Password}, paths.\"/v1/health\".password-file = \"\", rules = [{Rewrite}]", "/health", "/v1/health")]
    [InlineData($"{Password}, paths.\"/a\".password-file = \"\", rules = [\"replace-path /old/(.*) /\\\\1\"]", "/a/old/admin", "/a/b")]
    [InlineData($"rules = [\"basic-auth @USERS unless {{ path-beg /v1/ }}\", {Rewrite}]", "/shop", "/v1/shop")]
    [InlineData($"paths.\"/team/index.html\".{Password}", "/team/ /team /TEAM/", "/ /team/a")]
    [InlineData($"paths {{ \"/a.html\".{Password}, \"/b\".{Password} }}, rules = [{Rewrite}]", "/a /b.html /v1/a /v1/b.html", "/ab")]
    [InlineData($"paths {{ \"*.html\".{Password}, \"/*/a.html\".{Password} }}", "/x/a", "/ /shop /x/b")]
    [InlineData($"paths.\"/b\" {{ to = @B, {Password} }}", "/b /b.html", "/b-c.html")]
    public async Task Password_covers_the_path_that_the_server_reads(string keys, string refused, string served)
    {
        Start(keys);

        await ExpectAsync(401, refused);
        await ExpectAsync(200, refused, Alice);
        await ExpectAsync(200, served);
    }

    [Theory]
    [InlineData("rate-limit = \"4/1h if { path-beg /login }\"")]
    [InlineData("rate-limit = \"4/1h\"")]
    [InlineData("paths.\"/login\".rate-limit = \"4/1h\"")]
    [InlineData("paths.\"~login\".rate-limit = \"4/1h if { path-sub login }\"")]
    public async Task Limit_counts_a_request_once_under_any_name(string keys)
    {
        Start($"rules = [{Rewrite}, \"deny if {{ path /x }}\"], {keys}");

        await ExpectAsync(200, "/login /Login /v1/login /v1/LOGIN");
        await ExpectAsync(429, "/v1/login");
    }

    [Theory]
    [InlineData("", "A /files/a%2F..%2Fb", "A /files/a/../b")]
    [InlineData("paths.\"/b\".to = @B, rules = [\"set-header X-A 1 if { path /a }\"]", "A /files/a%2F..%2Fb", "A /files/a/../b")]
    [InlineData("paths.\"/files\" { to = @B, strip-prefix = on }", "B /a%2F..%2Fb", "B /b")]
    [InlineData($"paths.\"/admin\".{Password}", "400", "A /files/b")]
    [InlineData("rules = [\"deny if { path /admin }\"]", "400", "A /files/b")]
    public async Task Ambiguous_path_is_forwarded_unchanged_or_refused(string keys, string ambiguous, string plain)
    {
        Start(keys);

        Assert.Equal(ambiguous, (await GetAsync("a.test/files/a%2F..%2Fb")).Summary);
        Assert.Equal(plain, (await GetAsync("a.test/files/a/../b")).Summary);
        Assert.EndsWith("/a%2Fb", (await GetAsync("a.test/files/a%2Fb")).Summary);
    }

    [Theory]
    [InlineData("deny if { path /team/index.html }", "/team/ /team", "/")]
    [InlineData("deny if { path /team/ }", "/team/index.html /team/index", "/")]
    [InlineData("deny if { path /about }", "/about.html /about.html.gz", "/")]
    [InlineData("deny unless { path / /a.css }", "/about", "/ /a.css")]
    [InlineData("deny unless { path-end .css } || { path-beg /app/ }", "/missing.css", "/a.css /app/route")]
    [InlineData($"{Flag} unless {{ path /team/ }}\", \"deny if {HasFlag}", "/about", "/team/")]
    [InlineData($"{Flag} if {{ path /team/ }}\", \"deny if {{ path-beg /team }} !{HasFlag}", "/team/index.html", "/team/")]
    public async Task Written_rule_covers_all_names_of_a_file(string rule, string refused, string served)
    {
        Array.ForEach(["index.html", "team/index.html", "about.html", "about.html.gz", "a.css"], name => Files.Write($"www/{name}", name));
        Configure($"\"a.test\" {{ root = \"{Files.Folder}/www\", clean-urls = on, fallback = index.html, rules = [\"{rule}\"] }}");

        await ExpectAsync(403, refused);
        await ExpectAsync(200, served);
    }

    // Without root, nothing shows whether the name is a folder or a route.
    [Theory]
    [InlineData("paths.\"/languages\".respond = 404", 404)]
    [InlineData("root = \"WWW\", paths.\"/languages\".respond = 404", 200)]
    [InlineData("rules = [\"deny 404 if { path-beg /languages } !{ path-beg /index.php/ }\"]", 200)]
    public async Task Closed_folder_of_a_server_leaves_its_route_open_if_the_site_shows_that(string keys, int status)
    {
        Files.Write("www/languages/a.txt", "");
        Start(keys.Replace("WWW", $"{Files.Folder}/www"));

        await ExpectAsync(404, "/languages/a.txt");
        await ExpectAsync(status, "/index.php/Languages");
    }

    [Fact]
    public async Task Flag_keeps_its_value_for_rules_that_guard_nothing()
    {
        Start($"rules = [\"{Flag} if {{ path-beg /api/ }}\", \"set-path /flag if {HasFlag}\"]");

        Assert.Equal("A /flag", (await GetAsync("a.test//api/a")).Summary);
        Assert.Equal("A /API/a", (await GetAsync("a.test/API/a")).Summary);
    }

    [Fact]
    public async Task Headers_that_name_cgi_variables_are_dropped()
    {
        Start("");

        await GetAsync("a.test/", "SCRIPT_NAME: /x", "remote_user: ann", "Proxy: a", "api_key: 1", "Remote-User: bob");

        var names = Assert.Single(A.Requests).Headers.Keys.Select(name => name.ToLowerInvariant());
        string[] sent = ["script_name", "remote_user", "proxy", "api_key", "remote-user"];
        Assert.Equal(["api_key", "remote-user"], sent.Intersect(names));
    }

    [Theory]
    [InlineData("headers.Cache-Control = private", "fwd=bypass; detail=private")]
    [InlineData("paths.\"*.pdf\".headers.Cache-Control = no-store", "fwd=bypass; detail=no-store")]
    [InlineData("headers.Cache-Control = private, paths.\"*.pdf\".headers.Cache-Control = \"max-age=5\"", "fwd=miss; stored")]
    public async Task Cache_follows_the_headers_of_the_site(string keys, string status)
    {
        Start($"cache {{}}, {keys}");

        Assert.Equal($"HaActors; {status}", (await GetAsync("a.test/a.pdf?h=Cache-Control:max-age=600"))["Cache-Status"]);
    }

    [Theory]
    [InlineData("", "", "private")]
    [InlineData("headers.Cache-Control = \"public, max-age=60\"", "public, max-age=60", "private, max-age=60")]
    public async Task File_behind_a_login_is_private(string keys, string open, string guarded)
    {
        Array.ForEach(["a.txt", "staff/a.txt"], name => Files.Write($"www/{name}", name));
        Configure($"\"a.test\" {{ root = \"{Files.Folder}/www\", paths.\"/staff\".{Password}, {keys} }}");

        Assert.Equal(open, (await GetAsync("a.test/a.txt"))["Cache-Control"]);
        Assert.Equal(guarded, (await GetAsync("a.test/staff/a.txt", Alice))["Cache-Control"]);
    }

    private void Start(string keys) => Configure($"\"a.test\" {{ to = @A\n{keys} }}");

    private async Task ExpectAsync(int status, string paths, string login = "")
    {
        foreach (var path in paths.Split(' '))
            Assert.Equal((path, status), (path, await StatusAsync($"a.test{path}", login)));
    }
}
