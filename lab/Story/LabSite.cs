using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Story;

/// <summary>A running lab: nodes, a client, a watcher, two web servers per node, and what a scenario asks of them.</summary>
public sealed class LabSite : IDisposable
{
    public const string Client = "client";

    /// <summary>Another machine, which floats no address and runs no service.</summary>
    public const string Watcher = "watcher";

    public const string WatcherAddress = "10.77.0.2";

    private const int ServicePort = 80;
    private const int SecurePort = 443;

    /// <summary>Between two connections to an address. Six clients that never rest would keep the processors from a node that starts.</summary>
    private static readonly TimeSpan ProbePause = TimeSpan.FromMilliseconds(20);

    private LabSite(IReadOnlyList<LabNode> nodes, IReadOnlyList<string> addresses)
    {
        Nodes = nodes;
        Addresses = addresses;
    }

    public IReadOnlyList<LabNode> Nodes { get; }

    /// <summary>The virtual addresses that the configuration floats.</summary>
    public IReadOnlyList<string> Addresses { get; }

    /// <summary>Makes the network and starts the web servers; the nodes are configured but not yet started.</summary>
    /// <param name="programs">Folder that has haactors, pbm and lab.</param>
    /// <param name="ownClusterNetwork">The cluster talks over a second network, the addresses float on the first.</param>
    /// <param name="ipv6">Every VIP has an IPv6 address beside its first, <see cref="Ipv6Of"/>.</param>
    public static LabSite Create(string programs, int nodes, int addresses, bool ownClusterNetwork = false, bool ipv6 = false)
    {
        var names = Enumerable.Range(1, nodes).Select(i => $"h{i}").ToList();
        var hosts = names.ToDictionary(name => name, name => $"{NodeAddress(name)}/24");
        hosts[Client] = "10.77.0.1/24";
        hosts[Watcher] = $"{WatcherAddress}/24";
        LabNetwork.Create(hosts);

        var virtualAddresses = Enumerable.Range(101, addresses).Select(i => $"10.77.0.{i}").ToList();
        var site = new LabSite(
            [.. names.Select(name => new LabNode(name, NodeAddress(name), programs, ownClusterNetwork ? ClusterAddress(name) : null))], virtualAddresses);
        File.WriteAllText(Shared, ClusterConfig.Text(
            site.Nodes, [.. virtualAddresses.Select(address => ipv6 ? new[] { $"{address}/24", $"{Ipv6Of(address)}/64" } : [$"{address}/24"])]));
        foreach (var (host, address) in ipv6 ? hosts : [])
            Shell.Run("ip", "-n", LabNetwork.Namespace(host), "addr", "add", $"{Ipv6Of(address.Split('/')[0])}/64", "dev", "eth0", "nodad");

        Shell.Run(Path.Combine(programs, "haactors"), "cluster-key", ClusterKey);
        if (ownClusterNetwork)
            LabNetwork.AddSecondNetwork(names.ToDictionary(name => name, name => $"{ClusterAddress(name)}/24"));

        foreach (var node in site.Nodes)
        {
            node.WriteConfig(Shared);
            Shell.Start(
                Path.Combine(LabNetwork.StateFolder, $"{node.Name}-web.log"),
                "ip", "netns", "exec", LabNetwork.Namespace(node.Name), Path.Combine(programs, "lab"), "serve", node.Name,
                $"{node.Address}:{ClusterConfig.FirstServerPort}", $"{node.Address}:{ClusterConfig.FirstServerPort + 1}").Dispose();
        }

        // They are there before the nodes, as on most machines, and do not take processors from their start.
        foreach (var node in site.Nodes)
        {
            for (var left = 300; ConnectProbe.Fetch(node.Name, node.Address, ClusterConfig.FirstServerPort) is null; left--)
            {
                if (left == 0)
                    throw new LabException($"{node.Name}: its web servers do not answer; their log: {Path.Combine(LabNetwork.StateFolder, $"{node.Name}-web.log")}");
                Thread.Sleep(100);
            }
        }

        return site;
    }

    /// <summary>The key of the nodes' cluster, which lies beside their files; it counts from a node's next start.</summary>
    public static string ClusterKey => Path.Combine(LabNetwork.StateFolder, "cluster.key");

    private static string Shared => Path.Combine(LabNetwork.StateFolder, "cluster.conf");

    /// <summary>Adds lines to the file that all nodes share, over which their own ones go.</summary>
    public static void Share(string lines) => File.AppendAllText(Shared, $"{lines}\n");

    /// <summary>Adds lines to every node's own file; for the next start.</summary>
    public void Configure(string lines)
    {
        foreach (var node in Nodes)
            Configure(lines, node);
    }

    /// <summary>What a frontend beside the first needs that takes the same clients over TLS.</summary>
    public static string AddTls()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=lab", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var file = Path.Combine(LabNetwork.StateFolder, "lab.pem");
        File.WriteAllText(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        return $"ha.frontends.secure {{ bind = [\"*:{SecurePort}\", \"[::]:{SecurePort}\"], mode = tcp, backend = app, tls.certificates = [\"{file}\"] }}";
    }

    /// <summary>Adds lines to one node's own file; for its next start or reload.</summary>
    public static void Configure(string lines, LabNode node) => node.WriteConfig(Shared, lines);

    /// <summary>The IPv6 address beside an IPv4 address of the lab.</summary>
    public static string Ipv6Of(string address) => $"fd77::{address.Split('.')[^1]}";

    /// <summary>Folder with the programs of an earlier version.</summary>
    public string EarlierPrograms { get; set; } = "";

    public LabNode Node(string name) => Nodes.First(node => node.Name == name);

    /// <summary>Which of the virtual addresses a machine's interface has now.</summary>
    public IReadOnlyList<string> Held(LabNode node) => Addresses.Where(Present(node).Contains).ToList();

    /// <summary>All addresses of a machine's interfaces, without those that only its loopback interface has.</summary>
    public static IReadOnlySet<string> Present(LabNode node)
    {
        // Who waits asks 20 times a second: a run of ip each time would keep a processor from the nodes.
        HashSet<string> present = [];
        NamespaceThread.Start(node.Name, () => present = [.. NetworkInterface.GetAllNetworkInterfaces()
            .Where(link => link.NetworkInterfaceType != NetworkInterfaceType.Loopback)
            .SelectMany(link => link.GetIPProperties().UnicastAddresses, (_, own) => own.Address.ToString())]).Join();
        return present;
    }

    /// <summary>Which machine holds each address; an address that nobody or more than one holds is left out.</summary>
    public IReadOnlyDictionary<string, string> Holders() =>
        Nodes.SelectMany(node => Held(node).Select(address => (address, node.Name)))
            .GroupBy(pair => pair.address)
            .Where(group => group.Count() == 1)
            .ToDictionary(group => group.Key, group => group.First().Name);

    /// <summary>How many addresses each named machine holds, as in 2/2/2, in the order of the names.</summary>
    public string Spread(params IEnumerable<LabNode> nodes)
    {
        var holders = Holders();
        return string.Join('/', nodes.Select(node => holders.Values.Count(name => name == node.Name)));
    }

    /// <summary>True if every address has one holder and the machines' shares differ by one at most.</summary>
    public bool IsEven(IReadOnlyCollection<LabNode> nodes)
    {
        var holders = Holders();
        var shares = nodes.Select(node => holders.Values.Count(name => name == node.Name)).ToList();
        return holders.Count == Addresses.Count && shares.Sum() == Addresses.Count && shares.Max() - shares.Min() <= 1;
    }

    /// <summary>As <see cref="IsEven"/>, of machines that the others cannot reach.</summary>
    public bool IsEvenAmong(IReadOnlyCollection<LabNode> nodes)
    {
        var shares = nodes.Select(node => Held(node).Count).ToList();
        return HoldAll(nodes) && shares.Sum() == Addresses.Count && shares.Max() - shares.Min() <= 1;
    }

    /// <summary>As <see cref="Spread"/>, of machines that the others cannot reach.</summary>
    public string SpreadAmong(IEnumerable<LabNode> nodes) => string.Join('/', nodes.Select(node => Held(node).Count));

    /// <summary>True if every address has a holder, or several, on these machines.</summary>
    public bool HoldAll(IEnumerable<LabNode> nodes) => nodes.SelectMany(Held).Distinct().Count() == Addresses.Count;

    /// <summary>True if each of the machines sees exactly all of them as members.</summary>
    public static bool IsOneCluster(IReadOnlyCollection<LabNode> nodes) => nodes.All(node =>
        Members(node) is var rows && rows.Count == nodes.Count && rows.All(row => row["status"] == "up"));

    /// <summary>The rows of <c>node show</c> but for those that are down: who died stays there.</summary>
    public static IReadOnlyList<IReadOnlyDictionary<string, string>> Members(LabNode node) => [.. node.Show("node").Where(row => row["status"] != "down")];

    /// <summary>True if the client sends to each address at the machine that holds it.</summary>
    public bool ClientKnowsHolders()
    {
        var (sentTo, holders) = (LabNetwork.Neighbours(Client), Holders());
        var hardware = Nodes.ToDictionary(node => node.Name, node => LabNetwork.HardwareAddress(node.Name));
        return Addresses.All(address => holders.TryGetValue(address, out var holder) && sentTo.GetValueOrDefault(address) == hardware[holder]);
    }

    /// <summary>What planned moves could leave on any of the machines.</summary>
    public string Traces() => string.Join('\n', Nodes.Select(node => LabNetwork.Traces(node.Name)));

    /// <summary>Cuts the cluster's port between two sets of nodes, and nothing else.</summary>
    public static void BlockClusterPort(IReadOnlyCollection<LabNode> some, IReadOnlyCollection<LabNode> others)
    {
        var list = string.Join(", ", others.Select(node => node.ClusterAddress));
        foreach (var node in some)
        {
            // Both ways: a node that still heard how the others gave it up would leave the cluster instead of going on alone.
            Nft(node, "add table ip lab\n" + Wall("entrance", "input", "saddr") + Wall("exit", "output", "daddr"));
        }

        string Wall(string chain, string hook, string end) =>
            $"add chain ip lab {chain} {{ type filter hook {hook} priority 0; }}\n"
            + $"add rule ip lab {chain} ip {end} {{ {list} }} tcp dport 4053 drop\nadd rule ip lab {chain} ip {end} {{ {list} }} tcp sport 4053 drop\n";
    }

    public static void UnblockClusterPort(IEnumerable<LabNode> some)
    {
        foreach (var node in some)
            Nft(node, "delete table ip lab");
    }

    /// <summary>What a client gets from the service behind an address; null if no answer within 2 s.</summary>
    /// <param name="host">The client, or another machine of the lab.</param>
    public static string? Fetch(string address, string host = Client) => ConnectProbe.Fetch(host, address, ServicePort);

    /// <summary>Connections to the service that a machine has at this moment.</summary>
    public static int ConnectionsOf(LabNode node) => Shell.Run(
        "ip", "netns", "exec", LabNetwork.Namespace(node.Name), "ss", "-Htn", "state", "established", "(", "sport", "=", $":{ServicePort}", "or", "sport", "=", $":{SecurePort}", ")").Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;

    /// <summary>Long connections from the client to the addresses, and short ones beside them.</summary>
    public static ConnectionCrowd Crowd(IReadOnlyList<string> addresses, int connections, TimeSpan? life) =>
        ConnectionCrowd.Start(Client, addresses, ServicePort, connections, life);

    /// <summary>The same over TLS, for which <see cref="AddTls"/> is there.</summary>
    public static ConnectionCrowd SecureCrowd(IReadOnlyList<string> addresses, int connections, TimeSpan? life) =>
        ConnectionCrowd.Start(Client, addresses, SecurePort, connections, life, tls: true);

    /// <summary>Pings from the client, one a millisecond to each address.</summary>
    public static PingProbe Ping(IReadOnlyList<string> addresses) => PingProbe.Start(Client, addresses);

    /// <summary>Measures while something happens: pings and connections from the client, answers to ARP from a third machine.</summary>
    public Observation Observe(Action happening)
    {
        var pings = PingProbe.Start(Client, Addresses);
        var connects = Addresses.Select(address => ConnectProbe.Start(Client, address, ServicePort, pause: ProbePause)).ToList();
        var arp = ArpWatch.Start(Watcher, WatcherAddress, Addresses);
        try
        {
            Thread.Sleep(TimeSpan.FromMilliseconds(300));    // a stretch of undisturbed service before it, so that a gap has two ends
            happening();
            Thread.Sleep(TimeSpan.FromMilliseconds(700));
        }
        finally
        {
            connects.ForEach(connect => connect.RequestStop());
            arp.RequestStop();
        }

        var tcp = connects.Select(connect => connect.Stop()).ToList();
        return new Observation(pings.Stop(), [.. tcp.Select(pair => pair.Connects)], [.. tcp.Select(pair => pair.Requests)], arp.Stop());
    }

    public void Dispose()
    {
        foreach (var node in Nodes)
            node.Dispose();
    }

    private static string NodeAddress(string name) => $"10.77.0.{10 + int.Parse(name[1..])}";

    private static string ClusterAddress(string name) => $"10.78.0.{10 + int.Parse(name[1..])}";

    private static void Nft(LabNode node, string script) => Shell.Run("ip", "netns", "exec", LabNetwork.Namespace(node.Name), "nft", script);
}

/// <summary>What the probers saw while something happened.</summary>
/// <param name="Pings">Per address.</param>
/// <param name="Connects">TCP connections that were accepted, per address.</param>
/// <param name="Requests">Requests over them that a server answered, per address; those to a dead server count until its check fails.</param>
/// <param name="DoubleAnswer">The address that two machines answered for the longest, and how long.</param>
public sealed record Observation(
    IReadOnlyList<Gap> Pings,
    IReadOnlyList<Gap> Connects,
    IReadOnlyList<Gap> Requests,
    (string Address, TimeSpan Longest) DoubleAnswer)
{
    public Gap WorstPing => Pings.MaxBy(gap => gap.Longest);
}
