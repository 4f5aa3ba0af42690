using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Https;

/// <summary>The cluster does not copy the key of a DNS program.</summary>
public sealed class JoinWithDnsProgramTests
{
    [Fact]
    public void Join_names_the_missing_key_file_and_succeeds()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        var folder = LabNetwork.StateFolder;
        var program = Path.Combine(Directory.CreateDirectory($"{folder}/haactors/dns").FullName, "nsupdate");
        File.CreateSymbolicLink(program, "/bin/false");
        Directory.CreateDirectory($"{folder}/disk");
        Directory.CreateDirectory($"{folder}/a/state");
        Directory.CreateDirectory($"{folder}/b/state");
        File.WriteAllText($"{folder}/a/node.conf", $$"""
            ha.node { name = a, interface = eth0 }
            ha.admin.pbm.socket = "{{folder}}/disk/pbm"
            ha.frontend-defaults.tls.acme.directory = "https://10.77.0.11:14000/dir"
            ha.sites."*.example.test" { respond = 200, acme.dns-program = ["{{program}}", "{{folder}}/dns.key"] }
            """);
        var log = $"{folder}/a.log";
        using var node = Shell.Start(log, "ip", ["netns", "exec", LabNetwork.NamespaceOf("a"), .. CommandOn("a", "node")]);
        Poll.Until(() => File.Exists(log) && File.ReadAllText(log).Contains("node a serves"), TimeSpan.FromMinutes(1), "the node serves");
        var invitation = Programs.RunIn("a", CommandOn("a", "invite", "--vip", "10.77.0.101/24")).Output.Trim().Split(' ');

        var (status, _, error) = Programs.RunIn("b", CommandOn("b", [.. invitation[1..], "--name", "b", "--no-start"]));

        Assert.True(status == 0, error);
        Assert.Contains($"the key file {folder}/dns.key is missing", error);
    }

    // Each host has its own folder at the same path.
    private static string[] CommandOn(string host, params string[] arguments)
    {
        var disk = $"{LabNetwork.StateFolder}/disk";
        var mount = $"mount --bind {LabNetwork.StateFolder}/{host} {disk} && exec env STATE_DIRECTORY={disk}/state \"$@\"";
        return ["sh", "-c", mount, "sh", Programs.Find("haactors"), .. arguments, "--config", $"{disk}/node.conf"];
    }
}
