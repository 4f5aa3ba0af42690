using HaActors.Host.Tests.Proxy.Php;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy.Guards;

/// <summary>A guard for <c>/users</c> also covers <c>/users.json</c> where an application gets the request.</summary>
public sealed class ExtensionGuardTests : PhpTest
{
    private const string Password = "password-file = \"@USERS\"";

    public static TheoryData<string> Guards =>
    [
        $"paths.\"/users\".{Password}", $"paths.\"~^/us[a-z]+$\".{Password}", "rules = [\"basic-auth @USERS if { path /users }\"]",
        "paths.\"/users\".rules = [\"basic-auth @USERS\"]",
        "rules = [\"set-var txn.closed 1 if { path /users }\", \"basic-auth @USERS if { var(txn.closed) 1 }\"]",
    ];

    [Theory]
    [MemberData(nameof(Guards))]
    public async Task Guard_in_front_of_servers_covers_each_extension_but_no_other_name(string guard)
    {
        Configure($"\"a.test\" {{ to = @A, {guard} }}");

        await ExpectAsync("/users-guide = A /users-guide", "/users-guide.json = A /users-guide.json", "/users.d/a = A /users.d/a");
        await ExpectLoginAsync(
            "/users.json", "/users.json/", "/USERS.csv", "/users%2Ejson", "//users.a%2Fb", "/users.json.gz", "/users.css", "/users.php/x");
    }

    [Theory]
    [MemberData(nameof(Guards))]
    public async Task Existing_file_beside_servers_stays_open(string guard)
    {
        Write("style", "users.css");
        Configure($"\"a.test\" {{ root = \"{Root}\", to = @A, {guard} }}");

        await ExpectAsync("/users.css = style", "/other.json = A /other.json");
        await ExpectLoginAsync("/users.json");
        Assert.Equal(401, (await SendAsync("POST /users.css HTTP/1.0\r\nHost: a.test\r\nContent-Length: 0\r\n\r\n")).Status);
    }

    [Theory]
    [Trait("Tier", "Full")]
    [MemberData(nameof(Guards))]
    public async Task Existing_file_or_script_of_PHP_stays_open(string guard)
    {
        Write("style", "users.css");
        Write(PrintScript, "index.php", "users.php");
        await StartAsync(guard);

        await ExpectAsync("/users.css = style", "/users.php = ran /users.php|", "/users.php/x = ran /users.php|/x");
        await ExpectAsync("/other.json = ran /index.php|");
        await ExpectLoginAsync("/users.json", "/index.php/users.json");
    }

    [Theory]
    [InlineData("to = @A")]
    [InlineData("to = @A, root = @ROOT")]
    public async Task Login_service_is_asked_for_a_rewritten_name(string target)
    {
        await using var login = new TestServer(context =>
        {
            context.Response.StatusCode = context.Request.Headers.Authorization.Count == 0 ? 401 : 200;
            return context.Response.WriteAsync("");
        });
        Write("style", "users.css");
        Configure($$"""
            "a.test" {
              {{target.Replace("@ROOT", $"\"{Root}\"")}}, rules = ["replace-path ^/v1/(.*) /\\1"]
              paths."/users".forward-auth = "http://{{login.Endpoint}}/"
            }
            """);

        await ExpectLoginAsync("/users.json", "/v1/users.json");
    }

    [Theory]
    [InlineData($"to = @A, paths {{ \"/users\".{Password}, \"/users.css\".password-file = \"\" }}", "/users.css = 200", "/users.js = 401")]
    [InlineData($"to = @A, paths {{ \"/users\".{Password}, \"/users.html\".password-file = \"\" }}", "/users.html = 200", "/users = 401")]
    [InlineData($"to = @A, paths {{ \"/b\".{Password}, \"/a/b.css\".{Password}, \"/b.css\".password-file = \"\" }}", "/B.css = 401")]
    [InlineData("to = @A, rules = [\"deny if { path /users } !{ path /users.css }\"]", "/users.css = 200", "/users.js = 403")]
    [InlineData("to = @A, paths.\"/users\".respond = 410", "/users.json = 200", "/users = 410")]
    [InlineData("to = @A, rules = [\"deny if { path-reg ^/[^.]*$ }\"]", "/app.css = 200", "/app = 403")]
    [InlineData("to = @A, rules = [\"deny if { path-end .env }\"]", "/app.env.js = 200", "/app.env = 403")]
    [InlineData("to = @A, rules = [\"deny if { path / }\"]", "/.well-known = 200")]
    [InlineData($"to = @A, paths.\"~^/users/[0-9]+$\".{Password}", "/users/7.json = 401", "/users/new.json = 200")]
    [InlineData($"root = @ROOT, paths.\"/users\".{Password}", "/users.css = 200", "/users.json = 404")]
    public async Task Name_is_covered_only_by_a_guard_that_singles_it_out(string keys, params string[] results)
    {
        Write("style", "users.css");
        Configure($"\"a.test\" {{ {keys.Replace("@ROOT", $"\"{Root}\"")} }}");

        foreach (var result in results.Select(result => result.Split(" = ")))
            Assert.Equal((result[0], result[1]), (result[0], $"{await StatusAsync($"a.test{result[0]}")}"));
    }

    [Theory]
    [InlineData("paths.\"/login\".rate-limit = \"2/1h\"")]
    [InlineData("rate-limit = \"2/1h if { path /login }\"")]
    public async Task Limit_counts_each_extension_but_no_asset(string limit)
    {
        Configure($"\"a.test\" {{ to = @A, {limit} }}");

        await ExpectAsync("/login.css = A /login.css", "/login.js = A /login.js", "/login.png = A /login.png");
        await ExpectAsync("/login.WOFF2 = A /login.WOFF2", "/login.json = A /login.json");
        Assert.Equal(200, (await SendAsync("POST /login.js HTTP/1.0\r\nHost: a.test\r\nContent-Length: 0\r\n\r\n")).Status);
        await ExpectAsync("/login = 429", "/login.json = 429", "/login.css = A /login.css");
    }

    private async Task ExpectLoginAsync(params string[] paths)
    {
        foreach (var path in paths)
            Assert.Equal((path, 401, 200), (path, await StatusAsync($"a.test{path}"), await StatusAsync($"a.test{path}", Alice)));
    }
}
