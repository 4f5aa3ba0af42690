using System.Security.Cryptography.X509Certificates;
using HaActors.Lab.Https;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>Takes the package under systemd through what happens to a pair in its first year.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class FirstYearTests(ITestOutputHelper output) : IDisposable
{
    private const string Lb1 = "lb1", Lb2 = "lb2", Vip = "10.0.0.100", Shop = "shop.example.com";
    private const string Config = "/etc/haactors/node.conf", Users = "/etc/haactors/htpasswd", Live = $"/etc/letsencrypt/live/{Shop}";

    // The password is "secret".
    private const string Hash = "$5$salt$kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6";

    private const string Sites = $$"""
        ha.sites."{{Shop}}" { to = "10.0.0.21:8080", certificate = "{{Live}}/fullchain.pem" }
        ha.sites."admin.example.com" { to = "10.0.0.21:8080", https = off, password-file = "{{Users}}" }

        """;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly TestCa _ca = new();
    private readonly Dictionary<string, DebianMachine> _machines = [];
    private readonly Dictionary<string, string> _addresses = new() { [Lb1] = "10.0.0.11", [Lb2] = "10.0.0.12" };
    private string _serial = "";

    private HttpsClient Client => new("client", Shop, _ca.CaFile) { ReconnectsOnRequest = true };

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void Pair_keeps_its_clients_and_every_change_from_the_join_to_the_retirement_of_the_first_node()
    {
        LabFixture.Require();
        Assert.SkipUnless(Directory.Exists(PackageBuild.Tree), "needs a Debian tree: ./ha test release makes it if a mirror is reachable");
        var (deb, _) = PackageBuild.FindPackages();
        using var hosts = LabFixture.Hosts((Lb1, "10.0.0.11/24"), (Lb2, "10.0.0.12/24"), ("s1", "10.0.0.21/24"), ("client", "10.0.0.9/24"));
        Programs.Serve("s1", "s1", "10.0.0.21:8080");
        try
        {
            OnBoth(host => Install(host, deb));
            StartFirstNode();
            UnderTraffic("join", _addresses[Lb1], Join);
            Step("an edit, a renewal and a deleted user", ChangeTextAndFiles);
            Step("a rewritten file", () => OnBoth(RewriteFile));
            Step("a reboot of each", () => OnBoth(host => Reboot(host, () => { })));

            OnBoth(Halt);
            OnBoth(Boot);
            ExpectAllChanges();

            Step("a new address", () => Reboot(Lb1, () => ChangeAddress(Lb1, "10.0.0.13")));
            Step("an upgrade", () => Upgrade(deb));
            Step("the retirement", Retire);
        }
        finally
        {
            foreach (var (host, machine) in _machines)
            {
                output.WriteLine($"{host}:\n{machine.Try("journalctl -u haactors -n 60 -o cat; haactors status").Output}");
                machine.Dispose();
            }

            OnBoth(host => Shell.Try("umount", "--lazy", DiskOf(host)));
        }
    }

    private static void OnBoth(Action<string> action) => Array.ForEach([Lb1, Lb2], action);

    private static string DiskOf(string host) => Path.Combine(LabNetwork.StateFolder, host);

    private static string StatusOf(string site, string address, string user) => Shell.Try(
        "ip", "netns", "exec", LabNetwork.NamespaceOf("client"), "curl", "--noproxy", "*", "-s", "-m", "10", "-o", "/dev/null",
        "-w", "%{http_code}", "-u", $"{user}:secret", "-H", $"Host: {site}.example.com", address).Output;

    private void Install(string host, string deb)
    {
        Shell.Run("mount", "-t", "tmpfs", "-o", "mode=755", "machine", Directory.CreateDirectory(DiskOf(host)).FullName);
        Boot(host);
        Shell.Run("sh", DebianMachine.Script("older.sh"), deb, _machines[host].Home);
        _machines[host].Run("apt install ./haactors_*.deb; rm haactors_*.deb; mkdir -p /etc/haactors");
        _machines[host].Write(Users, $"alice:{Hash}\nbob:{Hash}\n");
    }

    private void StartFirstNode()
    {
        IssueCertificate(Lb1, number: 1);
        _machines[Lb1].Write(Config, Sites);
        Run(Lb1, "haactors check; systemctl enable --now haactors");
        Poll.Until(() => StatusOf("admin", _addresses[Lb1], "bob") == "200", WaitTimeout, "the first node serves");
    }

    private void Join()
    {
        var invitation = Run(Lb1, $"haactors invite --vip {Vip}/24").Split('\n');
        Run(Lb2, invitation.Single(line => line.StartsWith("haactors join ", StringComparison.Ordinal)));
        Poll.Until(() => StatusOf("admin", Vip, "bob") == "200", WaitTimeout, "the VIP is served");
    }

    private void ChangeTextAndFiles()
    {
        AddSite(Lb2, "wiki");
        IssueCertificate(Lb1, number: 2);
        Poll.Until(() => Client.FetchSerialNumber(_addresses[Lb2]) == _serial, WaitTimeout, "lb2 has the renewed certificate");
        Run(Lb1, $"sed -i /^bob/d {Users}; systemctl reload haactors");
        // The file on lb2 still has the user.
        Run(Lb2, $"touch {Users}; systemctl reload haactors");
    }

    private void RewriteFile(string host)
    {
        _machines[host].Write(Config, Sites);
        Run(host, "haactors check; systemctl reload haactors; systemctl restart haactors");
        ExpectAllChanges();
    }

    private void Reboot(string host, Action whileDown)
    {
        Halt(host);
        whileDown();
        Boot(host);
        ExpectAllChanges();
    }

    private void Boot(string host) => _machines[host] = DebianMachine.Boot(PackageBuild.Tree, host);

    private void Halt(string host)
    {
        Run(host, "systemctl stop haactors");
        _machines[host].Dispose();
        _machines.Remove(host);
    }

    private void ChangeAddress(string host, string address)
    {
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(host), "address", "del", $"{_addresses[host]}/24", "dev", "eth0");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(host), "address", "add", $"{address}/24", "dev", "eth0");
        _addresses[host] = address;
    }

    private void Upgrade(string deb)
    {
        OnBoth(host => _machines[host].Copy(deb, "/root"));
        OnBoth(host => Run(host, "apt install ./haactors_*.deb"));
        Run(Lb2, "haactors upgrade --all");
        OnBoth(host => Assert.DoesNotContain("/0.0.1/", Run(host, "readlink /proc/$(systemctl show -P MainPID haactors)/exe")));
    }

    private void Retire()
    {
        Run(Lb1, "haactors vip move main lb1");
        Poll.Until(() => LabNetwork.ReadAddresses(Lb1).Contains(Vip), WaitTimeout, "lb1 has the VIP");
        Run(Lb1, "haactors vip release main; haactors leave");
        _addresses.Remove(Lb1);
        Assert.NotEqual(0, _machines[Lb1].Try("systemctl restart haactors").Status);
        Assert.DoesNotContain(Vip, LabNetwork.ReadAddresses(Lb1));

        AddSite(Lb2, "blog");
        IssueCertificate(Lb2, number: 3);
        Poll.Until(() => Client.FetchSerialNumber(Vip) == _serial, WaitTimeout, "lb2 has taken over the renewals");
        Assert.Equal("200", StatusOf("blog", Vip, "alice"));
    }

    private void AddSite(string host, string name)
    {
        _machines[host].Write("/srv/site", $"ha.sites.\"{name}.example.com\" {{ to = \"10.0.0.21:8080\", https = off }}\n");
        Run(host, "EDITOR='cat /srv/site >>' haactors edit </dev/null");
    }

    /// <summary>Stores a certificate as certbot does: numbered files in an archive, and links that are replaced one by one.</summary>
    private void IssueCertificate(string host, int number)
    {
        const string Archive = $"/etc/letsencrypt/archive/{Shop}";
        var issued = _ca.Issue(Shop);
        Run(host, $"mkdir -p -m 700 {Archive} {Live}");
        foreach (var (name, file) in new[] { ("privkey", issued.Key), ("fullchain", issued.Certificate) })
        {
            _machines[host].Write($"{Archive}/{name}{number}.pem", File.ReadAllText(file));
            Run(host, $"ln -sf ../../archive/{Shop}/{name}{number}.pem {Live}/{name}.pem");
        }

        using var certificate = X509CertificateLoader.LoadCertificateFromFile(issued.Certificate);
        _serial = certificate.GetSerialNumberString();
    }

    private void ExpectAllChanges()
    {
        var isHealthy = $"test $(haactors node show -o json | grep -c '\"status\":\"up\"') = {_addresses.Count}; haactors status --check";
        foreach (var host in _addresses.Keys)
            Poll.Until(() => _machines[host].Try(isHealthy).Status == 0, WaitTimeout, $"the status of {host} is good");
        foreach (var address in _addresses.Values.Append(Vip))
        {
            Assert.Equal(_serial, Client.FetchSerialNumber(address));
            Assert.Equal("200", StatusOf("wiki", address, "alice"));
            Assert.Equal(("200", "401"), (StatusOf("admin", address, "alice"), StatusOf("admin", address, "bob")));
        }
    }

    private void Step(string name, Action action) => UnderTraffic(name, Vip, action + ExpectAllChanges);

    private void UnderTraffic(string name, string address, Action action)
    {
        var (requests, failures) = Client.Load([address], action);
        output.WriteLine($"{name}: {failures.Count} of {requests} requests failed");
        Assert.Empty(failures);
    }

    private string Run(string host, string commands)
    {
        var printed = _machines[host].Run(commands);
        output.WriteLine($"{host}# {commands}\n{printed}");
        return printed;
    }
}
