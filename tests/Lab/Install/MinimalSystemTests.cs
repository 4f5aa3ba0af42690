using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Install.TutorialPage;

namespace HaActors.Lab.Tests.Install;

/// <summary>Runs the tutorial with the real package and systemd, on machines that have neither an editor nor curl.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class MinimalSystemTests(ITestOutputHelper output)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    [Fact]
    public void Tutorial_reaches_https_on_Debian_13()
    {
        var tree = PackageBuild.FindTree(13);
        var (deb, _) = PackageBuild.FindPackages();
        using var hosts = LabFixture.Hosts(("lb1", "10.0.0.11/24"), ("lb2", "10.0.0.12/24"));
        using var lb1 = DebianMachine.Boot(tree, "lb1");
        using var lb2 = DebianMachine.Boot(tree, "lb2");
        try
        {
            FollowTutorial(lb1, lb2, deb);
        }
        finally
        {
            foreach (var machine in new[] { lb1, lb2 })
                output.WriteLine(machine.Try("date -Ins; journalctl -u haactors -n 60 -o short-precise").Output);
        }
    }

    private void FollowTutorial(DebianMachine lb1, DebianMachine lb2, string deb)
    {
        lb1.Copy(deb, "/var/tmp");
        lb1.Run("mkdir -p artifacts/package; mv /var/tmp/*.deb artifacts/package");

        lb1.Run(Step("Install"));
        Type(lb1, Settings("Serve a site"));
        Assert.Contains("\nhello\n", Run(lb1, Step("Serve a site")));

        var token = Run(lb1, Step("Add a second node")).Split('\n')[0].Split(' ')[^1];
        lb2.Copy(deb, "/root");
        lb2.Run("mkdir -p /srv/docs; echo second >/srv/docs/index.html");
        Assert.Contains("lb2 has joined", lb2.Run(Step("Add a second node", block: 1).Replace("TOKEN", token)));
        Poll.Until(() => lb2.Try("haactors status --check").Status == 0, WaitTimeout, "the pair is healthy");
        Run(lb2, Step("Drain a node"));

        Type(lb1, Settings("Turn on HTTPS"));
        var https = Step("Turn on HTTPS");
        Assert.Contains("\nhello\n", Run(lb1, https));
        Run(lb1, "haactors node drain lb1 --wait");
        Assert.Contains("second\n", Run(lb1, https.Trim().Split('\n')[^1]));
    }

    /// <summary>Hides the installed editor behind one that appends a text.</summary>
    private static void Type(DebianMachine machine, string text)
    {
        machine.Write("/run/typed", text);
        machine.Write("/usr/local/bin/editor", "#!/bin/sh\ncat /run/typed >>\"$1\"\n");
        machine.Run("test -x /usr/bin/editor; chmod +x /usr/local/bin/editor");
    }

    private string Run(DebianMachine machine, string commands)
    {
        var printed = machine.Run(commands);
        output.WriteLine($"$ {commands.Trim()}\n{printed}");
        return printed;
    }
}
