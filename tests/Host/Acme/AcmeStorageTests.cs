using HaActors.Actors.Acme;
using HaActors.Host.Acme;
using HaActors.Net.Certificates;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Acme;

/// <summary>Where an issued certificate goes: the state file, the proxy, the status and the export folder.</summary>
public sealed class AcmeStorageTests : AcmeTest
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly LiveCertificates _live = new();

    [Theory]
    [InlineData("\"format\": 1", "\"format\": 2")]
    [InlineData("BEGIN CERTIFICATE", "BEGIN")]
    [InlineData("{", "[")]
    public async Task Unreadable_state_file_is_reported_and_renamed_with_owner_only_permissions(string original, string damaged)
    {
        await RenewAsync();
        File.WriteAllText(RecordFile, File.ReadAllText(RecordFile).Replace(original, damaged));
        Node = Start("h1");

        Assert.Null(Issued);
        Assert.Equal(ProblemKind.State, Assert.Single(Node.Problems.Current).Kind);
        Assert.Equal(OwnerOnly, File.GetUnixFileMode($"{RecordFile}.rejected"));
    }

    [Fact]
    public async Task Failed_validation_is_reported_as_a_problem_until_a_certificate_is_issued()
    {
        Ca.FailsValidation = true;
        await RenewAsync();
        Install();
        var error = "http-01 validation of www.test failed: connection refused";
        Assert.Equal(new RenewalStatus("failing", Clock.GetUtcNow().AddSeconds(30), error, 1), _live.Status[Id]);
        Assert.Equal(ProblemSeverity.Bad, Assert.Single(Node.Problems.Current).Severity);

        Ca.FailsValidation = false;
        await RenewAsync(TimeSpan.FromMinutes(1));
        Install();
        Assert.Equal(new RenewalStatus("valid", Issued!.NotBefore.AddDays(60), "", 0), _live.Status[Id]);
        Assert.Empty(Node.Problems.Current);
        Assert.Null(_live.Challenges);
    }

    [Theory]
    [InlineData("www.test, new.test", true)]
    [InlineData("unrelated.test", false)]
    public async Task Previous_certificate_is_still_served_after_a_domain_change_if_it_covers_one_of_the_domains(string names, bool serves)
    {
        await RenewAsync();
        Install();
        Assert.Equal(serves, _live.Resolve(Configure("", names).Frontends[0].Tls!.Certificates[0]).Pem == Issued!.Pem);
    }

    [Fact]
    public async Task Acme_challenges_are_still_served_on_a_node_without_a_cluster_majority()
    {
        await RenewAsync();
        Node.Table.Peers = AcmePeers.None;
        Install();
        Assert.NotNull(_live.Challenges);
    }

    [Fact]
    public async Task Failed_notify_program_is_retried_until_it_succeeds_even_across_restarts()
    {
        var script = Files.Write("notify", "cd $RENEWED_LINEAGE && echo $RENEWED_DOMAINS >> runs && test -e works");
        Settings = Configure($"export = \"{Files.Folder}\", notify = [/bin/sh, \"{script}\"]");
        await RenewAsync();
        await ExportAsync();
        Assert.Equal(ProblemKind.AcmeExport, Assert.Single(Node.Problems.Current).Kind);

        Files.Write("works", "");
        await ExportAsync();
        await ExportAsync();
        Assert.Empty(Node.Problems.Current);
        Assert.Equal([FakeCa.Name, FakeCa.Name], File.ReadAllLines($"{Files.Folder}/runs"));
        Assert.Equal($"{Issued!.Pem.Key}\n{Issued.Pem.Chain}\n", File.ReadAllText($"{Files.Folder}/combined.pem"));
        Assert.Equal(OwnerOnly, File.GetUnixFileMode($"{Files.Folder}/privkey.pem"));

        Task ExportAsync() => new CertificateExporter(Node).RunAsync(Settings, default);
    }

    private void Install() => new AcmeInstaller(Node, _live).Update(Settings);
}
