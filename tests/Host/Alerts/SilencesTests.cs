using HaActors.Actors.Findings;
using HaActors.Host.Alerts;

namespace HaActors.Host.Tests.Alerts;

public sealed class SilencesTests
{
    [Theory]
    [InlineData("cart", false)]
    [InlineData("cart search", true)]
    [InlineData("cart api", true)]
    [InlineData("cart www", false)]
    public void Outage_is_covered_if_each_backend_or_its_frontend_is_silenced(string names, bool isCovered)
    {
        var outage = new Finding(StatusLevel.Bad, "server a:80", FindingKinds.ServerDown, "a:80 down")
        {
            Effects = [new("cart", Impact.Unavailable, ["www"]), new("search", Impact.Unavailable, ["api"])],
        };

        var silences = new Silences(names.Split(' ').Select(name => Silences.CreateEntry(name, "h1", since: 0, until: 2)), now: 1);

        Assert.Equal(isCovered, silences.Covers(outage));
    }
}
