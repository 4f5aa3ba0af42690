using System.Text.Json.Nodes;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>Runs the role and the playbooks of <c>ansible/</c> against the package under systemd.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class AnsibleRoleTests(ITestOutputHelper output)
{
    private const string Users = "/srv/lb/users", Generated = "/srv/lb/blocked.list";

    // The password is "secret".
    private const string Hash = "$5$salt$kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6";
    private const string Token = "canary-0123456789abcdef0123456789abcdef";

    private const string Sites = AnsibleSite.Configuration + $$"""
        ha.sites."admin.example.com" { to = "10.0.0.21:8080", password-file = "{{Users}}" }
        ha.sites."api.example.com" { to = "10.0.0.21:8080", rules = ["set-header Authorization {{Token}}"] }
        ha.sites."app.example.com" { respond = 204, listed-names = [] }

        """;

    [Fact]
    public void Collection_passes_ansible_lint()
    {
        using var site = new AnsibleSite(debian: 12, AnsibleRelease.Debian, output);
        site.Control("cp", "-r", Path.Combine(PackageBuild.Root, "ansible"), "source");

        var (status, report) = site.Control(
            "env", "-C", "source", $"ANSIBLE_COLLECTIONS_PATH={site.Folder}/collections",
            "ansible-lint", "--offline", "--strict", "--profile", "production");

        Assert.True(status == 0, report);
    }

    [Theory]
    [InlineData(AnsibleRelease.Debian)]
    [InlineData(AnsibleRelease.Newest)]
    public void Three_empty_machines_become_one_cluster_from_a_dictionary(AnsibleRelease ansible)
    {
        using var site = new AnsibleSite(debian: 13, ansible, output);
        site.Add("lb1", "lb2", "lb3");
        site.Variables["haactors_config"] = JsonNode.Parse("""
            { "ha": { "vips": { "main": { "addresses": ["10.0.0.100/24"] } }, "site-defaults": { "https": false },
                      "sites": { ":80": { "to": "10.0.0.21:8080" }, "www.example.com": { "to": "10.0.0.22:8080" } } } }
            """);

        site.Play();

        Assert.Equal(1, site.ExpectCluster("lb1", "lb2", "lb3"));
    }

    [Theory]
    [InlineData(AnsibleRelease.Debian)]
    [InlineData(AnsibleRelease.Newest)]
    public void Pair_is_created_changed_extended_and_rebooted(AnsibleRelease ansible)
    {
        using var site = new AnsibleSite(debian: 12, ansible, output);
        site.Add("lb1", "lb2");
        site.Write("cluster.conf.j2", Sites);
        site.Variables["haactors_files"] = new JsonArray(new JsonObject { ["dest"] = Users, ["content"] = $"alice:{Hash}\nbob:{Hash}\n" });

        Assert.Matches("lb2 .* changed=[1-9]", site.Play(0, "--check", "--diff"));
        site["lb1"].Run("test ! -e /etc/haactors -a ! -e /usr/bin/haactors -a ! -e /srv/lb");
        ExpectNoSecret(site, site.Play(0, "--diff", "-vvv"));
        Assert.Equal(1, site.ExpectCluster("lb1", "lb2"));
        site["lb2"].Run("haactors name add app.example.com shop.example.org");

        site.RunWithoutLoss(
            each => each.PlayWithoutChange(), PreviewAndRollBack, OverwriteManualChanges, RestartForLocalKey, ContinueWithoutNode, Reboot,
            Deploy, DeployAsCanary);
        Assert.Equal("204", AnsibleSite.StatusOf("shop.example.org"));
        Assert.All(["lb1", "lb2", "lb3"], host => Assert.Contains("shop.example.org", site[host].Run("haactors name show")));
    }

    private static void ExpectNoSecret(AnsibleSite site, string log)
    {
        var key = site["lb1"].Run("cut -d: -f2 /etc/haactors/cluster.key").Trim();
        var journals = site["lb1"].Run("journalctl") + site["lb2"].Run("journalctl");
        Assert.All([key, Hash, Token], secret => Assert.DoesNotContain(secret, log + journals));
    }

    private static void PreviewAndRollBack(AnsibleSite site)
    {
        site.Write("cluster.conf.j2", Sites.Replace("21:8080\", rules", "21:9\", rules").Replace(Token, $"{Token}2"));
        var preview = site.Play(0, "--check", "--diff", "-vvv");
        Assert.Contains("10.0.0.21:8080 -> 10.0.0.21:9", preview);
        ExpectNoSecret(site, preview);

        var users = site.Variables["haactors_files"]![0]!;
        var before = $"{users["content"]}";
        users["content"] = $"{before}carol:{Hash}\n";
        Assert.Matches("(?s)no longer served: site api.example.com.*Rolled back to cluster revision 1", site.Play(2));
        users["content"] = before;
        Assert.All([site["lb1"], site["lb2"]], machine => Assert.Equal(before, machine.Run($"cat {Users}")));
        Poll.Until(() => AnsibleSite.StatusOf("api.example.com") == "200", "the site is served again");
        Assert.Equal(1, site.ExpectCluster("lb1", "lb2"));
    }

    private static void OverwriteManualChanges(AnsibleSite site)
    {
        const string Blocking = $"ha.sites.\"admin.example.com\".deny = [\"{Generated}\"]\n";
        site["lb2"].Write("/srv/site", "ha.sites.\"wiki.example.com\".to = \"10.0.0.21:8080\"\n");
        site["lb2"].Run($"EDITOR='cat /srv/site >>' haactors edit; EDITOR='sed -i /^bob/d' haactors edit {Users}");
        site["lb1"].Run($"echo 192.0.2.1 >{Generated}");
        site.Write("cluster.conf.j2", Sites + Blocking);

        var report = site.Play();
        Assert.Matches("(?s)restores revoked bob.*Warning: The change removed site wiki.example.com.*undoes cluster revision 2", report);
        Assert.Equal("200", AnsibleSite.StatusOf("admin.example.com", "bob"));

        // The later runs keep this version, although lb1 has another.
        site["lb2"].Run($"echo 10.0.0.9 >{Generated}; haactors config publish {Generated}");
    }

    private static void RestartForLocalKey(AnsibleSite site)
    {
        string[] hosts = ["lb1", "lb2"];
        var processes = hosts.Select(site.ProcessOf).ToList();
        site.Variables["haactors_local_config"] = "ha.log.level = debug";
        site.Play(0, "--limit", "lb2");
        Assert.Equal(processes, hosts.Select(site.ProcessOf));
        Assert.Contains("debug", site["lb2"].Run("haactors config show"));

        site.Variables["haactors_local_config"] = JsonNode.Parse("""{ "ha": { "node": { "threads": 1 } } }""");
        site.Play();
        Assert.All(hosts.Zip(processes), each => Assert.NotEqual(each.Second, site.ProcessOf(each.First)));
        site.ExpectCluster(hosts);
        Assert.Equal("403", AnsibleSite.StatusOf("admin.example.com", "bob"));
    }

    private static void ContinueWithoutNode(AnsibleSite site)
    {
        site.Halt("lb2");
        site.PlayWithoutChange(4);
        site.Add("lb3");
        Assert.Matches("down or unreachable: lb2.*haactors node forget", site.Play(2, "--limit", "lb3"));
        site["lb3"].Run("test ! -e /etc/haactors");

        site.Boot("lb2");
        site["lb1"].Run("haactors config export | haactors config apply - --dry-run --wait-for-nodes 2");
        site.Play(0, "--limit", "lb3");
        Assert.Equal("10.0.0.9", site["lb3"].Run($"cat {Generated}").Trim());
        site.ExpectCluster("lb1", "lb2", "lb3");
    }

    private static void Reboot(AnsibleSite site)
    {
        string[] hosts = ["lb1", "lb2"];
        foreach (var host in hosts)
            site[host].Run("printf '#!/bin/sh\\ntouch /run/reboot\\n' >/usr/local/sbin/shutdown; chmod +x /usr/local/sbin/shutdown");

        var play = Task.Run(() => site.RunPlaybook("haactors.cluster.reboot", 0, "-e", "haactors_group=lb", "--limit", "lb1,lb2"));
        foreach (var host in hosts)
        {
            var request = site[host].PathOf("/run/reboot");
            Poll.Until(() => play.IsCompleted || File.Exists(request), TimeSpan.FromMinutes(10), $"{host} reboots");
            Assert.Contains("\"drained\":true", site[host].Run($"haactors node show {host} -o json"));
            site.Halt(host);
            site.Boot(host);
        }

        play.GetAwaiter().GetResult();
        site.ExpectCluster("lb1", "lb2", "lb3");
    }

    private static void Deploy(AnsibleSite site)
    {
        const string ListDrained = "haactors lb show -o json | grep drain | grep -o 10[.]0[.]0[.]2. | uniq";
        site.Write("release.yml", $"- {{ shell: '{ListDrained} >>/srv/order', delegate_to: lb1 }}");
        const string Variables = "haactors_group=lb haactors_servers=web haactors_tasks=release.yml";

        Assert.Contains("10.0.0.21 is the last usable server", site.RunPlaybook("haactors.cluster.deploy", 2, "-e", Variables));
        site.RunPlaybook("haactors.cluster.deploy", 0, "-e", $"{Variables} haactors_allow_outage=true");

        Assert.Equal(["10.0.0.21", "10.0.0.22"], site["lb1"].Run("cat /srv/order").Trim().Split('\n'));
        Assert.DoesNotContain("drain", site["lb1"].Run("haactors lb show -o json"));
    }

    private static void DeployAsCanary(AnsibleSite site)
    {
        Run(0, requests: 5, timeout: "5m", "--check");
        Assert.DoesNotContain("drain", site["lb1"].Run("haactors lb show -o json"));

        Assert.Contains("too-little-traffic", Run(2, requests: 1_000_000, timeout: "1s"));
        Assert.Contains("drain", site["lb1"].Run("haactors lb show -o json"));

        Assert.Contains("has passed", Run(0, requests: 5, timeout: "5m", "-v"));
        Assert.DoesNotContain("drain", site["lb1"].Run("haactors lb show -o json"));

        string Run(int status, int requests, string timeout, params string[] more)
        {
            var options = $$"""{ "steps": [25, 50], "step-time": "1s", "min-requests": {{requests}}, "timeout": "{{timeout}}" }""";
            string[] arguments =
            [
                "-e", "haactors_group=lb haactors_servers=10.0.0.22 haactors_tasks=release.yml haactors_canary=true",
                "-e", $$"""{ "haactors_canary_options": {{options}} }""", .. more,
            ];
            return site.RunPlaybook("haactors.cluster.deploy", status, arguments);
        }
    }
}
