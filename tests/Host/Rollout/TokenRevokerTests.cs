using HaActors.Host.Commands;
using HaActors.Host.Joining;
using HaActors.Host.Rollout;

namespace HaActors.Host.Tests.Rollout;

public sealed class TokenRevokerTests : IDisposable
{
    private readonly RolloutCluster _cluster = new();
    private readonly Invitations _issued = new(TimeProvider.System);
    private readonly JoinToken _token;

    public TokenRevokerTests()
    {
        _token = JoinToken.Create(_cluster.Nodes[1].Reloader.Current.Cluster.Key!.CreateIdentity().Certificate);
        _issued.Add(_token, TimeSpan.FromHours(1));
        _cluster.Nodes[1].Agent.Invitations = _issued;
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Token_of_another_node_is_revoked(bool all)
    {
        var result = await RevokeAsync(all ? Invitations.All : _token.Id);

        Assert.Equal((true, "revoked 1 token"), (result.Ok, result.Text));
        Assert.Empty(_issued.Describe());
    }

    [Theory]
    [InlineData(true, 1, false)]
    [InlineData(false, 1, false)]
    [InlineData(true, 2, false)]
    [InlineData(false, 2, true)]
    public async Task Revocation_fails_and_names_an_unreachable_node_that_may_have_the_token(bool all, int away, bool succeeds)
    {
        _cluster.Nodes[away].IsUp = false;

        var result = await RevokeAsync(all ? Invitations.All : _token.Id);

        Assert.Equal((succeeds, !succeeds), (result.Ok, result.Text.Contains(_cluster.Nodes[away].Name, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Unknown_token_is_an_error() => Assert.False((await RevokeAsync("00000000")).Ok);

    private async Task<CommandResult> RevokeAsync(string id)
    {
        var node = _cluster.Nodes[0];
        return (await new TokenRevoker(new Invitations(TimeProvider.System), node, node).RevokeAsync(id, node.Services)).Result;
    }
}
