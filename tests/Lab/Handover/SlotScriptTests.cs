using System.Collections.Immutable;
using System.Net;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using static HaActors.Net.Steering.SlotRouting;

namespace HaActors.Lab.Tests.Handover;

/// <summary>Loads the slot scripts into the kernel and checks the resulting ruleset.</summary>
public sealed class SlotScriptTests
{
    private const string Table = "haactors_test";

    private static readonly ImmutableArray<IpPrefix> Addresses = [new(IPAddress.Parse(EngineUnderTest.Vip), 24)];
    private static readonly ImmutableArray<Neighbour> Others =
        [new(IPAddress.Parse("10.77.0.12"), null), new(IPAddress.Parse("10.77.0.13"), null)];

    [Fact]
    public void Incremental_slot_update_gives_the_same_ruleset_as_a_full_install()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        var before = Rules(slot => (slot % 3) - 1);
        var after = Rules(slot => slot % 2 == 0 ? Here : 1);
        var listings = new List<string>();
        NamespaceThread.Start("a", () =>
        {
            using var nft = new Nft();
            Run(Script(before).BuildFull(nft.Flags, Addresses));
            Run(Script(after).BuildUpdate(before));
            listings.Add(Run($"list table netdev {Table}"));
            Run(Script(after).BuildFull(nft.Flags, Addresses));
            listings.Add(Run($"list table netdev {Table}"));

            string Run(string script) => nft.TryRun(script, out var output) ? output : throw new InvalidOperationException(output);
        }).Join();
        Assert.Contains("0:1 : goto ha_to1", listings[0], StringComparison.Ordinal);
        Assert.Equal(listings[1], listings[0]);
    }

    private static SlotRouting Rules(Func<int, int> holder) => new([.. Enumerable.Range(0, SlotRouting.Count).Select(holder)], Others);

    private static SlotScript Script(SlotRouting rules) =>
        new(Table, new SlotLink("lo", 1, default), VipSpread.Connections, rules);
}
