using System.Net;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Operations;

/// <summary>A pair with every kind of entry, made by <c>invite</c> and <c>join</c>, and the commands that an operator types.</summary>
internal sealed class OperationsPair(ScenarioReporter reporter, LabSite site, OperationsServers servers)
{
    public const int DatabasePort = 6379;

    // openssl passwd -6 -salt lab secret
    private const string HashOfSecret = "$6$lab$U7tAWAwuXqp8cLACBQ35QTGF7uCjzzEs03e8FMoRiyZjDy8Zmzzuwa/SjTWQyNXGGhbJ0MiGct8p1pp/cO.GB0";

    /// <summary>Shortened, so that a deadline that should not exist expires within a step.</summary>
    public static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan AlertDelay = TimeSpan.FromSeconds(8);

    public static readonly string[] SharedSites = [.. Enumerable.Range(1, 30).Select(number => $"site{number:00}.test")];

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public string Vip => site.Addresses[0];

    public LabNode Owner =>
        site.GetNode(site.ReadHolders().GetValueOrDefault(Vip) ?? throw new LabException("the VIP has no single owner"));

    public LabNode Standby => site.Nodes.Except([Owner]).Single();

    public void Start()
    {
        var (first, second) = (site.Nodes[0], site.Nodes[1]);
        var users = Path.Combine(LabNetwork.StateFolder, "users");
        File.WriteAllText(users, $"admin:{HashOfSecret}\n");
        File.WriteAllText(first.Config, $"""
            {Describe(users)}
            ha.node.name = {first.Name}
            ha.admin.http.bind = "127.0.0.1:{LabNode.PagesPort}"
            ha.admin.pbm.socket = "{SocketOf(first)}"

            """);
        first.UseStateFolder();
        first.Start();
        reporter.Require(Timeout, $"{first.Name} runs alone", () => LabSite.IsOneCluster([first]));

        var invitation = Run(first, "invite", "--vip", $"{Vip}/24", "--config", first.Config).Trim().Split(' ');
        second.UseStateFolder();
        Run(second, [.. invitation[1..], "--name", second.Name, "--config", second.Config]);
        // The machines of a lab share one file system.
        File.AppendAllText(second.Config, $"ha.admin.pbm.socket = \"{SocketOf(second)}\"\n");
        second.Start();
        RequirePair();
    }

    public void RequirePair() => reporter.Require(Timeout, "both nodes are members, and one owns the VIP", () =>
        LabSite.IsOneCluster(site.Nodes) && site.ReadHolders().Count == 1);

    /// <summary>Starts one client for each entry.</summary>
    public List<EntryClient> StartClients() =>
    [
        .. SharedSites.Select(name => Visit(name)),
        Visit("sticky.test"),
        Visit("folder.test", path: "/page.html"),
        Visit("php.test"),
        Visit("private.test", header: $"Authorization: Basic {Convert.ToBase64String("admin:secret"u8)}\r\n"),
        Visit("local", port: 7000),
        Visit("plain", port: 81),
        Visit("forwarded", port: 83),
        new("db", new IPEndPoint(IPAddress.Parse(Vip), DatabasePort), "SET key value\r\n", "+OK"),
    ];

    /// <summary>Appends a line to the cluster's configuration with <c>haactors edit</c>.</summary>
    public static void Edit(LabNode node, string line)
    {
        var file = Path.Combine(LabNetwork.StateFolder, "addition");
        File.WriteAllText(file, $"{line}\n");
        RunWith(node, [$"EDITOR=cat {file} >>"], "edit", "--config", node.Config);
    }

    public static void Upgrade(LabNode node) => Run(node, "upgrade", "--all", "--socket", SocketOf(node));

    /// <summary>Runs a command of the node, and returns its output and its warnings.</summary>
    /// <exception cref="LabException">The command has failed.</exception>
    public static string Command(LabNode node, params string[] arguments)
    {
        var (status, output, error) = Shell.Try("ip", node.BuildPbmArguments(arguments));
        return status == 0 ? output + error : throw new LabException($"{string.Join(' ', arguments)} on {node.Name}: {output}{error}");
    }

    private static string SocketOf(LabNode node) => Path.Combine(LabNetwork.StateFolder, $"{node.Name}.pbm");

    private static string Run(LabNode node, params string[] arguments) => RunWith(node, [], arguments);

    private static string RunWith(LabNode node, string[] environment, params string[] arguments) => Shell.Run(
        "ip",
        [
            "netns", "exec", LabNetwork.NamespaceOf(node.Name), "env", .. node.Environment, .. environment,
            Path.Combine(node.Programs, "haactors"), .. arguments,
        ]);

    private EntryClient Visit(string name, int port = 80, string path = "/", string header = "") =>
        new(name, new IPEndPoint(IPAddress.Parse(Vip), port), $"GET {path} HTTP/1.1\r\nHost: {name}\r\n{header}\r\n", "HTTP/1.1 200");

    private string Describe(string users) => $$"""
        ha.site-defaults.https = off
        ha.vip-defaults.drain-timeout = {{DrainTimeout.TotalSeconds}}s
        ha.alerts { webhook = "http://{{servers.Webhook.Endpoint}}/", delay = {{AlertDelay.TotalSeconds}}s }
        ha.sites {
          {{string.Join("\n  ", SharedSites.Select(name => $"\"{name}\".to = \"{servers.Shared.Endpoint}\""))}}
          "sticky.test"  { to = ["{{servers.Sticky[0].Endpoint}}", "{{servers.Sticky[1].Endpoint}}"], sticky = on }
          "private.test" { to = "{{servers.Sticky[0].Endpoint}}", backup = "{{servers.Sticky[1].Endpoint}}", password-file = "{{users}}" }
          "folder.test"  { root = "{{OperationsServers.Folder}}" }
          "php.test"     { root = "{{OperationsServers.Folder}}", php = "{{OperationsServers.Php}}" }
        }
        ha.services {
          db    { protocol = redis, to-nodes = {{OperationsServers.RedisPort}}, role = primary }
          local { listen = 7000, to-nodes = {{ClusterConfig.FirstServerPort}} }
        }
        ha.frontends.plain     { bind = "*:81", mode = http, backend = plain }
        ha.frontends.forwarded { bind = "*:83", mode = kernel, backend = forwarded }
        ha.backends.plain      { servers = ["{{servers.Plain.Endpoint}}"], check.inter = 1s }
        ha.backends.forwarded  { servers = ["{{servers.Plain.Endpoint}}"], check.inter = 1s }
        """;
}
