using HaActors.Actors.Mailboxes;
using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Mailboxes;

/// <summary>Which hash a node follows while the operator has not chosen one.</summary>
public sealed class HashUpgradeTests
{
    private static readonly MailboxRules WithDomain = MailboxRules.Shared("s1", "s2");
    private static readonly MailboxRules ByName = WithDomain with { IgnoresDomain = true };

    [Fact]
    public void New_cluster_ignores_the_domain()
    {
        var agent = Start(StoredMailboxes.None, ByName, WithDomain);

        Assert.True(agent is { Order.Rules.IgnoresDomain: true, InheritsDomain: false });
    }

    [Fact]
    public void Stored_placement_keeps_its_hash_until_the_operator_chooses()
    {
        var earlier = Start(StoredMailboxes.None, WithDomain).Stored;

        var agent = Start(earlier, ByName, WithDomain);
        Assert.Equal(earlier.Placement, agent.Order!.Placement);
        Assert.Contains("hash-domain", PlacementTexts.FindProblems(agent, "a")[PlacementTexts.ChoiceSubject]);
        agent.Configure(ByName, nowUnixMs: 2000);
        Step(agent);

        Assert.True(agent is { Order.Rules.IgnoresDomain: true, InheritsDomain: false });
    }

    [Fact]
    public void Peer_of_the_last_release_brings_the_domain_back()
    {
        var agent = Start(StoredMailboxes.None, ByName, WithDomain);
        var report = new MailboxReport(new RulesOffer(RulesCodec.Digest(WithDomain), Stamp: 0, "b"), null, []);

        Step(agent, new MailPeer("b", report));

        Assert.True(agent is { Order: { Rules.IgnoresDomain: false, IsSettled: false }, InheritsDomain: true });
    }

    private static PlacementAgent Start(StoredMailboxes stored, MailboxRules rules, MailboxRules? withDomain = null)
    {
        var agent = new PlacementAgent("a", stored);
        agent.Configure(rules, nowUnixMs: 1000, withDomain);
        Step(agent);
        return agent;
    }

    private static void Step(PlacementAgent agent, params MailPeer[] peers) =>
        agent.Step(new PlacementInput(TimeSpan.Zero, peers, [new("s1", true, false), new("s2", true, false)]));
}
