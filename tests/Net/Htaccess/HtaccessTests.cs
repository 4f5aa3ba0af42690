using System.Text;
using HaActors.Net.Htaccess;

namespace HaActors.Net.Tests.Htaccess;

/// <summary>Covers what Apache cannot be the control for. ApacheHtaccessTests in the lab compares the rest with it.</summary>
public sealed class HtaccessTests
{
    private const string Engine = "RewriteEngine on\n", Login = "AuthType Basic\nRequire valid-user\n";

    [Theory]
    [InlineData("Require all denied # private", true)]
    [InlineData("Require all \\\r\n  denied", true)]
    [InlineData("<Files \"a.*\"> # private\nDeny from all", true)]
    [InlineData("Deny from all\nAllow from none", true)]
    [InlineData("Require nonsense", false)]
    [InlineData("Order nonsense", false)]
    [InlineData("<FilesMatch \"(\">\nRequire all denied\n</FilesMatch>", false)]
    [InlineData("<IfModule !mod_authz_core.c>\nDeny from all\n</IfModule>", false)]
    [InlineData("RewriteRule .* - [F]", false)]
    [InlineData("Deny from all\nAllow from example.com", false)]
    [InlineData("Require all denied\n<If \"%{HTTP_HOST} == 'a'\">\nRequire all granted\n</If>", false)]
    [InlineData($"{Engine}RewriteCond %{{HTTP_COOKIE}} a\nRewriteRule \\.txt$ - [L]\nRewriteRule .* - [F]", false)]
    [InlineData($"{Engine}RewriteCond %{{HTTP_COOKIE}} a\nRewriteRule \\.css$ - [L]\nRewriteRule .* - [F]", true)]
    [InlineData($"{Engine}RewriteCond %{{HTTPS}} off\nRewriteRule ^ https://a/ [R,L]\nRewriteRule .* - [F]", true)]
    [InlineData($"{Engine}RewriteRule (.*) download.php?name=$1 [L]\nRewriteRule \\.txt$ - [F]", true)]
    [InlineData($"{Engine}RewriteCond %{{HTTP_COOKIE}} a [OR]\nRewriteCond %{{REQUEST_URI}} txt\nRewriteRule .* - [F]", true)]
    [InlineData($"{Login}Require host example.com", true)]
    [InlineData($"{Login}Deny from all\nAllow from env=known\nSatisfy any", true)]
    [InlineData($"{Login}<If \"%{{HTTP_HOST}} == 'a'\">\nRequire all granted\n</If>", true)]
    [InlineData($"<If \"%{{HTTP_HOST}} == 'a'\">\n{Login}</If>", false)]
    public void File_is_closed_only_by_a_certain_refusal_or_a_login(string text, bool isClosed) =>
        Assert.Equal(isClosed, IsClosed(Encoding.UTF8.GetBytes(text)));

    [Theory]
    [InlineData("F", true)]
    [InlineData("F,NS", false)]
    [InlineData("R=404", false)]
    public void Index_is_opened_in_a_subrequest(string flags, bool isClosed)
    {
        HtaccessLevel[] levels = [new(HtaccessParser.Parse(Encoding.UTF8.GetBytes($"{Engine}RewriteRule html - [{flags}]")), 0)];
        var file = new HtaccessTarget("/www/", levels, "index.html", NameEnd: 10, TargetKind.File, "/index.html");
        var index = file with { Previous = new HtaccessTarget("/www/", levels, "", NameEnd: 0, TargetKind.Folder, "/") };

        Assert.NotNull(HtaccessEvaluator.Evaluate(file, isScript: false, isUnhidden: _ => false));
        Assert.Equal(isClosed, HtaccessEvaluator.Evaluate(index, isScript: false, isUnhidden: _ => false) is not null);
    }

    [Fact]
    public void Long_file_and_utf16_are_read()
    {
        Assert.True(IsClosed(Encoding.UTF8.GetBytes($"{string.Concat(Enumerable.Repeat("# comment\n", 30_000))}Deny from all")));
        Assert.True(IsClosed([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("Require all denied\r\n")]));
    }

    [Theory]
    [InlineData("php_flag engine off", true)]
    [InlineData("php_value engine 0", true)]
    [InlineData("RemoveHandler .php .phtml", true)]
    [InlineData("AddType text/plain .php", true)]
    [InlineData("<FilesMatch \\.php$>\nSetHandler None\n</FilesMatch>", true)]
    [InlineData("Options -ExecCGI\nAddHandler cgi-script .php .pl", true)]
    [InlineData("RemoveHandler .html", false)]
    [InlineData("RemoveHandler .php\nAddHandler application/x-httpd-ea-php81 .php", false)]
    [InlineData("<FilesMatch \\.php$>\nSetHandler \"proxy:unix:/run/a.sock|fcgi://localhost\"\n</FilesMatch>", false)]
    [InlineData("php_flag engine off\n<Files a.php>\nphp_flag engine on\n</Files>", false)]
    public void Php_is_turned_off(string text, bool isOff) =>
        Assert.Equal(isOff ? "/www/.htaccess" : null, Evaluate(Encoding.UTF8.GetBytes(text), "a.php")?.PhpOffIn);

    [Theory]
    [InlineData("<RequireAll>\n", "Require ip 192.0.2.1\n")]
    [InlineData("<Files *>\n", "Deny from 192.0.2.1\n")]
    [InlineData("<If \"-R '192.0.2.1'\">\nRequire ip 10.1\n</If>\n", "")]
    [InlineData("<Limit GET>\nOrder allow,deny\n</Limit>\n", "")]
    [InlineData("SetEnvIf Remote_Addr ^1 a\nSetEnvIf Remote_Addr ^10 !a\n", "Deny from env=a")]
    public void Deep_nesting_does_not_overflow_the_stack(string repeated, string end) =>
        Assert.Null(Record.Exception(() => IsClosed(Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(repeated, 5000)) + end))));

    [Fact]
    public void Damaged_files_never_throw()
    {
        var sample = Encoding.UTF8.GetBytes($$"""
            {{Engine}}RewriteCond %{REMOTE_ADDR} !^10\. [OR]
            RewriteCond expr "-R '10.1/8' || %{REQUEST_URI} =~ m#^/a#i"
            RewriteRule !^(a|b)[[:digit:]]++ $1 [S=1,C,R=404]
            <IfVersion >= 2.4>
            Require not expr %{REQUEST_URI} in {'/a', '/b'}
            Allow from 10.0.0.0/255.0.0.0 ::1/64 env=!a
            </IfVersion>
            SetEnvIf Request_URI "a" b=1 !c
            Redirect 404 /a
            <Files ~ "[!a]*">
            AddHandler cgi-script .php
            """);
        var random = new Random(1);
        for (var i = 0; i < 500; i++)
        {
            var cut = random.Next(sample.Length);
            byte[] damaged = [.. sample[..cut], .. random.GetItems(sample, random.Next(3)), .. sample[random.Next(cut, sample.Length)..]];
            Assert.Null(Record.Exception(() => IsClosed(damaged)));
        }
    }

    private static bool IsClosed(byte[] content) =>
        Evaluate(content, "a.txt") is { Refusals: [{ Clients: var clients }] } && clients == ClientTest.True;

    private static Verdict? Evaluate(byte[] content, string name)
    {
        var target = new HtaccessTarget("/www/", [new(HtaccessParser.Parse(content), 0)], name, name.Length, TargetKind.File, $"/{name}");
        return HtaccessEvaluator.Evaluate(target, isScript: name.EndsWith(".php", StringComparison.Ordinal), isUnhidden: _ => false);
    }
}
