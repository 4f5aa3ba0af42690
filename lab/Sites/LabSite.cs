using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Sites;

/// <summary>A running lab: nodes, a client, a watcher and two web servers per node, with helpers for scenarios.</summary>
public sealed class LabSite : IDisposable
{
    public const string Client = "client";

    /// <summary>An extra host that has no virtual address and runs no service.</summary>
    public const string Watcher = "watcher";

    public const string WatcherAddress = "10.77.0.2";

    public const int ServicePort = 80;
    private const int SecurePort = 443;

    /// <summary>The pause between connections to an address. Six clients without a pause would starve a starting node of CPU.</summary>
    private static readonly TimeSpan ProbePause = TimeSpan.FromMilliseconds(20);

    private LabSite(LabCluster cluster, IReadOnlyList<string> addresses)
    {
        Cluster = cluster;
        Addresses = addresses;
    }

    internal LabCluster Cluster { get; }

    public IReadOnlyList<LabNode> Nodes => Cluster.Nodes;

    /// <summary>The configured virtual addresses.</summary>
    public IReadOnlyList<string> Addresses { get; }

    /// <summary>Creates the network and starts the web servers. The nodes are configured but not yet started.</summary>
    /// <param name="programs">The folder that contains haactors, pbm and lab.</param>
    /// <param name="ownClusterNetwork">True to put cluster traffic on a second network, with the VIPs on the first.</param>
    /// <param name="ipv6">True to give every VIP an additional IPv6 address (<see cref="Ipv6Of"/>).</param>
    public static LabSite Create(string programs, int nodes, int addresses, bool ownClusterNetwork = false, bool ipv6 = false)
    {
        var cluster = new LabCluster(LabCluster.NodeNames(nodes).Select(name =>
            new LabNode(name, LabCluster.AddressOf(name), programs, ownClusterNetwork ? LabCluster.AddressOf(name, network: 78) : null)));
        var hosts = cluster.CreateNetwork(24, (Client, "10.77.0.1/24"), (Watcher, $"{WatcherAddress}/24"));

        var virtualAddresses = Enumerable.Range(101, addresses).Select(i => $"10.77.0.{i}").ToList();
        var site = new LabSite(cluster, virtualAddresses);
        cluster.Configure(ClusterConfig.Build(
            cluster,
            [.. virtualAddresses.Select(address => ipv6 ? new[] { $"{address}/24", $"{Ipv6Of(address)}/64" } : [$"{address}/24"])]));
        foreach (var (host, address) in ipv6 ? hosts : [])
        {
            Shell.Run(
                "ip", "-n", LabNetwork.NamespaceOf(host), "addr", "add", $"{Ipv6Of(address.Split('/')[0])}/64", "dev", "eth0", "nodad");
        }

        cluster.CreateKey();
        if (ownClusterNetwork)
            LabNetwork.AddSecondNetwork(site.Nodes.ToDictionary(node => node.Name, node => $"{node.ClusterAddress}/24"));

        foreach (var node in site.Nodes)
        {
            // As on a Docker host. A node then routes the packets that it does not accept, instead of dropping them.
            Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(node.Name), "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward");
            WebServer.Start(
                Path.Combine(programs, "lab"), node.Name, node.Name,
                $"{node.Address}:{ClusterConfig.FirstServerPort}", $"{node.Address}:{ClusterConfig.FirstServerPort + 1}");
        }

        return site;
    }

    /// <inheritdoc cref="LabCluster.KeyFile"/>
    public static string ClusterKey => LabCluster.KeyFile;

    /// <summary>Appends lines to the file that all nodes share. A node's own file overrides it.</summary>
    public static void AppendSharedConfig(string lines) => File.AppendAllText(LabCluster.DefaultSharedConfig, $"{lines}\n");

    /// <summary>For scenarios about what follows the removal of a silent node. Call it before the nodes start.</summary>
    public static void ShortenDownAfter() => AppendSharedConfig("ha.cluster.down-after = 3s");

    /// <summary>Adds lines to every node's own configuration file. They take effect when the node next starts.</summary>
    public void Configure(string lines)
    {
        foreach (var node in Nodes)
            Configure(lines, node);
    }

    /// <summary>Creates a certificate and returns the configuration of a second frontend that serves the same clients over TLS.</summary>
    public static string AddTls()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=lab", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var file = Path.Combine(LabNetwork.StateFolder, "lab.pem");
        File.WriteAllText(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        return $"ha.frontends.secure {{ bind = [\"*:{SecurePort}\", \"[::]:{SecurePort}\"], mode = tcp, backend = app, "
            + $"tls.certificates = [\"{file}\"] }}";
    }

    /// <summary>Adds lines to one node's own configuration file. They take effect when the node next starts or reloads.</summary>
    public static void Configure(string lines, LabNode node) => node.WriteConfig(LabCluster.DefaultSharedConfig, lines);

    /// <summary>Returns the IPv6 address paired with an IPv4 address of the lab.</summary>
    public static string Ipv6Of(string address) => $"fd77::{address.Split('.')[^1]}";

    /// <summary>Folder with the programs of an earlier version.</summary>
    public string EarlierPrograms { get; set; } = "";

    /// <summary>False if the kernel refuses the rules with which nodes relay connections after a VIP has moved.</summary>
    public bool HasRelay { get; private set; } = true;

    /// <summary>Configures the fast takeover that nodes choose on their own only if the relay works.</summary>
    public void RunWithoutRelay()
    {
        HasRelay = false;
        AppendSharedConfig("ha.vip-defaults.fast-takeover = on");
    }

    public LabNode GetNode(string name) => Cluster.GetNode(name);

    /// <summary>Returns the virtual addresses that are currently on a node's interface.</summary>
    public IReadOnlyList<string> VipsOn(LabNode node) => Addresses.Where(InterfaceAddresses(node).Contains).ToList();

    /// <summary>Returns the addresses on a node's interfaces, excluding the loopback interface.</summary>
    public static IReadOnlySet<string> InterfaceAddresses(LabNode node)
    {
        // Read the addresses without running ip: callers poll 20 times per second, and that many processes would take a whole CPU from the
        // nodes.
        HashSet<string> present = [];
        NamespaceThread.Start(node.Name, () => present = [.. NetworkInterface.GetAllNetworkInterfaces()
            .Where(link => link.NetworkInterfaceType != NetworkInterfaceType.Loopback)
            .SelectMany(link => link.GetIPProperties().UnicastAddresses, (_, own) => own.Address.ToString())]).Join();
        return present;
    }

    /// <summary>Maps each address to the node that holds it. Addresses with no holder or several are omitted.</summary>
    public IReadOnlyDictionary<string, string> ReadHolders() =>
        Nodes.SelectMany(node => VipsOn(node).Select(address => (address, node.Name)))
            .GroupBy(pair => pair.address)
            .Where(group => group.Count() == 1)
            .ToDictionary(group => group.Key, group => group.First().Name);

    /// <summary>Formats the number of addresses on each given node, in order, for example 2/2/2.</summary>
    public string DescribeDistribution(params IEnumerable<LabNode> nodes)
    {
        var holders = ReadHolders();
        return string.Join('/', nodes.Select(node => holders.Values.Count(name => name == node.Name)));
    }

    /// <summary>
    /// True if every address is on exactly one node, and the numbers of addresses on the given nodes differ by at most one.
    /// </summary>
    public bool IsBalanced(IReadOnlyCollection<LabNode> nodes)
    {
        var holders = ReadHolders();
        var shares = nodes.Select(node => holders.Values.Count(name => name == node.Name)).ToList();
        return holders.Count == Addresses.Count && shares.Sum() == Addresses.Count && shares.Max() - shares.Min() <= 1;
    }

    /// <summary>Like <see cref="IsBalanced"/>, for nodes that are partitioned from the others.</summary>
    public bool IsBalancedAmong(IReadOnlyCollection<LabNode> nodes)
    {
        var shares = nodes.Select(node => VipsOn(node).Count).ToList();
        return HoldAllVips(nodes) && shares.Sum() == Addresses.Count && shares.Max() - shares.Min() <= 1;
    }

    /// <summary>Like <see cref="DescribeDistribution"/>, for nodes that are partitioned from the others.</summary>
    public string DescribeDistributionAmong(IEnumerable<LabNode> nodes) => string.Join('/', nodes.Select(node => VipsOn(node).Count));

    /// <summary>True if every address is on at least one of the given nodes.</summary>
    public bool HoldAllVips(IEnumerable<LabNode> nodes) => nodes.SelectMany(VipsOn).Distinct().Count() == Addresses.Count;

    /// <summary>True if each of the given nodes lists exactly the given nodes as cluster members.</summary>
    public static bool IsOneCluster(IReadOnlyCollection<LabNode> nodes) => nodes.All(node =>
        ReadLiveMembers(node) is var rows && rows.Count == nodes.Count && rows.All(row => row["status"] == "up"));

    /// <summary>Returns the rows of <c>node show</c>, except those of dead nodes, which stay listed as down.</summary>
    public static IReadOnlyList<IReadOnlyDictionary<string, string>> ReadLiveMembers(LabNode node) =>
        [.. node.ShowTable("node").Where(row => row["status"] != "down")];

    /// <summary>True if the client's neighbour table maps each address to the node that holds it.</summary>
    public bool ClientArpMatchesHolders()
    {
        var (sentTo, holders) = (LabNetwork.ReadNeighbours(Client), ReadHolders());
        var hardware = Nodes.ToDictionary(node => node.Name, node => LabNetwork.HardwareAddress(node.Name));
        return Addresses.All(address =>
            holders.TryGetValue(address, out var holder) && sentTo.GetValueOrDefault(address) == hardware[holder]);
    }

    /// <summary>Returns the network state that planned VIP moves could leave behind, for all nodes.</summary>
    public string DumpHandoverState() => string.Join('\n', Nodes.Select(MoveLeftovers.Dump));

    /// <summary>Blocks the cluster port between two sets of nodes. All other traffic still passes.</summary>
    public static void BlockClusterPort(IReadOnlyCollection<LabNode> some, IReadOnlyCollection<LabNode> others)
    {
        var list = string.Join(", ", others.Select(node => node.ClusterAddress));
        foreach (var node in some)
        {
            // Block both directions. If a node received the message that the others had marked it as down, it would leave the cluster
            // instead of continuing alone.
            RunNft(node, "add table ip lab\n" + DropChain("entrance", "input", "saddr") + DropChain("exit", "output", "daddr"));
        }

        string DropChain(string chain, string hook, string end) =>
            $"add chain ip lab {chain} {{ type filter hook {hook} priority 0; }}\n"
            + $"add rule ip lab {chain} ip {end} {{ {list} }} tcp dport 4053 drop\n"
            + $"add rule ip lab {chain} ip {end} {{ {list} }} tcp sport 4053 drop\n";
    }

    public static void UnblockClusterPort(IEnumerable<LabNode> some)
    {
        foreach (var node in some)
            RunNft(node, "delete table ip lab");
    }

    /// <summary>Returns the response body from the service at an address; null if there is no response within 2 s.</summary>
    /// <param name="host">The client, or another lab host.</param>
    public static string? Fetch(string address, string host = Client) => ConnectProbe.Fetch(host, address, ServicePort);

    /// <summary>Returns the number of connections to the service port that are currently open on a node.</summary>
    public static int CountConnections(LabNode node) => Shell.Run(
        "ip", "netns", "exec", LabNetwork.NamespaceOf(node.Name), "ss", "-Htn", "state", "established", "(", "sport", "=",
        $":{ServicePort}", "or", "sport", "=", $":{SecurePort}", ")")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;

    /// <summary>Starts long-lived and short connections from the client to the addresses.</summary>
    public static ConnectionLoad StartLoad(IReadOnlyList<string> addresses, int connections, TimeSpan? lifetime) =>
        ConnectionLoad.Start(Client, addresses, ServicePort, connections, lifetime);

    /// <summary>Starts the same load over TLS. Requires <see cref="AddTls"/>.</summary>
    public static ConnectionLoad StartTlsLoad(IReadOnlyList<string> addresses, int connections, TimeSpan? lifetime) =>
        ConnectionLoad.Start(Client, addresses, SecurePort, connections, lifetime, tls: true);

    /// <summary>Starts pinging each address from the client once per millisecond.</summary>
    public static PingProbe StartPing(IReadOnlyList<string> addresses) => PingProbe.Start(Client, addresses);

    /// <summary>Runs an action while measuring pings and connections from the client, and ARP replies from the watcher.</summary>
    public Observation Observe(Action action)
    {
        var pings = PingProbe.Start(Client, Addresses);
        var connects = Addresses.Select(address => ConnectProbe.Start(Client, address, ServicePort, pause: ProbePause)).ToList();
        var arp = ArpConflictProbe.Start(Watcher, WatcherAddress, Addresses);
        try
        {
            Thread.Sleep(TimeSpan.FromMilliseconds(300));    // a gap is measured from a success, so let the probes succeed first
            action();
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

    public void Dispose() => Cluster.Dispose();

    private static void RunNft(LabNode node, string script) =>
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(node.Name), "nft", script);
}

/// <summary>The probe results during an action.</summary>
/// <param name="Pings">The ping results per address.</param>
/// <param name="Connects">The TCP connect results per address.</param>
/// <param name="Requests">The request results per address. Requests to a dead server count as lost until its check fails.</param>
/// <param name="LongestArpConflict">The address with the longest ARP conflict, and its duration.</param>
public sealed record Observation(
    IReadOnlyList<Gap> Pings,
    IReadOnlyList<Gap> Connects,
    IReadOnlyList<Gap> Requests,
    (string Address, TimeSpan Longest) LongestArpConflict)
{
    public Gap WorstPing => Pings.MaxBy(gap => gap.Longest);
}
