using HaActors.Host.Admin.Commands;
using HaActors.Host.Admin.Rollout;
using HaActors.Host.Revisions;

namespace HaActors.Host.Tests.Admin.Rollout;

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
