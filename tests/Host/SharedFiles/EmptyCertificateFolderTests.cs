using HaActors.Host.Commands;
using HaActors.Host.Tests.Rollout;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>A folder of certificates that is or becomes empty, beside another certificate.</summary>
public sealed class EmptyCertificateFolderTests : IDisposable
{
    private const string Frontend = "ha.frontends.www.tls.certificates = [\"MAIN\", \"FOLDER\"]";
    private const string Sites = """
        ha.frontends { sites-http.bind = "10.77.0.11:18081", sites-https.bind = "10.77.0.11:18082" }
        ha.sites."main.test" { to = "10.0.0.21:80", certificate = ["FOLDER", "MAIN"] }

        """;

    private readonly TestCa _ca = new();
    private readonly RolloutCluster _cluster = new(count: 2);

    public EmptyCertificateFolderTests()
    {
        WriteCertificate("main.pem", "main.test");
        Directory.CreateDirectory(Folder);
    }

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private RolloutCluster.Node H2 => _cluster.Nodes[1];

    private string Folder => $"{_cluster.Files.Folder}/more";

    public void Dispose()
    {
        _cluster.Dispose();
        _ca.Dispose();
    }

    [Theory]
    [InlineData(Frontend, true)]
    [InlineData(Frontend, false)]
    [InlineData(Sites, true)]
    [InlineData(Sites, false)]
    public async Task Folder_is_filled_by_a_reload_and_emptied_only_with_consent(string keys, bool isShared)
    {
        var user = isShared ? H2 : H1;
        if (!isShared)
            H1.WriteOwnFile(Fill(keys));
        AssertOk(await (isShared ? _cluster.ApplyAsync(1, Fill(keys)) : H1.ReloadAsync()));
        await H1.PollAsync();
        Assert.Equal(1, CountOf(user));

        var added = WriteCertificate("more/a.pem", "a.test");
        AssertOk(await H1.ReloadAsync());
        Assert.Equal(2, CountOf(user));

        File.Delete(added);
        var held = await H1.ReloadAsync();
        Assert.Contains("--allow-removal", held.Text + held.Warning);
        Assert.Equal(2, CountOf(user));

        AssertOk(await H1.ReloadAsync(allowsRemoval: true));
        Assert.Equal(1, CountOf(user));
        var again = await H1.ReloadAsync();
        AssertOk(again);
        Assert.DoesNotContain("--allow-removal", again.Text + again.Warning);
    }

    [Fact]
    public async Task Node_without_the_folder_starts_and_applies_changes()
    {
        AssertOk(await _cluster.ApplyAsync(1, Fill(Frontend)));
        Directory.Delete(Folder);

        Assert.Empty(await H2.RestartAsync());
        AssertOk(await _cluster.ApplyAsync(2, Fill(Frontend), via: 1));

        Assert.Equal((2, 1), (H1.Weight, CountOf(H1)));
    }

    [Fact]
    public async Task First_revision_needs_consent_for_a_folder_that_the_own_file_has_in_use()
    {
        var added = WriteCertificate("more/a.pem", "a.test");
        H1.WriteOwnFile(Fill(Frontend));
        AssertOk(await H1.ReloadAsync());
        File.Delete(added);

        Assert.Contains($"removes all certificates of {Folder}", (await _cluster.ApplyAsync(1, Fill(Frontend))).Text);
    }

    [Theory]
    [InlineData("ha.frontends.www.tls.certificates = [\"FOLDER\"]", "more/.keep")]
    [InlineData(Sites + "ha.sites.\"b.test\" { to = \"10.0.0.21:80\", certificate = \"FOLDER\" }", "more/.keep")]
    [InlineData(Frontend, "more/a.crt")]
    public async Task Folder_is_refused_as_the_only_certificate_or_with_overlooked_files(string keys, string file)
    {
        _cluster.Files.Write(file, "");
        H1.WriteOwnFile(Fill(keys));

        Assert.Contains("must contain at least one *.pem file", (await H1.ReloadAsync(allowsRemoval: true)).Text);
    }

    private static void AssertOk(CommandResult result) => Assert.True(result.Ok, result.Text);

    private static int CountOf(RolloutCluster.Node node) => node.Services.Frontends.Sum(frontend => frontend.Tls?.Certificates.Length ?? 0);

    private string Fill(string keys) => keys.Replace("MAIN", $"{_cluster.Files.Folder}/main.pem").Replace("FOLDER", Folder);

    private string WriteCertificate(string file, string name)
    {
        var issued = _ca.Issue(name, validFor: TimeSpan.FromDays(30));
        return _cluster.Files.Write(file, $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}");
    }
}
