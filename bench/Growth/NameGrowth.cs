using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Host.ListedNames;
using HaActors.Lab.Https;
using HaActors.Lab.Network;
using HaActors.Net.Model.Tls;

namespace HaActors.Bench.Growth;

/// <summary>Measures a pair with many listed names. Their certificates are stored beforehand, and Pebble issues new ones.</summary>
internal sealed class NameGrowth(LabCluster pair, Pebble ca, int size)
{
    private const string CaAddress = "10.77.0.2", Site = "app.test";
    private const int WarmUps = 2, Rounds = 5;

    // Longer than the writes and messages that follow an order.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(1);

    private readonly OrderedDictionary<string, double> _results = [];

    private static string SeedRootFile => Path.Combine(LabNetwork.StateFolder, "seed-root.pem");

    public static void Measure(string programs)
    {
        var usual = Run(programs, 500);
        LabNetwork.Remove();
        var large = Run(programs, 5000);
        GrowthTable.PrintHeader("listed names", 500, 5000);
        foreach (var (name, value) in usual)
            GrowthTable.PrintRow(name, value, large[name]);
    }

    private static OrderedDictionary<string, double> Run(string programs, int size)
    {
        using var pair = LabCluster.Named(programs, "a", "b");
        pair.CreateNetwork(24, ("ca", $"{CaAddress}/24"));
        var ca = new Pebble("ca", CaAddress, pair.Nodes[0].Address, TimeSpan.FromDays(90), badNonces: 0, servesDns: true);
        var run = new NameGrowth(pair, ca, size);
        run.Configure();
        run.MeasureStart();
        run.MeasureAdditions();
        run.MeasureReturn();
        return run._results;
    }

    private static string NameOf(int number) => $"shop.customer{number}.test";

    private static string StateOf(LabNode node) => Path.Combine(LabNetwork.StateFolder, $"{node.Name}.state");

    private static string RecordsOf(LabNode node) => Path.Combine(StateOf(node), AcmeStore.FolderName, AcmeStore.ListedFolderName);

    private static void AwaitCertificate(string name, string rootFile, params LabNode[] nodes) => Wait.Until(
        $"the certificate of {name}",
        () => nodes.All(node => new HttpsClient("ca", name, rootFile).FetchSerialNumber(node.Address) is not null),
        nodes);

    private void Configure()
    {
        pair.CreateKey();
        pair.Configure($$"""
            {{LabCluster.SlowTimers}}
            {{ca.Config}}
            ha.cluster { key = "{{LabCluster.KeyFile}}", seeds = {{pair.Seeds}} }
            ha.sites."{{Site}}" { respond = 200, listed-names = [] }
            """);
        var stamp = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var certificates = IssueCertificates(stamp);
        var names = Enumerable.Range(1, size).Select(i => new ListedName(NameOf(i), Site, false, ListedName.Command, stamp, stamp));
        var stored = new NameFormat().Encode(new StoredNames(NameFormat.Version, [.. names], []));
        foreach (var node in pair.Nodes)
        {
            node.Environment.Add($"no_proxy={CaAddress}");
            node.UseStateFolder();
            File.WriteAllBytes(Path.Combine(StateOf(node), NameFormat.FileName), stored);
            Directory.CreateDirectory(RecordsOf(node));
            foreach (var each in certificates)
                File.WriteAllBytes(Path.Combine(RecordsOf(node), $"{each.Id}.json"), new AcmeFormat().Encode([each]));
        }
    }

    // The root is repeated in each chain, which gives that about the size of one from Let's Encrypt.
    private List<AcmeCertificate> IssueCertificates(long stamp)
    {
        var (from, to) = (DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(89));
        using ECDsa rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256), key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var rootRequest = new CertificateRequest("CN=seed", rootKey, HashAlgorithmName.SHA256);
        rootRequest.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var root = rootRequest.CreateSelfSigned(from, to);
        File.WriteAllText(SeedRootFile, root.ExportCertificatePem());
        var rest = string.Concat(Enumerable.Repeat($"\n{root.ExportCertificatePem()}", 5));
        var (publicKey, keyPem) = (new PublicKey(key), key.ExportPkcs8PrivateKeyPem());
        var signer = X509SignatureGenerator.CreateForECDsa(rootKey);
        return [.. Enumerable.Range(1, size).Select(NameOf).Select(Issue)];

        AcmeCertificate Issue(string name)
        {
            var request = new CertificateRequest(new X500DistinguishedName($"CN={name}"), publicKey, HashAlgorithmName.SHA256);
            var names = new SubjectAlternativeNameBuilder();
            names.AddDnsName(name);
            request.CertificateExtensions.Add(names.Build());
            using var leaf = request.Create(root.SubjectName, signer, from, to, RandomNumberGenerator.GetBytes(8));
            var id = new AcmeSettings([name], ca.DirectoryUrl) { IsListed = true }.Id;
            return new(id, new PemPair(leaf.ExportCertificatePem() + rest, keyPem), from, to) { Stamp = stamp, Author = "a" };
        }
    }

    private void MeasureStart()
    {
        var clock = Stopwatch.StartNew();
        Array.ForEach(pair.Nodes, node => node.Start(ca.ResolverWrapper));
        AwaitCertificate(NameOf(size), SeedRootFile, pair.Nodes);
        _results["start of both until the last name is served, elapsed ms"] = clock.Elapsed.TotalMilliseconds;
        AwaitCertificate(Site, ca.RootFile, pair.Nodes);
    }

    private void MeasureAdditions()
    {
        var rounds = Enumerable.Range(size + 1, WarmUps + Rounds).Select(MeasureAddition).ToList()[WarmUps..];
        _results["adding a name, ms per node"] = rounds.Select(each => each.Cpu).Order().ElementAt(Rounds / 2);
        _results["until both nodes have its certificate, elapsed ms"] = rounds.Select(each => each.Elapsed).Order().ElementAt(Rounds / 2);
        var meter = new CpuMeter(pair.Nodes);
        Thread.Sleep(TimeSpan.FromSeconds(4));
        _results["idle, % of a core per node"] = meter.Percent;
        _results["resident memory, MB"] = pair.Nodes[0].Resources().ResidentMegabytes;
    }

    private (double Cpu, double Elapsed) MeasureAddition(int number)
    {
        var meter = new CpuMeter(pair.Nodes);
        var clock = Stopwatch.StartNew();
        Shell.Run("ip", pair.Nodes[1].BuildPbmArguments("name", "add", Site, NameOf(number)));
        AwaitCertificate(NameOf(number), ca.RootFile, pair.Nodes);
        var elapsed = clock.Elapsed;
        Thread.Sleep(SettleTime);
        return (meter.Used.TotalMilliseconds, elapsed.TotalMilliseconds);
    }

    private void MeasureReturn()
    {
        var node = pair.Nodes[1];
        node.Stop();
        Directory.Delete(RecordsOf(node), recursive: true);
        File.Delete(Path.Combine(StateOf(node), NameFormat.FileName));
        var orders = ca.Orders;
        var clock = Stopwatch.StartNew();
        node.Start(ca.ResolverWrapper);
        AwaitCertificate(Site, ca.RootFile, node);
        _results["return without any name until it serves the site, ms"] = clock.Elapsed.TotalMilliseconds;
        Wait.Until(
            "all stored certificates",
            () => Directory.Exists(RecordsOf(node)) && Directory.GetFiles(RecordsOf(node)).Length >= size + WarmUps + Rounds,
            node);
        AwaitCertificate(NameOf(size), SeedRootFile, node);
        _results["the same until it has stored and serves all names, ms"] = clock.Elapsed.TotalMilliseconds;
        if (ca.Orders != orders)
            throw new BenchException("the returning node has ordered certificates that its peer has");
    }
}
