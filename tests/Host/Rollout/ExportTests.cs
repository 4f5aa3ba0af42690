using System.Net;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Rollout;

/// <summary><c>config export</c>, and applying what it has printed.</summary>
public sealed class ExportTests : IDisposable
{
    private const string Limit = "ha.frontends.www.maxconn = 7\n", Weight = "ha.backends.app.servers.s1.weight = 9\n";

    private readonly RolloutCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Export_has_the_comments_and_includes_but_not_the_keys_of_the_machine()
    {
        _cluster.Files.Write("more.conf", "# Why seven\nwww.maxconn = 7\n");
        await _cluster.ApplyAsync(2, "ha {\n  # Mine\n  node { name = h1 } # }\n  frontends {\n    include \"more.conf\"\n  }\n}\n");

        var text = Export(2);

        Assert.Equal($"{RolloutCluster.Shared(2)}ha {{\n  frontends {{\n# Why seven\nwww.maxconn = 7\n  }}\n}}\n", text.Split('\n', 2)[1]);
        Assert.False((await ApplyAsync(2, text)).Changed);
    }

    [Fact]
    public async Task Text_that_depends_on_the_machine_is_exported_by_its_values()
    {
        await _cluster.ApplyAsync(2, "ha.node.name = h1\nha.frontends.www.rules = [\"set-header X-From \"${ha.node.name}]");

        Assert.Contains("\"set-header X-From h1\"", Export(1));
        Assert.False((await ApplyAsync(1, Export(1))).Changed);
    }

    [Fact]
    public async Task Comment_makes_a_revision_only_in_an_exported_text()
    {
        await _cluster.ApplyAsync(2);

        Assert.False((await _cluster.ApplyAsync(2, "# Generated today")).Changed);
        Assert.True((await ApplyAsync(1, Export(1) + "# Noted")).Changed);
        Assert.Contains("# Noted", Export(2));
    }

    [Theory]
    [InlineData(0, "other.conf")]
    [InlineData(1, "export.conf")]
    public async Task Export_can_be_applied_repeatedly_but_another_copy_of_it_is_refused(int via, string file)
    {
        var text = Export(0);
        Assert.True((await ApplyAsync(0, text + Limit)).Ok);
        Assert.True((await ApplyAsync(0, text + Weight)).Ok);

        Assert.Contains("is based on revision 0 and would undo cluster revision 2", (await ApplyAsync(via, text, file)).Text);
        Assert.Equal([9, 9, 9], _cluster.Weights);
    }

    [Fact]
    public async Task Own_file_does_not_undo_an_edit_on_the_same_node()
    {
        var node = _cluster.Nodes[0];
        await ApplyAsync(0, Export(0) + Weight);

        var result = await node.Coordinator.ApplyAsync(() => ConfigLoader.Load(node.OwnFile), _cluster.Options);

        Assert.Contains("is out of date", result.Text);
        Assert.Equal([9, 9, 9], _cluster.Weights);
    }

    [Fact]
    public async Task Other_file_that_undoes_a_change_from_elsewhere_asks_on_a_terminal_and_warns_a_script()
    {
        await _cluster.ApplyAsync(2);
        await _cluster.ApplyAsync(2, Limit, via: 1);

        Assert.NotNull((await _cluster.ApplyAsync(3, options: _cluster.Options with { IsInteractive = true })).Confirmation);
        Assert.Contains("undoes cluster revision 2, which alice applied on h2", (await _cluster.ApplyAsync(3)).Warning);
        Assert.Equal([3, 3, 3], _cluster.Weights);
    }

    [Theory]
    [InlineData(false, Weight, "export.conf", "10.1.0.0/16")]
    [InlineData(true, Weight, "export.conf", "10.2.0.0/16")]
    [InlineData(true, "", "export.conf", "10.2.0.0/16")]
    [InlineData(true, Weight, "edit-0123abcd.conf", "10.1.0.0/16")]
    public async Task Export_includes_a_changed_file_unless_it_is_an_edit(bool isChangedHere, string edit, string name, string expected)
    {
        var file = _cluster.Files.Write("banned", "10.1.0.0/16");
        await _cluster.ApplyAsync(2, $"ha.clients.banned = [\"{file}\"]\n");
        _cluster.Files.Write("banned", "10.2.0.0/16");
        if (!isChangedHere)
            File.Delete(file);

        var text = ConfigLoader.Load(_cluster.Files.Write(name, Export(1) + edit));
        Assert.True((await _cluster.Nodes[1].Coordinator.ApplyAsync(() => text, _cluster.Options with { Comment = EditDraft.Comment })).Ok);

        Assert.Equal(expected, $"{Assert.Single(_cluster.Nodes[2].Services.Clients.Banned)}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Export_fails_with_an_invalid_certificate_but_is_identical_on_a_machine_without_the_files(bool namesFolder)
    {
        using var certificate = TestCa.SelfSigned("shop.test", TimeSpan.FromDays(1));
        using var key = System.Security.Cryptography.X509Certificates.ECDsaCertificateExtensions.GetECDsaPrivateKey(certificate)!;
        var pem = _cluster.Files.Write("site/certs/a.pem", certificate.ExportCertificatePem());
        _cluster.Files.Write("site/certs/a.pem.key", key.ExportPkcs8PrivateKeyPem());
        var users = _cluster.Files.Write("site/users", "alice:$5$salt$kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6");
        var applied = await _cluster.ApplyAsync(2, $$"""
            ha.frontends { sites-http.bind = "10.77.0.11:18081", sites-https.bind = "10.77.0.11:18082" }
            ha.site-defaults.certificate = "{{(namesFolder ? Path.GetDirectoryName(pem) : pem)}}"
            ha.sites."shop.test" { to = "10.0.0.21:80", password-file = "{{users}}" }
            """);
        Assert.True(applied.Ok, applied.Text);
        File.WriteAllText(pem, "truncated");
        var error = await Assert.ThrowsAsync<RevisionException>(() => ApplyAsync(0, Export(0)));
        Assert.Contains("Cannot publish the certificate", error.Message);
        Directory.Delete(Path.GetDirectoryName(users)!, recursive: true);

        Assert.Contains("is identical", (await ApplyAsync(1, Export(1))).Text);
    }

    [Fact]
    public async Task Secrets_are_not_exported_while_apply_is_off()
    {
        var node = _cluster.Nodes[0];
        node.WriteOwnFile("ha.admin.apply.enabled = off\nha.backends.app.check { type = imap, user = u, password = secret }");
        Assert.True((await node.Reloader.ReloadAsync()).Ok);

        Assert.Throws<RevisionException>(() => Export(0));
    }

    [Fact]
    public async Task Offer_has_a_revision_and_a_file_without_the_identity_of_the_inviting_node()
    {
        var node = _cluster.Nodes[0];
        node.WriteOwnFile("ha.admin.http.bind = \"10.77.0.11:8404\"\nha.log.level = debug");
        await node.RestartAsync();

        var offer = new InvitingNode(node.Reloader, node.Coordinator, node.Agent.Follower, node, node)
            .CreateOffer(IPAddress.Parse("10.77.0.14"));

        Assert.Equal(offer.History.Head.Bundle, ConfigBundle.IdOf(offer.Bundle));
        Assert.Matches("(?s)debug.*10.77.0.14:8404", offer.NodeFile);
        Assert.DoesNotMatch("h1|eth0|10.77.0.11|cluster.key", offer.NodeFile);
    }

    private string Export(int node) => _cluster.Nodes[node].Coordinator.Export();

    private Task<CommandResult> ApplyAsync(int via, string text, string file = "export.conf") =>
        _cluster.Nodes[via].Coordinator.ApplyAsync(() => ConfigLoader.Load(_cluster.Files.Write(file, text)), _cluster.Options);
}
