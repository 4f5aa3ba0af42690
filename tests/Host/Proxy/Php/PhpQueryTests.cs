namespace HaActors.Host.Tests.Proxy.Php;

[Trait("Tier", "Full")]
public sealed class PhpQueryTests : PhpTest
{
    private const string Print = "<?php echo \"$_SERVER[SCRIPT_NAME] $_SERVER[QUERY_STRING] $_SERVER[REQUEST_URI]\";";

    [Fact]
    public async Task Fallback_and_rules_add_parameters_and_keep_the_request_uri_and_the_guards()
    {
        Write(Print, "index.php", "page.php", "fetch.php", "admin.php");
        Write("file", "a.css");
        await StartAsync("""
            fallback = "page.php?id=%[path,regsub(^/,)]"
            rules = ["replace-path ^/media/(.*) /fetch.php?m=\\1", "replace-path ^/manage/(.*) /admin.php?do=\\1"]
            paths { "/admin.php".allow = ["192.0.2.1"], "/private".allow = ["192.0.2.1"] }
            """);

        await ExpectAsync(
            "/a/b = /page.php id=a/b /a/b",
            "/a/b?do=edit = /page.php id=a/b&do=edit /a/b?do=edit",
            "/c++&x=%23%25%0A = /page.php id=c%2B%2B%26x=%23%25%0A /c++&x=%23%25%0A",
            "/private/../a = /page.php id=a /a",
            "/page.php?id=7 = /page.php id=7 /page.php?id=7",
            "/?q = /index.php q /?q",
            "/a.css = file",
            "/media/a.png?w=9 = /fetch.php m=a.png&w=9 /media/a.png?w=9",
            "/private/a = 403",
            "/manage/users = 403");
    }
}
