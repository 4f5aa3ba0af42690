using HaActors.Net.Model;
using HaActors.Proxy.Backends;

namespace HaActors.Host.Tests.Proxy.Guards;

/// <summary>A reload releases the rules of paths. If it ever did so too early, their requests must fail closed.</summary>
public sealed class UnloadedGuardTests : SiteProxyTest
{
    private const string Site = """a { to = @A, paths { "/admin".allow = 192.0.2.1, "/admin/api".to = @B } }""";

    [Theory]
    [InlineData("a/admin/api/users")]
    [InlineData("a/ADMIN/users")]
    public async Task Request_is_refused_if_a_guard_that_applies_is_not_loaded(string url)
    {
        Configure(Site);
        Assert.Equal(403, await StatusAsync(url));
        var guarded = Read(Site).Sites[0].Paths.First(path => path.Guards != GuardKinds.None).Backend;

        Plane.RunOnEveryLoop((loop, _) => loop.Backends.Get(guarded).Release());

        Assert.Equal(503, await StatusAsync(url));
        Assert.Equal(200, await StatusAsync("a/"));
    }
}
