using HaActors.Lab.Https;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>The programs of packaging/dns, with BIND and with a stand-in for Cloudflare. The hosts reach no resolver.</summary>
[Trait("Tier", "Release")]
public sealed class DnsProgramTests
{
    private const string Address = "10.77.0.11", DnsAddress = "10.77.0.2", Api = "http://127.0.0.1:8787";
    private const string Name = "_acme-challenge.www.sub.example.test";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private static readonly string Repository = Path.GetFullPath("../..", Programs.Folder);

    private static string Folder => LabNetwork.StateFolder;

    [SkippableFact]
    public void Wildcard_is_issued_through_BIND_and_serves_the_sites_below_it()
    {
        using var hosts = LabFixture.Hosts(("a", $"{Address}/24"), ("dns", $"{DnsAddress}/24"));
        StartBind();
        // The node may run programs as an account that cannot read the repository.
        File.Copy($"{Repository}/packaging/dns/nsupdate", $"{Folder}/nsupdate");
        var ca = new Pebble("dns", DnsAddress, Address, TimeSpan.FromDays(6), dnsPort: 53);
        using var node = new LabNode("a", Address, Programs.Folder) { Environment = { $"no_proxy={DnsAddress}" } };
        node.UseStateFolder();
        Programs.Start($$"""
            {{ca.Config}}
            ha.sites."*.example.test" {
              aliases = [example.test]
              acme { dns-program = [/bin/sh, "{{Folder}}/nsupdate", "{{Folder}}/dns.key", {{DnsAddress}}], dns-wait = 0s }
            }
            ha.sites."shop.example.test".respond = 200
            """, node);

        Poll.Until(() => Fetch("shop") == "200", WaitTimeout, "the certificate is issued");
        Assert.Equal("404", Fetch("other"));
        Assert.Equal(1, ca.Certificates);
        Assert.Empty(Dig("_acme-challenge.example.test"));

        string Fetch(string host) => Programs.RunIn(
            "dns", "curl", "-s", "--noproxy", "*", "--connect-to", $"::{Address}:", "--cacert", ca.RootFile, "-o", "/dev/null",
            "-w", "%{http_code}", $"https://{host}.example.test/").Output;
    }

    [SkippableFact]
    public void Nsupdate_changes_records_by_value_and_reports_failures()
    {
        using var hosts = LabFixture.Hosts(("dns", $"{DnsAddress}/24"));
        StartBind();
        string[] program = ["nsupdate", $"{Folder}/dns.key", DnsAddress, "53"];

        AddTwoValuesAndRemoveOne(program);

        Assert.Equal("\"-one_more\"", Dig(Name));
        Assert.Contains("is a CNAME", Run(1, [.. program, "present", "_acme-challenge.alias.example.test.", "a"]));
        Assert.Contains("invalid character", Run(1, [.. program, "present", Name, "a b"]));
        Run(1, [.. program, "present", "_acme-challenge.other.test.", "a"]);
        WriteKey();
        Assert.Contains("BADSIG", Run(1, [.. program, "present", Name, "a"]));
    }

    [SkippableFact]
    public void Cloudflare_finds_the_nearest_zone_and_changes_records_by_value_and_reports_failures()
    {
        using var hosts = LabFixture.Hosts(("dns", $"{DnsAddress}/24"));
        Start("python3", $"{Repository}/tests/Lab/Counterparts/cloudflare.py");
        string[] list = ["curl", "-s", "--noproxy", "*", $"{Api}/records"];
        Poll.Until(() => Programs.RunIn("dns", list).Status == 0, WaitTimeout, "the stand-in listens");
        var token = $"{Folder}/token";
        File.WriteAllText(token, "good-token\r\n");
        string[] program = ["cloudflare", token, $"{Api}/v4"];

        AddTwoValuesAndRemoveOne(program);

        Assert.Equal($"child {Name} TXT \"-one_more\"", Programs.RunIn("dns", list).Output.Trim());
        Assert.Contains("no active zone", Run(1, [.. program, "present", "_acme-challenge.other.test.", "a"]));
        Assert.Contains("unexpected response", Run(1, ["cloudflare", token, $"{Api}/down", "present", Name, "a"]));
        File.WriteAllText(token, "old-token");
        Assert.Equal("Cloudflare: Invalid access token (9109), for GET zones", Run(1, [.. program, "present", Name, "a"]));
    }

    // Another node may repeat any call.
    private static void AddTwoValuesAndRemoveOne(string[] program)
    {
        foreach (var (action, value) in new[] { ("present", "-one_more"), ("present", "-one"), ("cleanup", "-one") })
        {
            Run(0, [.. program, action, $"{Name}.", value]);
            Run(0, [.. program, action, $"{Name}.", value]);
        }
    }

    /// <summary>Returns the first line of the errors, which the node shows.</summary>
    private static string Run(int expected, string[] command)
    {
        var (status, _, error) = Programs.RunIn(
            "dns", ["env", "-i", "PATH=/usr/bin:/bin", $"{Repository}/packaging/dns/{command[0]}", .. command[1..]]);
        Assert.True(status == expected, $"{status}: {error}");
        return error.Split('\n')[0];
    }

    private static void StartBind()
    {
        WriteKey();
        File.WriteAllText($"{Folder}/zone", """
            $TTL 60
            @ SOA ns admin 1 60 60 60 60
            @ NS ns
            @ TXT ready
            ns A 10.77.0.2
            _acme-challenge.alias CNAME ns

            """);
        File.WriteAllText($"{Folder}/named.conf", $$"""
            include "{{Folder}}/dns.key";
            options { directory "{{Folder}}"; pid-file none; session-keyfile none; recursion no; dnssec-validation no; notify no; };
            controls { };
            zone "example.test" { type primary; file "zone"; update-policy { grant acme zonesub TXT; }; };
            """);
        Start("named", "-g", "-n", "1", "-c", $"{Folder}/named.conf");
        Poll.Until(() => Dig("example.test") == "\"ready\"", WaitTimeout, "BIND serves the zone");
    }

    private static void WriteKey() => File.WriteAllText($"{Folder}/dns.key", Shell.Run("tsig-keygen", "acme"));

    private static string Dig(string name) => Programs.RunIn("dns", "dig", "+short", $"@{DnsAddress}", name, "TXT").Output.Trim();

    private static void Start(params string[] command) =>
        Shell.Start($"{Folder}/{command[0]}.log", "ip", ["netns", "exec", LabNetwork.NamespaceOf("dns"), .. command]).Dispose();
}
