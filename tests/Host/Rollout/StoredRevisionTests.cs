using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Host.Certificates;
using HaActors.Host.Cli;
using HaActors.Host.Rollout;
using HaActors.Net.Certificates;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Rollout;

/// <summary>A stored revision, and later changes of the node's own files and disk.</summary>
public sealed class StoredRevisionTests : IDisposable
{
    private const string Edit = "ha.backends.app.servers.s1.weight = 9";

    private readonly RolloutCluster _cluster = new();

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private RolloutCluster.Node H3 => _cluster.Nodes[2];

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("ha.frontends.www.tls.certificates = [/deleted.pem]", true)]
    [InlineData("ha.node.weight = heavy", false)]
    [InlineData("""
        ha.node.local-keys = [ha.frontends.own]
        ha.frontends.own { bind = ["10.77.0.11:18081"], backend = old }
        ha.backends.old.servers.s.address = "127.0.0.1:1"
        """, false)]
    public async Task Check_reload_and_start_agree(string ownLines, bool isValid)
    {
        await _cluster.ApplyAsync(2);
        _cluster.Isolate(H3);
        H3.WriteOwnFile(ownLines);

        Assert.Equal(isValid, Check(out _) == 0);
        Assert.Equal(isValid, H3.Reloader.Validate(H3.Reloader.Source).Errors.Count == 0);
        Assert.Equal(isValid, await H3.RestartAsync() == "");
    }

    [Fact]
    public async Task Node_whose_own_file_has_become_invalid_starts_with_the_first_revision_that_it_missed()
    {
        H3.IsUp = false;
        await _cluster.ApplyAsync(2);
        H3.WriteOwnFile("ha.frontends.www.tls.certificates = [/deleted.pem]");

        Assert.Equal("", await H3.RestartAsync());
    }

    [Fact]
    public async Task Check_by_an_account_that_may_not_read_the_revisions_validates_the_file_alone()
    {
        await _cluster.ApplyAsync(2);
        // Reading a folder is denied even to root.
        File.Delete($"{H3.StoreFolder}/history.json");
        Directory.CreateDirectory($"{H3.StoreFolder}/history.json");

        Assert.Equal(0, Check(out var notes));
        Assert.Contains("may not read the revisions", notes);
        H3.WriteOwnFile("ha.backends.app.servers.s1.weight = 999");
        Assert.Equal(1, Check(out _));
    }

    [Fact]
    public async Task Check_does_not_write_to_the_state_folder()
    {
        await _cluster.ApplyAsync(2, BanList("192.0.2.1"));
        Directory.Delete($"{H3.StoreFolder}/files", recursive: true);

        Assert.Equal(0, Check(out _));
        Assert.False(Directory.Exists($"{H3.StoreFolder}/files"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Ignored_edit_is_reported_everywhere_until_it_is_applied_or_undone(bool isApplied)
    {
        await _cluster.ApplyAsync(2);
        Assert.Empty(H3.ProblemKinds);
        H3.WriteOwnFile(Edit);

        Check(out var notes);
        Assert.Contains("Not applied", notes);
        Assert.Contains("h3: Not applied", (await H1.Coordinator.ReloadAsync("all", _cluster.Options with { IsDryRun = true })).Text);
        Assert.False((await H3.Reloader.ReloadAsync()).Ok);
        Assert.False((await H3.Reloader.ReloadAsync()).Ok);
        await H3.RestartAsync();
        await _cluster.ApplyAsync(3);
        Assert.Equal([ProblemKind.IgnoredEdit], H3.ProblemKinds);

        if (isApplied)
            await _cluster.ApplyAsync(9);
        else
            H3.WriteOwnFile("");
        Assert.True((await H3.Reloader.ReloadAsync()).Ok);
        await _cluster.SynchronizeAsync();
        Assert.Empty(H3.ProblemKinds);
    }

    [Fact]
    public async Task File_from_before_the_join_is_no_ignored_edit()
    {
        const string Old = "ha.frontends.www.maxconn = 7\n";
        await _cluster.ApplyAsync(2, Old);
        await _cluster.ApplyAsync(3);
        H3.WriteOwnFile(Old);
        Assert.True((await H3.Reloader.ReloadAsync()).Ok);

        H3.WriteOwnFile("ha.frontends.www.maxconn = 8");
        Assert.Contains("Not applied", (await H3.Reloader.ReloadAsync()).Text);
    }

    [Fact]
    public async Task Edit_that_was_applied_and_then_superseded_is_not_reported()
    {
        H3.WriteOwnFile(Edit);
        await _cluster.ApplyAsync(9);
        await _cluster.ApplyAsync(3);

        Assert.True((await H3.Reloader.ReloadAsync()).Ok);
    }

    [Theory]
    [InlineData("shop.example", 1, true)]
    [InlineData("shop.example", 20, false)]
    [InlineData("other.example", 1, false)]
    public async Task Replaced_certificate_is_served_if_it_is_a_renewal_and_is_reported_otherwise(string name, int age, bool isRenewal)
    {
        var file = WriteCertificate("shop.example", ageInDays: 10);
        var applied = File.ReadAllText(file);
        await _cluster.ApplyAsync(2, $"ha.frontends.www.tls.certificates = [\"{file}\"]");
        var live = new LiveCertificates();
        var watcher = new CertificateWatcher(live, H3.Problems, TimeProvider.System, NullLogger.Instance);

        File.SetLastWriteTimeUtc(WriteCertificate(name, age), DateTime.UtcNow.AddMinutes(1));
        watcher.Poll(H3.Services);
        watcher.Poll(H3.Services);
        await _cluster.SynchronizeAsync();

        var expected = isRenewal ? File.ReadAllText(file) : applied;
        Assert.Equal(expected, live.Resolve(H3.Services.Frontends[0].Tls!.Certificates[0]).Pem!.Chain.TrimEnd());
        Assert.Equal(isRenewal ? [] : [ProblemKind.IgnoredEdit], H3.ProblemKinds);
        await H3.RestartAsync();
        Assert.Equal(expected, H3.Services.Frontends[0].Tls!.Certificates[0].Pem!.Chain.TrimEnd());
        Assert.Equal(H1.Services.Fingerprint!.Hash, H3.Services.Fingerprint!.Hash);
    }

    [Fact]
    public async Task Node_with_a_full_disk_follows_every_change_and_stores_it_when_there_is_room()
    {
        await _cluster.ApplyAsync(2);
        H3.IsDiskFull = true;
        for (var weight = 3; weight <= 6; weight++)
            Assert.True((await _cluster.ApplyAsync(weight, BanList($"192.0.2.{weight}"))).Ok);
        Assert.True((await H1.Coordinator.RollBackAsync(null, _cluster.Options)).Ok);
        Assert.Equal([5, 5, 5], _cluster.Weights);
        Assert.Contains(ProblemKind.RevisionUnsaved, H3.ProblemKinds);

        Assert.Equal(2, await RestartH3WithAsync());
        Assert.Equal(5, await RestartH3WithAsync(H1));
        H3.IsDiskFull = false;
        await _cluster.SynchronizeAsync();
        Assert.Empty(H3.ProblemKinds);
        Assert.Equal(5, await RestartH3WithAsync());
    }

    [Fact]
    public async Task Change_that_a_majority_cannot_store_is_not_acknowledged()
    {
        await _cluster.ApplyAsync(2);
        H1.IsDiskFull = H3.IsDiskFull = true;

        Assert.False((await _cluster.ApplyAsync(3)).Ok);
        Assert.Equal([2, 2, 2], _cluster.Weights);
        var rollback = await H1.Coordinator.RollBackAsync(0, _cluster.Options);
        Assert.False(rollback.Ok);
        Assert.Contains("may be lost", rollback.Text);
    }

    [Fact]
    public async Task Unreadable_history_is_kept_and_reported_each_time_that_a_peer_replaces_it()
    {
        await _cluster.ApplyAsync(2);
        string[] contents = ["damaged", """{"format":9,"revisions":[]}"""];
        foreach (var content in contents)
        {
            File.WriteAllText($"{H3.StoreFolder}/history.json", content);
            Assert.Equal(2, await RestartH3WithAsync(H1));
        }

        await _cluster.SynchronizeAsync();
        Assert.Equal(contents, H3.Agent.Follower.Store.Rejected.Select(File.ReadAllText).Order(StringComparer.Ordinal));
        Assert.Equal([ProblemKind.RevisionRejected], H3.ProblemKinds);
    }

    [Fact]
    public async Task Revisions_of_an_earlier_cluster_name_are_reported()
    {
        await _cluster.ApplyAsync(2);
        Directory.Move(H3.StoreFolder, $"{H3.StateFolder}/config-earlier");

        await RestartH3WithAsync();
        await _cluster.SynchronizeAsync();

        Assert.Equal([ProblemKind.RevisionUnused], H3.ProblemKinds);
    }

    [Fact]
    public async Task Failed_start_stays_in_the_status_of_a_peer_until_the_node_runs()
    {
        await H3.SendAsync(H3.Members[0], new RolloutRequest.StartFailed("h3", "port 81 is in use"));
        H3.IsUp = false;
        await _cluster.SynchronizeAsync();
        Assert.Contains("port 81", Assert.Single(H1.Problems.Current).Text);

        H3.IsUp = true;
        await _cluster.SynchronizeAsync();
        Assert.Empty(H1.ProblemKinds);
    }

    private async Task<int> RestartH3WithAsync(params RolloutCluster.Node[] running)
    {
        _cluster.Isolate(running);
        Assert.Equal("", await H3.RestartAsync());
        return H3.Weight;
    }

    private string BanList(string address) => $"ha.clients.banned = [\"{_cluster.Files.Write(address, address)}\"]";

    private int Check(out string notes)
    {
        using var errors = new StringWriter();
        var status = CheckCommand.Run(H3.OwnFile, TestConfig.Machine, TextWriter.Null, errors, stateFolder: H3.StateFolder);
        notes = errors.ToString();
        return status;
    }

    private string WriteCertificate(string name, int ageInDays)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var issued = DateTimeOffset.UtcNow.AddDays(-ageInDays);
        using var certificate =
            new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256).CreateSelfSigned(issued, issued.AddDays(90));
        _cluster.Files.Write("live/privkey.pem", key.ExportPkcs8PrivateKeyPem());
        return _cluster.Files.Write("live/fullchain.pem", certificate.ExportCertificatePem());
    }
}
