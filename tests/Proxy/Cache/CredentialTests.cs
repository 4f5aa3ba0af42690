using HaActors.Proxy.Actions;
using static HaActors.Proxy.Tests.Cache.CacheFixture;

namespace HaActors.Proxy.Tests.Cache;

public sealed class CredentialTests
{
    private static readonly string[] Logins = ["Cookie: session=", "Authorization: Bearer ", "X-Api-Key: ", "apikey: ", "Private-Token: "];

    [Theory]
    [InlineData("max-age=600", false)]
    [InlineData("max-age=600, must-revalidate", false)]
    [InlineData("public, max-age=0", false)]
    [InlineData("public", false)]
    [InlineData("public, max-age=600", true)]
    [InlineData("s-maxage=600", true)]
    public void Response_to_credentials_is_stored_only_if_it_is_for_everyone(string directives, bool isShared)
    {
        using var site = new CacheFixture(new() { DefaultMaxAge = TimeSpan.FromMinutes(10) });
        foreach (var (i, login) in Logins.Index())
        {
            site.Forward(Request($"/{i}", $"{login}ann"), Response($"ETag: \"1\"|Cache-Control: {directives}"));

            Assert.StartsWith(isShared ? "hit" : "miss", site.Trace(Request($"/{i}")));
        }
    }

    [Theory]
    [InlineData(false, "Remote-User", "X-Forwarded-User", "X-User-Id", "X-UserId", "X_Username", "X-Forwarded-Email", "Remote-Groups")]
    [InlineData(false, "X-Tenant-Id", "X-Tenant", "X-Scope-OrgID", "X-Customer", "X-Account-Id", "X-Ms-Client-Principal-Name")]
    [InlineData(true, "User-Agent", "Sec-Fetch-User", "X-Original-User-Agent", "X-Request-Id", "X-Amz-Cf-Id", "Sec-CH-UA", "X-Id", "Name")]
    public void Header_is_a_credential_if_it_names_a_user_or_tenant(bool isShared, params string[] names)
    {
        using var site = new CacheFixture();
        foreach (var name in names)
        {
            site.Forward(Request($"/{name}", $"{name}: ann"), Response("Cache-Control: max-age=600"));

            Assert.StartsWith(isShared ? "hit" : "miss", site.Trace(Request($"/{name}", $"{name}: bob")));
        }
    }

    [Fact]
    public void Response_that_varies_by_all_credentials_is_stored_for_them_alone()
    {
        using var site = new CacheFixture();
        foreach (var (i, login) in Logins.Index())
        {
            var response = Response($"{Fresh}|Vary: {login.Split(':')[0]}");
            site.Forward(Request($"/{i}", $"{login}ann"), response);
            site.Forward(Request($"/two{i}", $"{login}ann|X-Auth-Token: 1"), response);

            Assert.StartsWith("hit", site.Trace(Request($"/{i}", $"{login}ann")));
            Assert.StartsWith("miss", site.Trace(Request($"/{i}", $"{login}bob")));
            Assert.StartsWith("miss", site.Trace(Request($"/{i}")));
            Assert.StartsWith("miss", site.Trace(Request($"/two{i}", $"{login}ann|X-Auth-Token: 1")));
        }
    }

    [Theory]
    [InlineData("X-Site-Key: 1", true)]
    [InlineData("X-Keyboard: de|X-Author: ann", true)]
    [InlineData("X-Other-Key: 1", false)]
    public void Listed_and_ordinary_headers_are_not_credentials(string headers, bool isShared)
    {
        using var site = new CacheFixture(new() { IgnoredHeaders = ["x-site-*"] });
        site.Forward(Request("/", headers), Response(Fresh));

        Assert.StartsWith(isShared ? "hit" : "miss", site.Trace(Request()));
    }

    [Fact]
    public void Key_that_a_rule_removes_still_counts()
    {
        using var site = new CacheFixture(http: new() { Rules = [new(null, new DeleteHeaderAction("X-Api-Key"))] });
        site.Forward(Request("/", "X-Api-Key: ann"), Response($"{Fresh}|Vary: X-Api-Key"));

        Assert.StartsWith("miss", site.Trace(Request()));
    }

    [Theory]
    [InlineData("Cookie: session=ann")]
    [InlineData("X-Api-Key: ann")]
    public void Client_with_credentials_receives_what_was_fetched_without_them(string headers)
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Fresh));
        site.Forward(Request("/old"), Response(Expired));

        Assert.Equal("hit", site.Get("/", headers).CacheStatus);
        site.Use(site.Pool with { Servers = [] });
        Assert.Equal("one", site.Get("/old", headers).Body);
    }

    [Theory]
    [InlineData("", "ETag: \"1\"|Cache-Control: public, max-age=0", 503)]
    [InlineData("", "ETag: \"1\"|Cache-Control: max-age=0, stale-if-error=600", 200)]
    [InlineData("Cookie: a=1", Expired + "|Vary: Cookie", 503)]
    [InlineData("Cookie: a=1", Expired + ", stale-if-error=600|Vary: Cookie", 200)]
    [InlineData("Cookie: a=1", Expired + ", public", 200)]
    public void Outage_reveals_no_response_that_the_server_has_to_approve(string request, string response, int status)
    {
        using var site = new CacheFixture();
        site.Forward(Request("/", request), Response(response));
        site.Use(site.Pool with { Servers = [] });

        Assert.Equal(status, site.Get("/", request).Status);
    }
}
