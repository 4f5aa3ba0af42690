using HaActors.Lab.Https;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>The programs of packaging/dns, with BIND and with stand-ins for HTTP APIs. The hosts reach no public resolver.</summary>
[Trait("Tier", "Release")]
public sealed class DnsProgramTests
{
    private const string Address = "10.77.0.11", DnsAddress = "10.77.0.2", Api = "http://127.0.0.1:8787";
    private const string Name = "_acme-challenge.www.sub.example.test";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private static readonly string Repository = Path.GetFullPath("../..", Programs.Folder);

    private static string Folder => LabNetwork.StateFolder;

    [Theory]
    [InlineData("nsupdate", false)]
    [InlineData("nsupdate", true)]
    [InlineData("lexicon", true)]
    public void Wildcard_is_issued_through_BIND_and_serves_the_sites_below_it(string program, bool hasCname)
    {
        using var hosts = LabFixture.Hosts(("a", $"{Address}/24"), ("dns", $"{DnsAddress}/24"));
        using var resolver = new HostResolver("a", DnsAddress);
        StartBind(hasCname ? "_acme-challenge CNAME hop\nhop CNAME shop.acme.example.test." : "");
        // The node may run programs as an account that cannot read the repository.
        File.Copy($"{Repository}/packaging/dns/{program}", $"{Folder}/{program}");
        var command = program == "lexicon"
            ? $"/usr/bin/python3, -I, \"{Folder}/lexicon\", \"{WriteLexiconKey()}\", ddns, example.test, acme.example.test"
            : $"/bin/sh, \"{Folder}/nsupdate\", \"{Folder}/dns.key\", {DnsAddress}";
        var ca = new Pebble("dns", DnsAddress, Address, TimeSpan.FromDays(6), dnsPort: 53);
        using var node = new LabNode("a", Address, Programs.Folder) { Environment = { $"no_proxy={DnsAddress}" } };
        node.UseStateFolder();
        Programs.Start($$"""
            {{ca.Config}}
            ha.sites."*.example.test" {
              aliases = [example.test]
              acme { dns-program = [{{command}}], dns-wait = 0s, dns-follow-cname = on }
            }
            ha.sites."shop.example.test".respond = 200
            """, node);

        Poll.Until(() => Fetch("shop") == "200", WaitTimeout, "the certificate is issued");
        Assert.Equal("404", Fetch("other"));
        Assert.Equal(1, ca.Certificates);
        Assert.Empty(Dig(hasCname ? "shop.acme.example.test" : "_acme-challenge.example.test"));

        string Fetch(string host) => Programs.RunIn(
            "dns", "curl", "-s", "--noproxy", "*", "--connect-to", $"::{Address}:", "--cacert", ca.RootFile, "-o", "/dev/null",
            "-w", "%{http_code}", $"https://{host}.example.test/").Output;
    }

    [Fact]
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

    [Fact]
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

    [Fact]
    public void Lexicon_changes_records_by_value_over_http_and_reports_failures_without_the_token()
    {
        using var hosts = LabFixture.Hosts(("dns", $"{DnsAddress}/24"));
        Start("python3", $"{Repository}/tests/Lab/Counterparts/powerdns.py");
        string[] list = ["curl", "-s", "--noproxy", "*", $"{Api}/records"];
        Poll.Until(() => Programs.RunIn("dns", list).Status == 0, WaitTimeout, "the stand-in listens");
        var key = $"{Folder}/key.yml";
        File.WriteAllText(key, $"\uFEFFauth_token: good-token\r\npdns_server: {Api}\r\nttl: 120\r\n");
        string[] program = ["lexicon", key, "powerdns", "example.test", "sub.example.test"];

        AddTwoValuesAndRemoveOne(program);
        Run(0, [.. program, "present", "_acme-challenge.www.example.com.", "a"]);

        Assert.Equal(
            $"example.com. _acme-challenge.www.example.com. 120 \"a\"\nsub.example.test. {Name}. 120 \"-one_more\"",
            Programs.RunIn("dns", list).Output.Trim());
        Assert.Contains("no registered domain", Run(1, [.. program, "present", "_acme-challenge.other.test.", "a"]));
        Assert.Contains("zone example.org: HTTPError: 404", Run(1, [.. program, "present", "_acme-challenge.example.org.", "a"]));
        Assert.Contains("not supported", Run(1, ["lexicon", key, "unknown", "example.test", "present", Name, "a"]));
        File.WriteAllText(key, $"auth_token: old-token\npdns_server: {Api}\n");
        Assert.Contains("401 Client Error: Unauthorized *** for", Run(1, [.. program, "present", Name, "a"]));
        File.WriteAllText(key, "auth_token: \"old-token\n");
        Assert.Equal($"{key} must have lines such as auth_token: \"SECRET\"", Run(1, [.. program, "present", Name, "a"]));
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

    private static void StartBind(string records = "")
    {
        WriteKey();
        File.WriteAllText($"{Folder}/child", "$TTL 60\n@ SOA ns.example.test. admin 1 60 60 60 60\n@ NS ns.example.test.\n@ TXT ready\n");
        File.WriteAllText($"{Folder}/zone", $"""
            $TTL 60
            @ SOA ns admin 1 60 60 60 60
            @ NS ns
            @ TXT ready
            ns A 10.77.0.2
            _acme-challenge.alias CNAME ns
            acme NS ns
            {records}

            """);
        // Without recursion, BIND follows no CNAME into its other zone, and Pebble relies on its name server for that.
        File.WriteAllText($"{Folder}/named.conf", $$"""
            include "{{Folder}}/dns.key";
            options { directory "{{Folder}}"; pid-file none; session-keyfile none; recursion yes; dnssec-validation no; notify no; };
            controls { };
            zone "example.test" { type primary; file "zone"; update-policy { grant acme zonesub TXT; }; };
            zone "acme.example.test" { type primary; file "child"; update-policy { grant acme zonesub TXT; }; };
            """);
        Start("named", "-g", "-n", "1", "-c", $"{Folder}/named.conf");
        Poll.Until(() => Dig("example.test") + Dig("acme.example.test") == "\"ready\"\"ready\"", WaitTimeout, "BIND serves the zones");
    }

    private static void WriteKey() => File.WriteAllText($"{Folder}/dns.key", Shell.Run("tsig-keygen", "acme"));

    private static string WriteLexiconKey()
    {
        var secret = File.ReadAllText($"{Folder}/dns.key").Split('"')[^2];
        File.WriteAllText($"{Folder}/key.yml", $"auth_token: \"hmac-sha256:acme:{secret}\"\nddns_server: {DnsAddress}\n");
        return $"{Folder}/key.yml";
    }

    private static string Dig(string name) => Programs.RunIn("dns", "dig", "+short", $"@{DnsAddress}", name, "TXT").Output.Trim();

    private static void Start(params string[] command) =>
        Shell.Start($"{Folder}/{command[0]}.log", "ip", ["netns", "exec", LabNetwork.NamespaceOf("dns"), .. command]).Dispose();

    /// <summary>Gives a host its own resolv.conf, which <c>ip netns exec</c> mounts.</summary>
    private sealed class HostResolver : IDisposable
    {
        private readonly string _folder;

        public HostResolver(string host, string server)
        {
            _folder = Directory.CreateDirectory($"/etc/netns/{LabNetwork.NamespaceOf(host)}").FullName;
            File.WriteAllText($"{_folder}/resolv.conf", $"nameserver {server}\n");
        }

        public void Dispose() => Directory.Delete(_folder, recursive: true);
    }
}
