namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Writes .htaccess files that Apache accepts, and whose result depends only on the path and on the client's address.</summary>
internal sealed class RandomHtaccess(Random random)
{
    public static readonly string[] Clients = ["127.0.0.1", "127.0.1.7", "127.2.0.9"];

    public static readonly string[] Files =
    [
        "a.txt", "a.css", "B.INI", "run.php", "index.html", "sub/a.txt", "sub/run.php", "sub/index.html", "sub/in/a.css",
        "sub/in/index.html",
    ];

    public static readonly string[] Paths = [.. Files, "", "sub/", "sub/in/", "run.php/sub/a.css", "none.css", "sub/none/a.txt"];

    private const string Login = "AuthType Basic\nAuthName a\nAuthUserFile /dev/null\n";

    public string Next() => "SetEnvIf Request_URI ^$ open\n" + Repeat(3, () => random.Next(13) switch
    {
        0 or 1 => Access(),
        2 or 3 => Section(Pick("Files *.css", "Files a.*", "Files run.php", "Files ~ \"^[a-b]\"", "Files *"), Access()),
        4 => Section($"FilesMatch \"{Pick(@"\.(?i:ini|txt)$", "^(?!a)", "^$", @"\.php$")}\"", Access()),
        5 => Section($"If \"{Expression()}\"", Access()) + Pick("", Section("Else", Access())),
        6 => Section(Pick("IfModule mod_rewrite.c", "IfModule !mod_authz_core.c", "IfVersion < 2.4", "IfModule mod_none.c"), Access()),
        7 => Pick("RedirectMatch 404 /sub/", "RedirectMatch 403 \\.txt$", "RedirectMatch gone (?i)ini"),
        9 => Pick("php_flag engine off", "php_flag engine on"),
        8 => $"SetEnvIf {Pick("Request_URI \\.css$", "Request_URI /sub", "Remote_Addr ^127\\.0\\.")} {Pick("open", "open", "!open")}",
        _ => Rewrites(),
    });

    private static string Section(string start, string content) => $"<{start}>\n{content}\n</{start.Split(' ')[0]}>\n";

    private string Access() => random.Next(8) switch
    {
        0 or 1 or 2 => Requirements(depth: 0),
        3 or 4 or 5 => Hosts(),
        6 => $"{Login}Require valid-user\n{Pick("", Hosts(), $"Require ip {Network()}")}",
        _ => Section("Limit GET POST", Pick("Require all denied", $"Require ip {Network()}", Hosts())),
    };

    private string Hosts() => Pick("", "Order allow,deny\n", "Order Deny,Allow\n") + Pick("", "", "", "Satisfy any\n")
        + Repeat(3, () => $"{Pick("Allow", "deny")} from {Pick("all", "all", Network(), Networks(), "env=open", "env=!open")}");

    private string Requirements(int depth) => Repeat(2, () => random.Next(depth < 2 ? 6 : 4) switch
    {
        4 => Section("RequireAll", Requirements(depth + 1) + Negation()),
        5 => Section("RequireAny", Requirements(depth + 1)),
        _ => Requirement(),
    });

    private string Negation() => Pick("", $"Require not ip {Network()}", Section("RequireNone", Requirement()));

    private string Requirement() =>
        $"Require {Pick("all denied", "all \\\n granted", $"ip {Network()}", $"ip {Networks()}", "env open", $"expr {Expression()}")}";

    private string Networks() => $"{Network()} {Network()}";

    private string Network() => Pick("127.0.0.1", "127.0.1", "127.2.0.0/16", "127.0.0.0/255.255.0.0", "192.0.2.1", "2001:db8::/32");

    private string Expression() => Pick(Test(), $"!({Test()})", $"{Test()} && {Test()}", $"{Test()} || {Test()}");

    private string Test() => Pick(
        "-R '127.0.0.0/16'", "%{REMOTE_ADDR} == '127.0.1.7'", "%{REQUEST_URI} =~ m#/sub/#", @"%{REQUEST_URI} !~ /\.CSS$/i",
        "%{REQUEST_URI} -strmatch '*.txt'");

    private string Rewrites() => Pick("RewriteEngine On\n", "RewriteEngine On\n", "RewriteEngine On\n", "", "RewriteEngine off\n")
        + Pick("", "", "", "RewriteOptions Inherit\n", "RewriteOptions InheritBefore\n", "RewriteOptions InheritDown\n")
        + Repeat(4, () => Pick("", "", RewriteCondition(""), RewriteCondition(Pick("", " [OR]")) + RewriteCondition(""))
            + $"RewriteRule {Pattern()} - [{Pick("F", "F,L", "F,NC", "R=404,L", "G", "L", "L", "END", "S=1", "C")}]");

    private string Pattern() =>
        Pick(".*", "^", "^sub/", @"\.(css|txt)$", @"^a\.", @"!\.css$", @"\.ini$", @"^(?!sub)(.+)\.php", "^in/", "^$");

    private string RewriteCondition(string flags) => "RewriteCond " + Pick(
        @"%{REMOTE_ADDR} !^127\.0\.0\.1$", @"%{REMOTE_ADDR} ^127\.[02]\.0", "%{REMOTE_ADDR} !=127.0.1.7", @"%{REQUEST_URI} !\.css$",
        "%{REQUEST_URI} /sub/", "%{REQUEST_FILENAME} -f", "%{REQUEST_FILENAME} !-d", @"%{REQUEST_FILENAME} \.php$", "$1 ^(css|run)")
        + $"{flags}\n";

    private string Repeat(int max, Func<string> create) =>
        string.Concat(Enumerable.Range(0, random.Next(max) + 1).Select(_ => $"{create()}\n"));

    private string Pick(params string[] choices) => choices[random.Next(choices.Length)];
}
