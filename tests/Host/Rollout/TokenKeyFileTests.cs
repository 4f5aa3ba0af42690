using System.Security.Cryptography;
using System.Text;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Tests.Proxy.Tokens;

namespace HaActors.Host.Tests.Rollout;

/// <summary>The files of <c>jwt</c> in the cluster's revisions.</summary>
public sealed class TokenKeyFileTests : IDisposable
{
    private const string Site = "ha.frontends.sites-http.bind = \"10.77.0.11:18081\", "
        + "ha.sites.\"a.test\" { to = \"10.0.0.21:80\", https = off, jwt { issuer = i, audience = a, KEY = \"FILE\" } }";

    private const string Rule = "ha.frontends.www.rules = [\"jwt issuer i audience a KEY FILE\"]";

    private readonly RolloutCluster _cluster = new(count: 1);
    private readonly TestIssuer _old = new("old");
    private readonly TestIssuer _new = new("new");

    private RolloutCluster.Node Node => _cluster.Nodes[0];

    public void Dispose()
    {
        _cluster.Dispose();
        _old.Dispose();
        _new.Dispose();
    }

    [Theory]
    [InlineData(Site, "keys")]
    [InlineData(Site, "secret-file")]
    [InlineData(Rule, "keys")]
    [InlineData(Rule, "secret-file")]
    public async Task Rollback_restores_a_removed_key_only_with_files(string text, string key)
    {
        await ApplyAsync(text, key, key == "keys" ? _old.Pem : new string('o', 32));
        await ReloadAsync(key == "keys" ? _new.Pem : new string('n', 32));

        var error = await Assert.ThrowsAsync<RevisionException>(() => RollBackAsync(RollbackFiles.Default));

        Assert.All(["signer: an earlier version, replaced by", "--files"], part => Assert.Contains(part, error.Message));
        Assert.True((await RollBackAsync(RollbackFiles.Restore)).Ok);
    }

    [Fact]
    public async Task Rollback_of_an_added_key_needs_no_flag()
    {
        await ApplyAsync(Site, "keys", TestIssuer.KeySetOf(_old));
        await ReloadAsync(TestIssuer.KeySetOf(_old, _new));

        var result = await RollBackAsync(RollbackFiles.Default);

        Assert.True(result.Ok, result.Text);
    }

    [Theory]
    [InlineData(Site)]
    [InlineData(Rule)]
    public async Task Hash_of_a_secret_is_hidden_because_it_can_sign_tokens(string text)
    {
        var secret = new string('s', 128);
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(secret)));
        await ApplyAsync(text, "secret-file", secret);
        var written = Node.Reloader.Loaded.Written;

        Assert.Contains(written, value => value.Value == hash);
        Assert.DoesNotContain(Secrets.Hide(written), value => value.Value == hash);
        Assert.DoesNotContain(hash, string.Join('\n', _cluster.Progress));
        // Otherwise, check would warn of a secret in the configuration file.
        Assert.Equal(written, Secrets.Hide(written, onlyKnownSecrets: true));
    }

    private async Task ApplyAsync(string text, string key, string content)
    {
        var result = await _cluster.ApplyAsync(2, text.Replace("KEY", key).Replace("FILE", _cluster.Files.Write("signer", content)));
        Assert.True(result.Ok, result.Text);
    }

    private async Task ReloadAsync(string content)
    {
        _cluster.Files.Write("signer", content);
        var result = await Node.ReloadAsync();
        Assert.True(result.Ok, result.Text);
    }

    private Task<CommandResult> RollBackAsync(RollbackFiles files) => Node.Coordinator.RollBackAsync(null, _cluster.Options, files);
}
