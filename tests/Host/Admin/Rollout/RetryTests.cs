using System.Text;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Admin.Rollout;
using HaActors.Host.Revisions;

namespace HaActors.Host.Tests.Admin.Rollout;

/// <summary>A value decides whether a rollout is repeated. Only the responses of release 0.5 are judged by their wording.</summary>
public sealed class RetryTests
{
    [Theory]
    [InlineData("""{"error":"reworded","retry":1}""", Retry.Later)]
    [InlineData("""{"error":"ha.sites.a.respond: \"try again\" is not a status","retry":0}""", Retry.Never)]
    [InlineData("""{"error":"a rollout from h1 is in progress; try again when it has ended"}""", Retry.Later)]
    [InlineData("""{"error":"this node is rejoining its cluster. Try again shortly"}""", Retry.Later)]
    [InlineData("""{"error":"h1 is publishing changed files; try again"}""", Retry.AfterPublication)]
    [InlineData("""{"error":"ha.vips: unknown key"}""", Retry.Never)]
    internal void Response_says_whether_to_retry(string json, Retry expected) =>
        Assert.Equal(expected, RevisionJson.Decode<RolloutResponse>(Encoding.UTF8.GetBytes(json), "the response").ReadRetry());

    [Fact]
    public void Rejoining_node_is_worth_another_attempt()
    {
        Assert.Equal(Retry.Later, RolloutAgent.RetryAfter(new RejoiningException("")));
        Assert.Equal(Retry.Later, new CommandResult(false, "") { IsTransient = true }.Retry);
    }
}
