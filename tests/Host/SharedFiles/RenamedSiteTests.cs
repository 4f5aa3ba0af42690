using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Host.Tests.Rollout;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>The file of the site old.test gets a certificate for new.test.</summary>
public sealed class RenamedSiteTests : IDisposable
{
    private readonly RolloutCluster _cluster = new(count: 1);
    private readonly TestCa _ca = new();

    private RolloutCluster.Node Node => _cluster.Nodes[0];

    private string Served => Node.Services.Frontends.Single(each => each.Tls is not null).Tls!.Certificates.Single().Names.Single();

    public void Dispose()
    {
        _cluster.Dispose();
        _ca.Dispose();
    }

    public static MatrixTheoryData<string, string> Changes => new(
        ["reload", "restart", "first apply", "apply", "edit"], ["new.test", "old.test", "third.test", "new.test old.test"]);

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task Certificate_is_used_only_if_the_sites_have_moved_to_its_name(string command, string hosts)
    {
        WriteCertificate("old.test");
        Node.WriteOwnFile(Sites("old.test"));
        Assert.Empty(await Node.RestartAsync());
        Node.SaveAcceptedFiles();
        if (command is "apply" or "edit")
            Assert.True((await _cluster.ApplyAsync(2, Sites("old.test"))).Ok);
        WriteCertificate("new.test");

        var error = await Record.ExceptionAsync(() => RunAsync(command, Sites(hosts)));

        Assert.Equal(hosts == "new.test" ? "new.test" : "old.test", Served);
        Assert.Equal(command == "first apply" && hosts != "new.test", error is not null);
    }

    private async Task RunAsync(string command, string sites)
    {
        if (command is "reload" or "restart")
            Node.WriteOwnFile(sites);
        if (command == "restart")
        {
            Assert.Empty(await Node.RestartAsync());
            return;
        }

        var result = await (command switch
        {
            "reload" => Node.ReloadAsync(),
            "edit" => Node.Coordinator.ApplyAsync(LoadDraft, _cluster.Options with { Comment = EditDraft.Comment }),
            _ => _cluster.ApplyAsync(3, sites),
        });
        Assert.True(result.Ok, result.Text);

        Config.Syntax.ConfigText LoadDraft()
        {
            var header = ExportedText.Find(Node.Coordinator.Export())!.Header;
            return ConfigLoader.Load(_cluster.Files.Write(EditDraft.CreateName(), header + RolloutCluster.Shared(3) + sites));
        }
    }

    private string Sites(string hosts) => $$"""
        ha.frontends { sites-http.bind = "10.77.0.11:18081", sites-https.bind = "10.77.0.11:18082" }
        ha.site-defaults.certificate = "{{_cluster.Files.Folder}}/site.pem"
        {{string.Concat(hosts.Split(' ').Select(host => $"ha.sites.\"{host}\".to = \"10.0.0.21:80\"\n"))}}
        """;

    private void WriteCertificate(string name)
    {
        var issued = _ca.Issue(name, validFor: TimeSpan.FromDays(30));
        _cluster.Files.Write("site.pem", $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}");
    }
}
