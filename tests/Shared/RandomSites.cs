namespace HaActors.Tests.Shared;

/// <summary>Generates sites whose routes and guards differ in each revision, and requests that reveal the difference.</summary>
internal static class RandomSites
{
    /// <summary>A password file that admits <see cref="Login"/>.</summary>
    public const string Users = "alice:$2y$05$nkOe5Qnu60gPFsMP7C/9HO7cOd8LMLkg2lG5bsZJ2miFAZLuYksBm\n";

    public const string Login = "Authorization: Basic YWxpY2U6c8OpOnNhbWU=";

    public static readonly (string Url, string Login)[] Probes =
        [.. from host in new[] { "a.test", "b.test" }
            from path in new[] { "/", "/admin/x", "/Admin/x", "/api/x" }
            from login in new[] { "", Login }
            select (host + path, login)];

    private static readonly string[] Targets = ["to = @A", "to = @B", "redirect = \"https://c.test\""];

    private static readonly string[] SiteGuards =
        ["", "password-file = \"@USERS\"", "allow = \"192.0.2.1\"", "backend.rules = [\"deny 410\"]"];

    private static readonly string[] Guards = [.. SiteGuards, "password-file = \"\""];

    /// <summary>Returns HOCON in which @A and @B stand for servers, and @USERS for a password file.</summary>
    /// <param name="revision">Becomes the value of the response headers X-Site and X-Frontend.</param>
    public static string Create(Random random, int revision)
    {
        var frontendRule = Pick(["", "\"basic-auth @USERS if { path-beg /admin }\"", "\"deny 405 if { path-beg /api }\""]);
        return $$"""
            ha.sites."a.test" {{Site()}}
            ha.sites."{{Pick(["b.test", "*.test", "c.test"])}}" {{Site()}}
            ha.frontends.sites-http { rules = [{{frontendRule}}], response-rules = ["set-header X-Frontend {{revision}}"] }
            """;

        string Site()
        {
            var guard = Pick(SiteGuards);
            // Only a password can be lifted.
            var guards = guard.StartsWith("password-file", StringComparison.Ordinal) ? Guards : SiteGuards;
            var paths = $"{Path("/admin", guards)}\n{Path("/api", guards)}";
            return $"{{\n{Pick(Targets)}\n{guard}\nheaders.X-Site = {revision}\npaths {{\n{paths}\n}}\n}}";
        }

        string Path(string prefix, string[] guards) =>
            Pick(["", $"\"{prefix}\" {{ {Pick(guards)} }}", $"\"{prefix}\" {{ {Pick(Targets)}, strip-prefix = on\n{Pick(guards)} }}"]);

        string Pick(string[] choices) => choices[random.Next(choices.Length)];
    }
}
