using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Platforms;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Handover.HandoverSite;
using static HaActors.Lab.Tests.Worker.UpgradeSite;

namespace HaActors.Lab.Tests.Http3;

/// <summary>Nodes that serve the site lab.test with HTTP/3 on a VIP of both families. Its server and the clients run on host c.</summary>
internal sealed class Http3Site : IDisposable
{
    public const string V4 = "10.77.0.101";
    public const string V6 = "fd77::101";

    private readonly IDisposable _lab;
    private readonly LabCluster _cluster;
    private readonly ITestOutputHelper _log;
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public Http3Site(ITestOutputHelper log, params string[] nodes)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/gtlsclient"), "needs gtlsclient: Debian package ngtcp2-client");
        _log = log;
        _cluster = new LabCluster(nodes.Select((name, i) => new LabNode(name, $"10.77.0.{11 + i}", Programs.Folder)));
        _lab = LabFixture.Hosts(_cluster, ("c", "10.77.0.1/24"));
    }

    public LabNode[] Nodes => _cluster.Nodes;

    /// <summary>Null unless exactly one node has the VIP.</summary>
    public LabNode? Owner => Array.FindAll(Nodes, node => LabSite.InterfaceAddresses(node).Contains(V4)) is [var only] ? only : null;

    /// <summary>The hash by which Chromium can trust the certificate.</summary>
    public string KeyHash => Convert.ToBase64String(SHA256.HashData(_key.ExportSubjectPublicKeyInfo()));

    public static string Script(string name) => Platform.PathOf($"../Http3/{name}");

    public static void Await(string description, Func<bool> condition) => Poll.Until(condition, TimeSpan.FromMinutes(1), description);

    public static bool HasProblem(LabNode node, string text) => node.Pbm("status", "show").Output.Contains(text, StringComparison.Ordinal);

    public static void Command(LabNode node, params string[] arguments)
    {
        var (status, output, error) = node.Pbm(arguments);
        Assert.True(status == 0, output + error);
    }

    public static void Reload(LabNode node, string settings)
    {
        LabSite.Configure(settings, node);
        Command(node, "config", "reload");
    }

    /// <summary>Returns the head of a response over TCP; empty if there is none.</summary>
    public static string ReadHead() =>
        Programs.RunIn("c", "curl", "-fiks", "-m", "10", "--noproxy", "*", "--resolve", $"lab.test:443:{V4}", "https://lab.test/").Output;

    public void Start(string settings = "")
    {
        foreach (var (host, address) in Nodes.Select(node => (node.Name, node.Address)).Append(("c", "10.77.0.1")))
            Ip(host, "addr", "add", $"{LabSite.Ipv6Of(address)}/64", "dev", "eth0", "nodad");
        // A strict reverse-path filter must accept the datagrams that a peer relays.
        foreach (var node in Nodes)
            Run(node.Name, "sysctl", "-qw", "net.ipv4.conf.all.rp_filter=1");
        string[] origin = ["python3", "-B", Script("origin.py"), "10.77.0.1", LabNetwork.StateFolder];
        Shell.Start(PathOf("origin.log"), "ip", ["netns", "exec", LabNetwork.NamespaceOf("c"), .. origin]).Dispose();
        WriteCertificate();
        _cluster.CreateKey();
        _cluster.Start($$"""
            ha.cluster.seeds = {{_cluster.Seeds}}
            ha.node.threads = 2
            ha.vips.web { id = 51, addresses = ["{{V4}}/24", "{{V6}}/64"], drain-timeout = 10m }
            ha.site-defaults.http3 = on
            ha.sites."lab.test" { to = "10.77.0.1:8080", certificate = "{{PathOf("lab.pem")}}" }
            {{settings}}

            """);
        _cluster.Await("the nodes have started", () => Nodes.All(node => File.Exists(node.Log) && HasLogged(node, $"{node.Name} serves")));
        _cluster.Await("the site is served", () => LabSite.IsOneCluster(Nodes) && Owner is not null && ReadHead().Length > 0);
    }

    public static bool HasLogged(LabNode node, string text) => File.ReadAllText(node.Log).Contains(text, StringComparison.Ordinal);

    public void Move(LabNode to)
    {
        Command(to, "vip", "move", "-vip", "web", "-node", to.Name);
        Await($"{to.Name} owns the VIP", () => Owner == to);
    }

    public void Dispose()
    {
        foreach (var node in Nodes.Where(node => File.Exists(node.Log)))
            _log.WriteLine($"{node.Name}:\n{string.Join('\n', File.ReadLines(node.Log).TakeLast(60))}");
        _cluster.Dispose();
        _lab.Dispose();
        _key.Dispose();
    }

    private void WriteCertificate()
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("lab.test");
        var request = new CertificateRequest("CN=lab.test", _key, HashAlgorithmName.SHA256) { CertificateExtensions = { names.Build() } };
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(60));
        File.WriteAllText(PathOf("lab.pem"), $"{certificate.ExportCertificatePem()}\n{_key.ExportPkcs8PrivateKeyPem()}\n");
    }
}
