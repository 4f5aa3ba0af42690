using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Manual;

/// <summary>The network that the how-to pages assume: the node lb1, a client and stand-in servers.</summary>
internal sealed partial class HowToSite : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(40);

    private readonly IDisposable _hosts =
        LabFixture.Hosts(("lb1", "10.0.0.11/24"), ("client", "10.0.0.50/24"), ("servers", "10.0.0.21/24"));

    private readonly LabNode _node = new("lb1", "10.0.0.11", Programs.Folder);
    private readonly TestCa _ca = new();

    private static string Config => Relocate("/etc/haactors/node.conf");

    /// <summary>Replaces systemd, DNS and the system's trusted CAs. curl runs on the client unless it uses the loopback address.</summary>
    private string ShellPrelude => $$"""
        set -o pipefail
        cd {{LabNetwork.StateFolder}}
        PATH={{Programs.Folder}}:$PATH
        TOKEN=replace-this-with-your-own-secret
        pbm() { command pbm ./pbm.sock "$@"; }
        haactors() { [ "$1" = check ] || set -- ./pbm.sock "$@"; command haactors "$@"; }
        systemctl() { [ "$*" = "reload haactors" ] && kill -HUP {{_node.ProcessId}}; }
        journalctl() { tail -n 5 {{_node.Log}}; }
        curl() {
          local host={{LabNetwork.NamespaceOf("client")}}
          [[ $* != *127.0.0.1* ]] || host={{LabNetwork.NamespaceOf("lb1")}}
          ip netns exec $host curl -q -sS --noproxy '*' --max-time 10 --cacert {{_ca.CaFile}} \
            "$@" $(printf -- '--connect-to %s::10.0.0.11: ' {,www.,shop.}example.com)
        }
        """;

    public void Prepare()
    {
        foreach (var folder in new[] { "/etc/haactors/certs", "/etc/letsencrypt/live/example.com", "/var/log/haactors", "/run/app" })
            Directory.CreateDirectory(Relocate(folder));
        foreach (var name in new[] { "www.example.com", "shop.example.com" })
            Install(_ca.Issue(name), "/etc/haactors/certs", $"{name}.pem", $"{name}.pem.key");
        Install(_ca.Issue("example.com"), "/etc/letsencrypt/live/example.com", "fullchain.pem", "privkey.pem");
        Install(_ca.Issue("mail.example.com"), "/etc/haactors", "fullchain.pem", "fullchain.pem.key");
        File.WriteAllText(Relocate("/etc/haactors/users"), "alice:" + Shell.Run("openssl", "passwd", "-6", "secret"));
        File.WriteAllText(Relocate("/etc/haactors/maintenance.html"), "<h1>Back soon</h1>\n");
        var maps = HowToPage.All.Single(page => page.Name == "route-requests").Blocks("text");
        foreach (var (entries, name) in maps.Zip(["moved.map", "tenants.map"]))
            File.WriteAllText(Relocate($"/etc/haactors/{name}"), entries);
        // The default certificates replace those from a public CA.
        _node.Environment.Add($"SSL_CERT_FILE={_ca.CaFile}");
        File.WriteAllText(_node.Config, $"""
            ha.site-defaults.certificate = ["{Relocate("/etc/haactors/certs")}", "{Relocate("/etc/letsencrypt/live")}"]
            include "{Config}"
            ha.node.name = lb1
            ha.admin.pbm.socket = "{LabNetwork.StateFolder}/pbm.sock"
            """);

        var servers = LabNetwork.NamespaceOf("servers");
        foreach (var host in new[] { 12, 13, 22, 23, 31 })
            Shell.Run("ip", "-n", servers, "addr", "add", $"10.0.0.{host}/24", "dev", "eth0");
        // The stand-in also serves as the mail server on the node's own machine.
        Shell.Run(
            "ip", "netns", "exec", LabNetwork.NamespaceOf("lb1"), "nft",
            "add table ip mail; add chain ip mail own { type nat hook output priority 0; }; "
            + "add rule ip mail own ip daddr 10.0.0.11 tcp dport { 10025, 10110, 10143, 10587 } dnat to 10.0.0.12");
        var (script, socket) = (Path.Combine(HowToPage.Repository, "tests/Lab/Manual/servers.py"), Relocate("/run/app/http.sock"));
        var selfSigned = Relocate("/etc/haactors/server.pem");
        Shell.Run(
            "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=server",
            "-addext", "subjectAltName=DNS:shop.example.com", "-out", selfSigned, "-keyout", $"{selfSigned}.key");
        string[] arguments = [script, socket, selfSigned, Relocate("/etc/haactors/fullchain.pem")];
        Shell.Start($"{LabNetwork.StateFolder}/servers.log", "ip", ["netns", "exec", servers, "/usr/bin/python3", .. arguments]).Dispose();
        Poll.Until(() => File.Exists(socket), StartTimeout, "the stand-in servers listen (they need python3-grpcio)");
    }

    /// <summary>Activates an example's configuration by a reload. Examples with VIPs get a new node.</summary>
    public void Load(HowToExample example)
    {
        File.WriteAllText(Config, Relocate(example.Configuration));
        if (_node.IsRunning && !example.HasVips)
        {
            Follow(new HowToStep("pbm config reload", []));
            return;
        }

        if (_node.IsRunning)
            _node.Stop();
        _node.Start();
        Poll.Until(
            () => !_node.IsRunning || Run("test -S pbm.sock && pbm node show | grep -w up").Status == 0, StartTimeout, "the node starts");
        Assert.True(_node.IsRunning, string.Join('\n', File.ReadLines(_node.Log).TakeLast(10)));
    }

    /// <summary>Repeats a step until it matches, because health checks, logs and counters follow a change with a delay.</summary>
    public void Follow(HowToStep step)
    {
        var last = (Status: 0, Output: "");
        Poll.Until(Matches, StepTimeout, () => $"{step.Command} exited with {last.Status} and printed:\n{last.Output}");

        bool Matches()
        {
            last = Run(step.Command);
            return last.Status == 0 && step.Matches(last.Output);
        }
    }

    private (int Status, string Output) Run(string command)
    {
        var (status, output, error) = Programs.RunIn("lb1", "bash", "-c", $"{ShellPrelude}\n{Relocate(command)}");
        return (status, (output + error).Replace(LabNetwork.StateFolder, "", StringComparison.Ordinal));
    }

    public void Dispose()
    {
        _hosts.Dispose();
        _node.Dispose();
        _ca.Dispose();
    }

    private static void Install(IssuedCertificate issued, string folder, string certificate, string key)
    {
        File.Copy(issued.Certificate, Relocate($"{folder}/{certificate}"));
        File.Copy(issued.Key, Relocate($"{folder}/{key}"));
    }

    /// <summary>Moves the system paths in a text into the lab's folder.</summary>
    private static string Relocate(string text) => SystemPath().Replace(text, path => LabNetwork.StateFolder + path.Value);

    [GeneratedRegex(@"(?<![\w/])/(etc|run|var)/")]
    private static partial Regex SystemPath();
}
