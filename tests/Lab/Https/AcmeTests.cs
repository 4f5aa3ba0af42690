using System.Text.RegularExpressions;
using HaActors.Lab.Https;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Https;

/// <summary>A single node and Pebble, in a network without a way out.</summary>
public sealed class AcmeTests
{
    private const string Address = "10.77.0.11", CaAddress = "10.77.0.2";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    [Fact]
    public void Tls_alpn_and_dns_challenges_work_with_external_account_binding_and_certificates_are_exported()
    {
        using var hosts = CreateHosts();
        var ca = new Pebble("ca", CaAddress, Address, TimeSpan.FromDays(6), requiresEab: true);
        var folder = LabNetwork.StateFolder;
        File.WriteAllText($"{folder}/dns.sh", $$"""
            echo "$1 $2" >> {{folder}}/calls
            [ $1 = present ] && verb=set || verb=clear
            curl -fsS -d "{\"host\":\"$2\",\"value\":\"$3\"}" {{ca.DnsUrl}}/$verb-txt
            """);
        using var node = Start(ca, $$"""
            ha.frontend-defaults.tls.acme { eab-key-id = {{Pebble.EabKeyId}}, eab-secret = "{{ca.EabSecret}}" }
            ha.backends.app.servers.s1.address = "{{Address}}:8081"
            ha.frontends.www { bind = "*:443", backend = app, tls.acme { names = [www.test], key-type = ecdsa-384 } }
            ha.frontends.mail {
              bind = "*:993", backend = app
              tls.acme {
                names = [mail.test, "*.mail.test"], key-type = rsa, dns-program = [/bin/sh, "{{folder}}/dns.sh"], dns-wait = 0s
                export = "{{folder}}/mail", notify = [/bin/mv, "{{folder}}/mail/combined.pem", "{{folder}}/notified"]
              }
            }
            """);

        AwaitCertificate(ca, "www.test", node.Log);
        AwaitCertificate(ca, "imap.mail.test", node.Log, port: 993);
        Poll.Until(() => File.Exists($"{folder}/notified"), WaitTimeout, "the notify program has run");
        Assert.Contains("rsaEncryption", Shell.Run("openssl", "x509", "-text", "-in", $"{folder}/notified"));
        Assert.Equal("cleanup _acme-challenge.mail.test.", File.ReadLines($"{folder}/calls").Last());
        Assert.DoesNotContain(ca.EabSecret, node.Pbm("config", "show").Output + File.ReadAllText(node.Log));
        Assert.Contains(
            "haactors_certificate_renewal_timestamp_seconds{key=\"ha.frontends.www.tls.acme\"",
            PageReader.Read("a", LabNode.PagesPort, "/metrics", null));
    }

    [Fact]
    public void Proxy_command_obtains_a_certificate_for_a_domain_and_redirects_http_to_https()
    {
        using var hosts = CreateHosts();
        var ca = new Pebble("ca", CaAddress, Address, TimeSpan.FromDays(6));
        var (folder, log) = (LabNetwork.StateFolder, $"{LabNetwork.StateFolder}/proxy.log");
        Shell.Start(
            log, "ip", "netns", "exec", LabNetwork.NamespaceOf("a"),
            "env", $"XDG_DATA_HOME={folder}", "STATE_DIRECTORY=", $"no_proxy={CaAddress}",
            Programs.Find("haactors"), "proxy", "--domain", "www.test", "--to", $"{Address}:8081",
            "--acme-directory", ca.DirectoryUrl, "--acme-ca-file", ca.CaFile).Dispose();

        AwaitCertificate(ca, "www.test", log);
        AwaitResponse(ca, "s1:8081\n200 https://www.test/ 2", "http://www.test/");
        Poll.Until(
            () => Directory.GetFiles($"{folder}/haactors/acme", "*.json").Any(file => File.ReadAllText(file).Contains("BEGIN CERTIFICATE")),
            WaitTimeout,
            "it is stored");
    }

    [Fact]
    public void Https_example_redirects_to_https_and_routes_by_host_name_and_requires_a_password_for_one_path()
    {
        using var hosts = CreateHosts();
        Programs.Serve("a", "api", $"{Address}:8082");
        var ca = new Pebble("ca", CaAddress, Address, TimeSpan.FromDays(6));
        var example = File.ReadAllLines(Path.Combine(Programs.Folder, "../../hocon/https.conf"));
        Assert.InRange(example.Length, 1, 15);
        var hash = Shell.Run("openssl", "passwd", "-5", "secret").Trim();
        using var node = Start(ca, Regex.Replace(string.Join('\n', example), "(?<=\"admin:)[^\"]+", _ => hash));

        AwaitCertificate(ca, "www.example.com", node.Log);
        AwaitResponse(ca, "s1:8081\n200 https://www.example.com/ 2", "http://www.example.com/");
        AwaitResponse(ca, "api:8082\n200 https://api.example.com/v1 2", "http://api.example.com/v1");
        const string admin = "https://www.example.com/admin";
        AwaitResponse(ca, $"s1:8081\n200 {admin} 2", admin, "-u", "admin:secret");
        Assert.EndsWith($"401 {admin} 2", Curl(ca, admin));
        Assert.EndsWith($"401 {admin} 2", Curl(ca, admin, "-u", "admin:wrong"));
    }

    private static IDisposable CreateHosts()
    {
        var hosts = LabFixture.Hosts(("a", $"{Address}/24"), ("ca", $"{CaAddress}/24"));
        Programs.Serve("a", "s1", $"{Address}:8081");
        return hosts;
    }

    private static LabNode Start(Pebble ca, string settings)
    {
        var node = new LabNode("a", Address, Programs.Folder) { Environment = { $"no_proxy={CaAddress}" } };
        node.UseStateFolder();
        Programs.Start($"{settings}\n{ca.Config}\n", node);
        return node;
    }

    private static void AwaitCertificate(Pebble ca, string name, string log, int port = 443)
    {
        var client = new HttpsClient("ca", name, ca.RootFile);
        var timeout =
            Record.Exception(() => Poll.Until(() => client.FetchSerialNumber(Address, port) is not null, WaitTimeout, name));
        Assert.True(timeout is null, $"{timeout?.Message}\n{File.ReadAllText(log)}");
    }

    private static void AwaitResponse(Pebble ca, string expected, params string[] arguments) =>
        Poll.Until(() => Curl(ca, arguments) == expected, WaitTimeout, expected);

    /// <summary>Follows redirects. Returns the final body, status, URL and HTTP version.</summary>
    private static string Curl(Pebble ca, params string[] arguments) => Programs.RunIn("ca",
    [
        "curl", "-sL", "--max-time", "30", "--noproxy", "*", "--connect-to", $"::{Address}:", "--cacert", ca.RootFile,
        "-w", "%{http_code} %{url_effective} %{http_version}", .. arguments,
    ]).Output.Trim();
}
