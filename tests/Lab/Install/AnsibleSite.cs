using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>Empty Debian machines lb1 to lb3, two web servers, and a controller that has installed the collection.</summary>
internal sealed partial class AnsibleSite : IDisposable
{
    public const string Vip = "10.0.0.100";

    public const string Configuration = $$"""
        ha.vips.main { id = 100, addresses = ["{{Vip}}/24"] }
        ha.site-defaults.https = off
        ha.sites.":80".to = ["10.0.0.21:8080", "10.0.0.22:8080"]

        """;

    private static readonly TimeSpan PlayTimeout = TimeSpan.FromMinutes(15);

    private readonly Dictionary<string, DebianMachine> _machines = [];
    private readonly List<string> _disks = [];
    private readonly IDisposable _hosts;
    private readonly ITestOutputHelper _output;
    private readonly string _path = "/usr/sbin:/usr/bin:/sbin:/bin";
    private readonly string _tree;

    public AnsibleSite(int debian, AnsibleRelease ansible, ITestOutputHelper output)
    {
        LabFixture.Require();
        var programs = ansible == AnsibleRelease.Debian ? "/usr/bin" : Path.Combine(PackageBuild.Root, "artifacts", "ansible-core", "bin");
        Assert.SkipUnless(File.Exists($"{programs}/ansible-playbook"), $"needs ansible-core in {programs}: ./ha test release installs it");
        _path = $"{programs}:{_path}";
        (_tree, _output, Package) = (PackageBuild.FindTree(debian), output, PackageBuild.FindPackages().Deb);
        _hosts = LabFixture.Hosts(
            ("lb1", "10.0.0.11/24"), ("lb2", "10.0.0.12/24"), ("lb3", "10.0.0.13/24"), ("s1", "10.0.0.21/24"), ("s2", "10.0.0.22/24"),
            ("client", "10.0.0.9/24"));
        Programs.Serve("s1", "s1", "10.0.0.21:8080");
        Programs.Serve("s2", "s2", "10.0.0.22:8080");
        // Not in the lab's folder, because /run may forbid programs.
        Folder = Directory.CreateTempSubdirectory("haactors-ansible-").FullName;
        File.Copy(DebianMachine.Script("ansible-ssh.sh"), Path.Combine(Folder, "ssh"));
        Shell.Run("chmod", "+x", Path.Combine(Folder, "ssh"));
        Write("ansible.cfg", $"""
            [defaults]
            inventory = hosts
            collections_path = collections
            log_path = ansible.log
            remote_user = root
            interpreter_python = /usr/bin/python3
            [ssh_connection]
            ssh_executable = {Folder}/ssh
            transfer_method = piped
            pipelining = true
            """);
        Write("site.yml", "- { hosts: lb, gather_facts: false, roles: [haactors.cluster.haactors] }");
        Write("cluster.conf.j2", Configuration);
        Variables["haactors_config"] = "{{ lookup('template', 'cluster.conf.j2') }}";
        Variables["haactors_package"] = Package;
        Assert.Equal(0, Control("ansible-galaxy", "collection", "install", Path.Combine(PackageBuild.Root, "ansible")).Status);
    }

    /// <summary>The controller's working directory.</summary>
    public string Folder { get; }

    public string Package { get; }

    /// <summary>The variables of the group lb.</summary>
    public JsonObject Variables { get; } = [];

    public DebianMachine this[string host] => _machines[host];

    public static string AddressOf(string host) => $"10.0.0.1{host[^1]}";

    /// <summary>Returns the status code of a request to the VIP.</summary>
    public static string StatusOf(string site, string user = "") => Programs.RunIn(
        "client", "curl", "--noproxy", "*", "-s", "-m", "20", "-o", "/dev/null", "-w", "%{http_code}", "-u", $"{user}:secret",
        "-H", $"Host: {site}", Vip).Output;

    public static void AwaitService() =>
        Poll.Until(() => ConnectProbe.Fetch("client", Vip, 80)?.StartsWith('s') == true, TimeSpan.FromMinutes(1), "the VIP is served");

    public void Write(string file, string text) => File.WriteAllText(Path.Combine(Folder, file), text);

    /// <summary>Runs each step under traffic to the VIP, of which nothing may fail.</summary>
    public void RunWithoutLoss(params Action<AnsibleSite>[] steps)
    {
        foreach (var step in steps)
            RunStep(step);
    }

    /// <summary>Boots machines that have only Python, and adds them to the inventory.</summary>
    public void Add(params string[] hosts)
    {
        foreach (var host in hosts)
        {
            _disks.Add(Directory.CreateDirectory(Path.Combine(LabNetwork.StateFolder, host)).FullName);
            Shell.Run("mount", "-t", "tmpfs", "-o", "mode=755", "machine", _disks[^1]);
            Boot(host);
            this[host].Run("apt-get install -qq --no-install-recommends python3 python3-apt; rm /etc/apt/apt.conf.d/yes");
        }

        var lines = _disks.Select(disk => Path.GetFileName(disk)).Select(host => $"{host} ansible_host={AddressOf(host)}\n");
        Write("hosts", $"[lb]\n{string.Concat(lines)}[web]\n10.0.0.21\n10.0.0.22\n");
    }

    public void Boot(string host)
    {
        _machines[host] = DebianMachine.Boot(_tree, host);
        Write(AddressOf(host), this[host].Init);
    }

    public void Halt(string host)
    {
        this[host].Run("systemctl stop haactors");
        Write(AddressOf(host), "");
        this[host].Dispose();
        _machines.Remove(host);
    }

    /// <summary>Makes a package of another version, and returns its path.</summary>
    /// <param name="program">Replaces the package's programs, unless it is empty.</param>
    public string Renumber(string version, string program = "")
    {
        PackageBuild.Run("sh", DebianMachine.Script("renumber.sh"), Package, version, Folder, program);
        return Path.Combine(Folder, $"haactors_{version}.deb");
    }

    /// <summary>Runs the role, and returns Ansible's output.</summary>
    /// <param name="status">Ansible's exit status: 2 for a failed host, and 4 for an unreachable one.</param>
    public string Play(int status = 0, params string[] options) => RunPlaybook("site.yml", status, options);

    /// <summary>Runs the role, which must change nothing.</summary>
    public void PlayWithoutChange(int status = 0, params string[] options) => Assert.DoesNotMatch(Changes(), Play(status, options));

    public string RunPlaybook(string playbook, int status, params string[] options)
    {
        Directory.CreateDirectory(Path.Combine(Folder, "group_vars"));
        Write("group_vars/lb.json", Variables.ToJsonString());
        var result = Control(["ansible-playbook", playbook, .. options]);
        Assert.True(result.Status == status, $"{playbook} {string.Join(' ', options)}: exit status {result.Status}\n{result.Output}");
        return result.Output;
    }

    /// <summary>Runs a program on the controller.</summary>
    public (int Status, string Output) Control(params string[] command)
    {
        var (status, output, error) = Shell.TryWithin(
            PlayTimeout,
            "ip",
            [
                "netns", "exec", LabNetwork.NamespaceOf("client"), "env", "-i", "-C", Folder, $"HOME={Folder}", $"MACHINES={Folder}",
                $"PATH={_path}", "LANG=C.UTF-8", .. command,
            ]);
        _output.WriteLine($"$ {string.Join(' ', command)}: exit status {status}");
        return (status, output + error);
    }

    /// <summary>Asserts that exactly these machines are one cluster, and returns its revision.</summary>
    public int ExpectCluster(params string[] hosts)
    {
        foreach (var host in hosts)
        {
            var rows = JsonNode.Parse(this[host].Run("haactors node show -o json"))!.AsArray();
            Assert.Equal(hosts.Select(name => $"{name} up false"), rows.Select(row => $"{row!["name"]} {row["status"]} {row["drained"]}"));
        }

        Assert.Single(hosts.Select(host => this[host].Run("cat /etc/haactors/cluster.key")).Distinct());
        AwaitService();
        return (int)JsonNode.Parse(this[hosts[0]].Run("haactors config history -o json"))!.AsArray()[^1]!["revision"]!;
    }

    public string ProcessOf(string host) => this[host].Run("systemctl show -P MainPID haactors").Trim();

    public string RunningVersionOf(string host) => this[host].Run($"readlink /proc/{ProcessOf(host)}/exe").Split('/')[^2];

    public void Dispose()
    {
        foreach (var (host, machine) in _machines)
        {
            _output.WriteLine($"{host}:\n{machine.Try("journalctl -u haactors -n 40 -o cat").Output}");
            machine.Dispose();
        }

        _disks.ForEach(disk => Shell.Try("umount", "--lazy", disk));
        _hosts.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private void RunStep(Action<AnsibleSite> step)
    {
        AwaitService();
        var probe = ConnectProbe.Start("client", Vip, 80, LabFixture.ResponseTimeout, pause: TimeSpan.FromMilliseconds(100));
        try
        {
            step(this);
        }
        finally
        {
            probe.RequestStop();
        }

        var (connects, requests) = probe.Stop();
        Assert.Equal((0, 0), (connects.Lost, requests.Lost));
    }

    [GeneratedRegex("changed=[1-9]")]
    private static partial Regex Changes();
}
