using System.Security.Cryptography.X509Certificates;
using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.Tests.Rollout;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>Certificates in certbot's layout that change after they were applied.</summary>
public sealed class PublishedCertificateTests : IDisposable
{
    private readonly RolloutCluster _cluster = new();
    private readonly TestCa _ca = new();

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private string Live => Path.Combine(_cluster.Files.Folder, "live");

    private string Chain => $"{Live}/shop.test/fullchain.pem";

    private string Line => $"ha.frontends.www.tls.certificates = [\"{Live}\"]";

    private string Served => H1.Services.Frontends[0].Tls!.Certificates[0].Pem!.Chain.TrimEnd();

    private IEnumerable<string> Published =>
        _cluster.Nodes[2].Services.Frontends[0].Tls!.Certificates.Select(each => each.Origin!.Pem!.Chain.TrimEnd());

    public void Dispose()
    {
        _cluster.Dispose();
        _ca.Dispose();
    }

    [Fact]
    public async Task Renewal_is_published_without_a_command_and_without_other_changed_files()
    {
        await ApplyAsync($"ha.clients.banned = [\"{_cluster.Files.Write("list", "192.0.2.1")}\"]");
        _cluster.Files.Write("list", "half written");
        var renewed = Issue("shop.test", days: 90);

        await PollAsync();
        Assert.Equal([renewed], Published);

        Assert.True((await H1.Coordinator.RollBackAsync(1, _cluster.Options)).Ok);
        await PollAsync();
        Assert.Equal([renewed], Published);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(-2, 1)]
    public async Task Only_a_newer_revocation_list_is_published_without_a_command(int hours, int revision)
    {
        var list = _ca.Revoke(DateTimeOffset.UtcNow.AddHours(-1));
        await ApplyAsync($"ha.frontends.www.tls {{ client-ca = \"{_ca.CaFile}\", client-crl = \"{list}\" }}");
        _ca.Revoke(DateTimeOffset.UtcNow.AddHours(hours));

        await PollAsync();

        Assert.Equal(revision, _cluster.Nodes[2].History.Head.Number);
    }

    [Fact]
    public async Task Renewal_without_a_majority_is_reported_and_published_later()
    {
        await ApplyAsync();
        _cluster.Isolate(H1);
        var renewed = Issue("shop.test", days: 90);

        await PollAsync();
        Assert.Contains("more than half", Assert.Single(H1.Problems.Current).Text);

        _cluster.Isolate(_cluster.Nodes);
        await PollAsync();
        Assert.Equal([renewed], Published);
        Assert.Empty(H1.ProblemKinds);
    }

    [Fact]
    public async Task Renewal_neither_fails_a_conditional_change_nor_becomes_what_a_rollback_undoes()
    {
        await ApplyAsync();
        await _cluster.ApplyAsync(3, $"ha.frontends.www.tls.certificates = [\"{Live}\"]");
        Issue("shop.test", days: 90);
        await PollAsync();
        Assert.Equal(3, H1.History.Head.Number);

        Assert.True((await H1.Coordinator.RollBackAsync(null, _cluster.Options with { IfRevision = 2 })).Ok);

        Assert.Equal([2, 2, 2], _cluster.Weights);
    }

    [Fact]
    public async Task Apply_waits_for_a_publication_from_another_node()
    {
        await ApplyAsync();
        var prepare = new RolloutRequest.Prepare(Guid.NewGuid(), H1.Members[2], H1.History.Head, "") { IsPublication = true };
        Assert.Null((await H1.SendAsync(H1.Members[0], prepare)).Error);

        Assert.True((await _cluster.ApplyAsync(3)).Ok);
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(90, true)]
    public async Task Certificate_that_has_expired_or_lacks_its_key_is_never_published(int days, bool hasWrongKey)
    {
        var applied = await ApplyAsync();
        Issue("shop.test", days);
        if (hasWrongKey)
            File.Copy(_ca.Issue("other.test").Key, $"{Live}/shop.test/privkey.pem", overwrite: true);

        await PollAsync();

        Assert.False((await H1.ReloadAsync()).Ok);
        Assert.Contains("Cannot publish the certificate", Assert.Single(H1.Problems.Current).Text);
        Assert.Equal([applied], Published);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Certificate_with_another_root_needs_the_command_that_is_named(bool isShared, bool isSelfSigned)
    {
        var good = Issue("shop.test", days: 30);
        H1.WriteOwnFile(isShared ? "" : Line);
        await (isShared ? _cluster.ApplyAsync(1, Line) : H1.ReloadAsync());
        using var staging = new TestCa();
        using var placeholder = TestCa.SelfSigned("shop.test", TimeSpan.FromDays(399));
        using var key = placeholder.GetECDsaPrivateKey()!;
        var next = isSelfSigned ? placeholder.ExportCertificatePem() : Issue("shop.test", days: 90, staging);
        if (isSelfSigned)
            Write("shop.test", next, key.ExportPkcs8PrivateKeyPem());
        H1.SaveAcceptedFiles();
        await H1.RestartAsync();

        await PollAsync();
        var reload = await H1.ReloadAsync();

        Assert.Equal((true, good), (reload.Ok, Served));
        Assert.EndsWith($"haactors config publish {Chain}", reload.Warning);
        Assert.True((await H1.Coordinator.Copies.ReplaceAsync(Chain, _cluster.Options)).Ok);
        Assert.Equal(next, Served);
    }

    [Fact]
    public async Task Deployment_takes_a_certificate_with_another_root_only_with_publish()
    {
        var good = await ApplyAsync();
        using var other = new TestCa();
        var next = Issue("shop.test", days: 90, other);

        Assert.Contains("config publish", (await _cluster.ApplyAsync(3, Line)).Warning);
        Assert.Equal([good], Published);

        await _cluster.ApplyAsync(3, Line, _cluster.Options with { Published = [Live] });
        Assert.Equal([next], Published);
    }

    [Fact]
    public async Task Published_earlier_certificate_stays_although_a_node_still_has_the_later_one()
    {
        var good = await ApplyAsync();
        var goodKey = File.ReadAllText($"{Live}/shop.test/privkey.pem");
        var later = Issue("shop.test", days: 90);
        var laterKey = File.ReadAllText($"{Live}/shop.test/privkey.pem");
        await PollAsync();
        H1.IsUp = false;
        Write("shop.test", good, goodKey);
        Assert.True((await _cluster.Nodes[2].Coordinator.Copies.ReplaceAsync(Chain, _cluster.Options)).Ok);

        Write("shop.test", later, laterKey);
        await H1.RestartAsync();
        await PollAsync();

        Assert.Equal([good], Published);
        Assert.Equal(good, Served);
    }

    [Fact]
    public async Task Deployment_repeats_a_removal_from_a_folder_after_its_rollback()
    {
        Issue("wiki.test", days: 30);
        var shop = await ApplyAsync();
        var export = ConfigLoader.Load(_cluster.Files.Write("export", H1.Coordinator.Export()));
        Directory.Delete($"{Live}/wiki.test", recursive: true);
        await H1.Coordinator.ApplyAsync(() => export, _cluster.Options);
        await H1.Coordinator.RollBackAsync(null, _cluster.Options);
        Assert.Equal(2, Published.Count());

        Assert.True((await H1.Coordinator.ApplyAsync(() => export, _cluster.Options with { AllowsRemoval = true })).Ok);

        Assert.Equal([shop], Published);
    }

    [Fact]
    public async Task Outdated_file_of_authorities_does_not_restore_a_removed_one()
    {
        using var removed = new TestCa();
        using var added = new TestCa();
        string WriteAuthorities(params TestCa[] all) =>
            _cluster.Files.Write("clients", string.Join('\n', all.Select(ca => File.ReadAllText(ca.CaFile))));
        await ApplyAsync($"ha.frontends.www.tls.client-ca = \"{WriteAuthorities(_ca, removed)}\"");
        _cluster.HaveSameFiles = false;
        _cluster.Nodes[2].IsUp = false;
        WriteAuthorities(_ca);
        await H1.ReloadAsync();
        WriteAuthorities(_ca, removed, added);
        await _cluster.Nodes[2].RestartAsync();

        Assert.Contains($"restores {removed.RootCertificate.Subject}", (await _cluster.Nodes[2].ReloadAsync()).Text);
        await Assert.ThrowsAsync<RevisionException>(() => H1.Coordinator.RollBackAsync(null, _cluster.Options));
    }

    [Fact]
    public async Task Reload_publishes_additions_to_a_folder_and_removals_from_it_but_not_its_absence()
    {
        var shop = await ApplyAsync();
        var wiki = Issue("wiki.test", days: 30);
        await H1.ReloadAsync();
        Assert.Equal([shop, wiki], Published);

        Directory.Delete($"{Live}/shop.test", recursive: true);
        await H1.ReloadAsync();
        Assert.Equal([wiki], Published);

        Directory.Delete(Live, recursive: true);
        Assert.False((await H1.ReloadAsync()).Changed);
    }

    [Fact]
    public async Task Deployment_through_a_node_that_has_missed_a_renewal_keeps_the_renewal()
    {
        var old = await ApplyAsync();
        var key = File.ReadAllText($"{Live}/shop.test/privkey.pem");
        _cluster.Nodes[2].IsUp = false;
        var renewed = Issue("shop.test", days: 90);
        await PollAsync();
        Write("shop.test", old, key);
        await _cluster.Nodes[2].RestartAsync();
        var line = $"ha.frontends.www.tls.certificates = [\"{Live}\"]";

        Assert.True((await _cluster.ApplyAsync(3, line, via: 2)).Ok);
        Assert.Equal([renewed], Published);

        var other = _ca.Issue("other.test");
        Write("shop.test", File.ReadAllText(other.Certificate), File.ReadAllText(other.Key));
        _cluster.HaveSameFiles = false;
        Assert.True((await _cluster.ApplyAsync(4, line, _cluster.Options with { Published = [Live] }, via: 2)).Ok);
        Assert.Equal([File.ReadAllText(other.Certificate)], Published);
    }

    [Fact]
    public async Task Deployment_may_replace_a_certificate_with_an_earlier_one()
    {
        var old = await ApplyAsync();
        var key = File.ReadAllText($"{Live}/shop.test/privkey.pem");
        Issue("shop.test", days: 90);
        await PollAsync();
        Write("shop.test", old, key);

        Assert.True((await _cluster.ApplyAsync(3, $"ha.frontends.www.tls.certificates = [\"{Live}\"]")).Ok);

        Assert.Equal([old], Published);
    }

    private async Task<string> ApplyAsync(string more = "")
    {
        var chain = Issue("shop.test", days: 30);
        Assert.True((await _cluster.ApplyAsync(2, $"ha.frontends.www.tls.certificates = [\"{Live}\"]\n{more}")).Ok);
        return chain;
    }

    private Task PollAsync() => H1.PollAsync();

    private string Issue(string name, int days, TestCa? ca = null)
    {
        var issued = (ca ?? _ca).Issue(name, validFor: TimeSpan.FromDays(days));
        var chain = File.ReadAllText(issued.Certificate);
        Write(name, chain, File.ReadAllText(issued.Key));
        return chain;
    }

    private void Write(string name, string chain, string key)
    {
        _cluster.Files.Write($"live/{name}/fullchain.pem", chain);
        _cluster.Files.Write($"live/{name}/privkey.pem", key);
    }
}
