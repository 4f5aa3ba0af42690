using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Internal certificates with curl, GnuTLS and Chromium, which trusts the root in a temporary home folder.</summary>
[Trait("Tier", "Release")]
public sealed class PrivateHttpsTests(ITestOutputHelper log)
{
    private const string A = "10.77.0.11", B = "10.77.0.12", Page = "private-page";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private static string Folder => LabNetwork.StateFolder;

    /// <summary>Each machine mounts its own folder here.</summary>
    private static string Disk => $"{Folder}/disk";

    private static string[] Config => ["--config", $"{Disk}/node.conf"];

    [Fact]
    public void Clients_accept_both_nodes_after_a_join_and_after_a_restore_from_the_node_that_joined()
    {
        using var hosts = LabFixture.Hosts(("a", $"{A}/24"), ("b", $"{B}/24"), ("client", "10.77.0.2/24"));
        Directory.CreateDirectory(Disk);
        EraseDisks();
        File.WriteAllText($"{Disk}-a/node.conf", $$"""
            ha.node { name = a, interface = eth0 }
            ha.admin.pbm.socket = "{{Disk}}/pbm"
            ha.sites.app { name = ${DOMAIN}, aliases = [{{A}}, {{B}}], respond = {{Page}}, certificate = internal }
            """);
        Run("a", ["certificate", "create-root", "--permit", "internal", "--permit", "10.77.0.0/24", .. Config]);
        var root = Run("a", ["certificate", "root", .. Config]);
        File.WriteAllText($"{Folder}/root.crt", root);
        using var a = Start("a");
        AwaitPage(A);
        Assert.Contains("ERR_CERT_AUTHORITY_INVALID", Browse(A));
        Assert.Equal(60, Programs.RunIn("client", "curl", "--noproxy", "*", $"https://{A}/").Status);
        var store = Directory.CreateDirectory($"{Folder}/home/.pki/nssdb");
        Shell.Run("certutil", "-d", $"sql:{store}", "-A", "-t", "C,,", "-n", "haactors", "-i", $"{Folder}/root.crt");

        var invitation = Run("a", ["invite", "--vip", "10.77.0.101/24", .. Config]).Trim().Split(' ');
        Run("b", [.. invitation[1..], "--name", "b", "--no-start", .. Config]);
        using var b = Start("b");
        AssertBothAreAccepted();
        Assert.Equal(root, Run("b", ["certificate", "root", .. Config]));

        var archive = $"{Folder}/backup.tar.gz";
        Run("b", ["backup", archive, .. Config]);
        foreach (var node in new[] { a, b })
        {
            node.Kill(entireProcessTree: true);
            node.WaitForExit();
        }

        EraseDisks();
        Run("a", "restore", archive, "--name", "a", "--address", A);
        Run("b", "restore", archive);
        Start("a").Dispose();
        Start("b").Dispose();
        AssertBothAreAccepted();
    }

    private static void EraseDisks()
    {
        foreach (var disk in new[] { $"{Disk}-a", $"{Disk}-b" })
        {
            Directory.CreateDirectory(disk).Delete(recursive: true);
            Directory.CreateDirectory($"{disk}/state");
        }
    }

    // Only the first machine has the variable.
    private static string[] CommandOn(string host) =>
    [
        "sh", "-c", $"mount --bind {Disk}-{host} {Disk} && exec env \"$@\"", "sh",
        host == "a" ? "DOMAIN=app.internal" : "--unset=DOMAIN", $"STATE_DIRECTORY={Disk}/state", Programs.Find("haactors"),
    ];

    private static Process Start(string host) =>
        Shell.Start($"{Folder}/{host}.log", "ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. CommandOn(host), "node", .. Config]);

    private static string Curl(string address, string name) => Programs.RunIn(
        "client", "curl", "-sL", "--max-time", "20", "--noproxy", "*", "--connect-to", $"::{address}:", "--cacert", $"{Folder}/root.crt",
        $"https://{name}/").Output.Trim();

    private static string Browse(string address)
    {
        var (_, output, error) = Programs.RunIn(
            "client", "env", "-i", "PATH=/usr/bin:/bin", $"HOME={Folder}/home", "chromium", "--headless", "--no-sandbox", "--disable-gpu",
            "--disable-background-networking", $"--host-resolver-rules=MAP app.internal {address}, MAP * ~NOTFOUND",
            "--dump-dom", "https://app.internal/");
        return output + error;
    }

    private void AwaitPage(string address)
    {
        try
        {
            Poll.Until(() => Curl(address, "app.internal") == Page, WaitTimeout, $"curl accepts {address}");
        }
        finally
        {
            log.WriteLine(File.ReadAllText($"{Folder}/{(address == A ? "a" : "b")}.log"));
        }
    }

    private void AssertBothAreAccepted()
    {
        foreach (var address in new[] { A, B })
        {
            AwaitPage(address);
            Assert.Equal(Page, Curl(address, address));
            Assert.Contains(Page, Browse(address));
            var gnutls = Programs.RunIn("client", "sh", "-c", $"gnutls-cli --x509cafile {Folder}/root.crt {address} </dev/null");
            Assert.True(gnutls.Status == 0, gnutls.Output + gnutls.Error);
        }

        string[] status = [.. CommandOn("b"), $"{Disk}/pbm", "status", "--check"];
        Poll.Until(IsGood, WaitTimeout, "the status is good");
        Assert.Contains("internal:app.internal", Run("b", $"{Disk}/pbm", "certificate", "show", "-o", "json"));

        bool IsGood()
        {
            var result = Programs.RunIn("b", status);
            log.WriteLine(result.Output + result.Error);
            return result.Status == 0;
        }
    }

    private string Run(string host, params string[] arguments)
    {
        var (status, output, error) = Programs.RunIn(host, [.. CommandOn(host), .. arguments]);
        log.WriteLine($"{host}: {arguments[0]}\n{output}{error}");
        Assert.Equal(0, status);
        return output;
    }
}
