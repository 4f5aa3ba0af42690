using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;

namespace HaActors.Host.Tests.Rollout;

/// <summary>A value decides whether a rollout is repeated.</summary>
public sealed class RetryTests
{
    [Fact]
    public void Rejoining_node_is_worth_another_attempt()
    {
        Assert.Equal(Retry.Later, RolloutAgent.RetryAfter(new RejoiningException("")));
        Assert.Equal(Retry.Later, new CommandResult(false, "") { IsTransient = true }.Retry);
    }
}
