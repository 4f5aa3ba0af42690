using System.Text.Json;

namespace HaActors.Lab.Network;

/// <summary>
/// A switch and its hosts, built from network namespaces. The bridge and all links are inside the lab's namespaces, so the machine's own
/// network is untouched. Every name starts with <see cref="Prefix"/>.
/// </summary>
public static class LabNetwork
{
    private static readonly string DefaultName = Environment.GetEnvironmentVariable("HA_LAB") is { Length: > 0 } name ? name : "halab";

    private static readonly AsyncLocal<string?> ChosenName = new();

    private const string FirstInterface = "eth0";
    private const string SecondInterface = "eth1";

    /// <summary>
    /// The lab's alphanumeric name: the value of HA_LAB, or <c>halab</c>. Setting it affects the caller and the threads and tasks that it
    /// starts later, so that one process can run several labs concurrently.
    /// </summary>
    public static string Name
    {
        get => ChosenName.Value ?? DefaultName;
        set => ChosenName.Value = value;
    }

    /// <summary>The prefix of the lab's namespace names.</summary>
    public static string Prefix => $"{Name}-";

    /// <summary>Where the lab keeps configurations, logs and process ids while it runs.</summary>
    public static string StateFolder => $"/run/{Name}";

    private static string Switch => Prefix + "switch";

    /// <summary>Full namespace name of a host of the lab.</summary>
    public static string NamespaceOf(string host) => Prefix + host;

    /// <exception cref="LabException">The process does not run as root.</exception>
    public static void EnsureRoot()
    {
        if (Environment.UserName != "root")
            throw new LabException("the lab creates network namespaces: run it as root (CAP_SYS_ADMIN, CAP_NET_ADMIN)");
    }

    /// <exception cref="LabException">A lab with this name already exists.</exception>
    public static void EnsureNoLabExists()
    {
        ValidateName();
        if (ListNamespaces().Count > 0)
            throw new LabException("a lab already exists: remove it with ./ha lab down");
    }

    /// <summary>Creates the switch and one host for each dictionary entry. Each host has one interface, <c>eth0</c>.</summary>
    public static void Create(IReadOnlyDictionary<string, string> addressByHost)
    {
        EnsureNoLabExists();
        Directory.CreateDirectory(StateFolder);
        AddNamespace(Switch);
        DisableBridgeNetfilter();
        AddSwitch(BridgeOf(FirstInterface));
        foreach (var (host, address) in addressByHost)
        {
            AddNamespace(NamespaceOf(host));
            Connect(host, FirstInterface, address);
        }
    }

    /// <summary>Adds an interface with an address to a host and connects it to a switch.</summary>
    /// <param name="networkInterface"><c>eth0</c>, or <c>eth1</c> if there is a second network.</param>
    /// <param name="network">
    /// The name of the interface whose switch to connect to; null to use the switch that belongs to the new interface's name.
    /// </param>
    public static void Connect(string host, string networkInterface, string address, string? network = null)
    {
        var port = PortOf(host, networkInterface);
        RunIp("-n", Switch, "link", "add", "name", port, "type", "veth", "peer", "name", networkInterface, "netns", NamespaceOf(host));
        RunIp("-n", Switch, "link", "set", "dev", port, "master", BridgeOf(network ?? networkInterface), "up");
        SetDuplicateDetection(host, isOn: false, networkInterface);
        RunIp("-n", NamespaceOf(host), "addr", "add", address, "dev", networkInterface);
        RunIp("-n", NamespaceOf(host), "link", "set", networkInterface, "up");
    }

    /// <summary>Duplicate address detection (RFC 4862) is off at first, so that new IPv6 addresses are usable at once.</summary>
    public static void SetDuplicateDetection(string host, bool isOn, string networkInterface = FirstInterface)
    {
        var setting = $"/proc/sys/net/ipv6/conf/{networkInterface}/accept_dad";
        RunIp("netns", "exec", NamespaceOf(host), "sh", "-c", $"[ ! -w {setting} ] || echo {(isOn ? 1 : 0)} >{setting}");
    }

    /// <summary>Gives hosts a second interface, <c>eth1</c>, on a switch of its own.</summary>
    public static void AddSecondNetwork(IReadOnlyDictionary<string, string> addressByHost)
    {
        AddSwitch(BridgeOf(SecondInterface));
        foreach (var (host, address) in addressByHost)
            Connect(host, SecondInterface, address);
    }

    /// <summary>Moves an interface of some hosts to an isolated switch, or back.</summary>
    public static void SetPartitioned(IEnumerable<string> hosts, bool apart, string networkInterface = FirstInterface)
    {
        var split = $"{BridgeOf(networkInterface)}-split";
        if (apart)
            AddSwitch(split);

        foreach (var host in hosts)
            RunIp("-n", Switch, "link", "set", "dev", PortOf(host, networkInterface), "master", apart ? split : BridgeOf(networkInterface));

        if (!apart)
            RunIp("-n", Switch, "link", "del", "dev", split);
    }

    /// <summary>
    /// Ends every process in the lab's namespaces and removes the namespaces and the state. Harmless when there is no lab.
    /// </summary>
    public static void Remove()
    {
        ValidateName();
        var namespaces = ListNamespaces();
        foreach (var process in namespaces.SelectMany(ProcessesIn))
            LabNative.Signal(process, LabNative.SigKill);

        foreach (var name in namespaces)
            Shell.Try("ip", "netns", "del", name);

        if (Directory.Exists(StateFolder))
            Directory.Delete(StateFolder, recursive: true);
    }

    /// <summary>Rejects an unsafe lab name, because the name becomes part of a path that is deleted recursively.</summary>
    private static void ValidateName()
    {
        if (Name.Any(c => !char.IsAsciiLetterOrDigit(c)))
            throw new LabException($"HA_LAB = {Name}: must be letters and digits");
    }

    /// <summary>Runs nftables commands on the switch.</summary>
    public static void RunSwitchNft(string commands) => RunIp("netns", "exec", Switch, "nft", commands);

    /// <summary>Unplugs or plugs in a host's cable at the switch, so that the host loses or regains carrier.</summary>
    public static void SetCable(string host, bool plugged) =>
        RunIp("-n", Switch, "link", "set", "dev", host, plugged ? "up" : "down");

    /// <summary>
    /// Returns the current addresses of one family on a host's interface and its virtual MAC links; empty if the interface does not exist.
    /// </summary>
    public static IReadOnlySet<string> ReadAddresses(string host, bool v6 = false, string networkInterface = FirstInterface)
    {
        var (status, output, _) = Shell.Try("ip", "-n", NamespaceOf(host), v6 ? "-6" : "-4", "-json", "addr", "show");
        if (status != 0)
            return new HashSet<string>();

        using var json = JsonDocument.Parse(output);
        return json.RootElement.EnumerateArray()
            .Where(link =>
                Is(link, "ifname", networkInterface)
                || (Is(link, "link", networkInterface) && !Is(link, "ifname", FirstInterface) && !Is(link, "ifname", SecondInterface)))
            .SelectMany(link => link.GetProperty("addr_info").EnumerateArray())
            .Select(address => address.GetProperty("local").GetString()!)
            .ToHashSet();

        // Tests a field of a link in the JSON output of ip. The caller excludes the other veth interfaces. Their output has a "link" field
        // too, which can name the wrong interface: with -6, ip resolves the peer's index as if it were in this namespace.
        static bool Is(JsonElement link, string key, string wanted) => link.TryGetProperty(key, out var name) && name.GetString() == wanted;
    }

    /// <summary>
    /// Returns the network state that a planned VIP move could leave behind on a host: rules, routes, loopback addresses, interface filters
    /// and the ARP settings of eth0. Excludes the addresses of eth0 and the routes derived from them.
    /// </summary>
    public static string DumpHandoverState(string host) => string.Join(
        '\n',
        Shell.Run("ip", "-n", NamespaceOf(host), "rule"),
        Shell.Run("ip", "-n", NamespaceOf(host), "-6", "rule"),
        Shell.Run("ip", "-n", NamespaceOf(host), "route", "show", "table", "all", "dev", "lo"),
        Shell.Run("ip", "-n", NamespaceOf(host), "-6", "route", "show", "table", "all", "dev", "lo"),
        Shell.Run("ip", "-n", NamespaceOf(host), "route", "show"),
        Shell.Run("ip", "-n", NamespaceOf(host), "-o", "addr", "show", "dev", "lo"),
        Shell.Try("ip", "netns", "exec", NamespaceOf(host), "nft", "list", "ruleset", "netdev").Output,
        Shell.Run(
            "ip",
            "netns",
            "exec",
            NamespaceOf(host),
            "cat",
            "/proc/sys/net/ipv4/conf/eth0/arp_ignore",
            "/proc/sys/net/ipv4/conf/eth0/arp_announce"));

    /// <summary>
    /// Returns all rules, routes, addresses and packet filters of a host. They must be the same before a node starts and after it stops.
    /// </summary>
    public static string DumpNetworkState(string host) => string.Join(
        '\n',
        Shell.Run("ip", "-n", NamespaceOf(host), "rule"),
        Shell.Run("ip", "-n", NamespaceOf(host), "-6", "rule"),
        Shell.Run("ip", "-n", NamespaceOf(host), "route", "show", "table", "all"),
        Shell.Run("ip", "-n", NamespaceOf(host), "-o", "-4", "addr"),
        Shell.Run("ip", "-n", NamespaceOf(host), "-o", "-6", "addr"),
        Shell.Try("ip", "netns", "exec", NamespaceOf(host), "nft", "list", "ruleset").Output,
        DumpHandoverState(host));

    /// <summary>True if duplicate address detection (RFC 4862) is still running for an IPv6 address of the host.</summary>
    public static bool HasTentativeAddress(string host) =>
        Shell.Run("ip", "-n", NamespaceOf(host), "-6", "addr", "show", "tentative").Length > 0;

    /// <summary>Returns a host's neighbour table: MAC addresses by IP address.</summary>
    public static IReadOnlyDictionary<string, string> ReadNeighbours(string host)
    {
        using var json = JsonDocument.Parse(Shell.Run("ip", "-n", NamespaceOf(host), "-4", "-json", "neigh", "show", "dev", "eth0"));
        return json.RootElement.EnumerateArray()
            .Where(neighbour => neighbour.TryGetProperty("lladdr", out _))
            .ToDictionary(
                neighbour => neighbour.GetProperty("dst").GetString()!, neighbour => neighbour.GetProperty("lladdr").GetString()!);
    }

    /// <summary>Hardware address of a host's <c>eth0</c>.</summary>
    public static string HardwareAddress(string host) =>
        Shell.Run("ip", "netns", "exec", NamespaceOf(host), "cat", "/sys/class/net/eth0/address").Trim();

    /// <summary>Ids of the processes that run inside a host now.</summary>
    public static IEnumerable<int> ListProcesses(string host) => ProcessesIn(NamespaceOf(host));

    private static string BridgeOf(string networkInterface) => $"br-{networkInterface}";

    private static string PortOf(string host, string networkInterface) =>
        networkInterface == FirstInterface ? host : $"{host}-{networkInterface}";

    // Turns off bridge filtering. With br_netfilter loaded, a bridge passes each frame to the packet filter. A real switch does no such
    // work, and its CPU time would be charged to the hosts' programs.
    private static void DisableBridgeNetfilter() =>
        Shell.Run(
            "ip",
            "netns",
            "exec",
            Switch,
            "sh",
            "-c",
            "for hook in /proc/sys/net/bridge/bridge-nf-call-*; do [ ! -e $hook ] || echo 0 >$hook; done");

    private static void AddSwitch(string name)
    {
        RunIp("-n", Switch, "link", "add", "name", name, "type", "bridge", "stp_state", "0", "forward_delay", "0");
        RunIp("-n", Switch, "link", "set", "dev", name, "up");
    }

    private static void AddNamespace(string name)
    {
        RunIp("netns", "add", name);
        RunIp("-n", name, "link", "set", "lo", "up");
    }

    private static List<string> ListNamespaces() =>
        Shell.Run("ip", "netns", "list")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(' ')[0])
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
            .ToList();

    private static IEnumerable<int> ProcessesIn(string name) =>
        Shell.Try("ip", "netns", "pids", name).Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(int.Parse);

    private static void RunIp(params string[] arguments) => Shell.Run("ip", arguments);
}
