using HaActors.Host.Tests.Proxy.Folders;
using HaActors.Proxy.Listings;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Downloads;

[Trait("Tier", "Full")]
public sealed class HungListingTests : DownloadTest
{
    [Fact]
    public async Task Hung_folder_delays_only_its_own_listing_and_its_failure_names_it()
    {
        Needs.Fuse();
        Create("debian/a.deb");
        var archive = Directory.CreateDirectory($"{Root}/archive").FullName;
        Start("root = \"@DIR/www\", listing = on");
        using var mount = new SlowMount(archive, fileLength: 1);
        var hung = GetAsync("a.test/archive/");
        await Poll.UntilAsync(() => mount.Counts.Operations > 0);

        Assert.Contains("a.deb", (await GetAsync("a.test/debian/")).Summary);
        Assert.False(hung.IsCompleted);

        Plane.RunOnEveryLoop((loop, _) => loop.Clock = () => Environment.TickCount64 + (long)ListingWait.Timeout.TotalMilliseconds);
        Assert.Equal(503, (await hung).Status);
        Assert.Contains($"The folder {archive} hangs", ReasonOf("listing-failed"));
    }
}
