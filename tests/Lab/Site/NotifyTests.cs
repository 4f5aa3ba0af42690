using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Site;

/// <summary>Tests VIP notify programs on real nodes.</summary>
public sealed class NotifyTests
{
    [Fact]
    public void Notify_programs_run_once_and_in_order_for_every_local_vip_transition()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 1);
        var notes = Path.Combine(LabNetwork.StateFolder, "notes");
        site.Lab.Configure($$"""
            ha.vip-defaults.notify-master = ["/bin/sh", "-c", "echo $HA_NODE owns $HA_ADDRESSES >> {{notes}}"]
            ha.vip-defaults.notify = ["/bin/sh", "-c", "echo $HA_NODE $1 $2 $3 >> {{notes}}", "sh"]
            """);
        var (first, second) = (site.Lab.Nodes[0], site.Lab.Nodes[1]);
        first.Start();
        site.Await("h1 is the owner", () => Notes("h1").LastOrDefault() == "INSTANCE v1 MASTER");
        second.Start();
        site.Await("h2 is there", () => Notes("h2").LastOrDefault() == "INSTANCE v1 BACKUP");
        foreach (var node in site.Lab.Nodes)
            Assert.Equal(0, node.Pbm("config", "reload").Status);

        Assert.Equal(0, first.Stop());
        site.Await("h2 is the owner", () => Notes("h2").LastOrDefault() == "INSTANCE v1 MASTER");

        Assert.Equal(["owns 10.77.0.101/24", "INSTANCE v1 MASTER", "INSTANCE v1 STOP"], Notes("h1").TakeLast(3));
        Assert.Equal(["owns 10.77.0.101/24", "INSTANCE v1 MASTER"], Notes("h2").TakeLast(2));
        // Neither the reload nor a priority change is reported as a transition.
        foreach (var node in site.Lab.Nodes)
        {
            var changes = Notes(node.Name).Where(note => note.StartsWith("INSTANCE", StringComparison.Ordinal)).ToList();
            Assert.All(changes.Zip(changes.Skip(1)), pair => Assert.NotEqual(pair.First, pair.Second));
        }

        List<string> Notes(string node) => File.Exists(notes)
            ?
            [
                .. File.ReadLines(notes)
                    .Where(line => line.StartsWith($"{node} ", StringComparison.Ordinal))
                    .Select(line => line[(node.Length + 1)..]),
            ]
            : [];
    }

    [Theory]
    [InlineData("/bin/false", "FAULT")]
    [InlineData("/bin/true", "BACKUP")]
    public void First_notification_follows_the_first_result_of_a_track(string script, string state)
    {
        using var site = new SiteUnderTest(nodes: 1, addresses: 1);
        var notes = Path.Combine(LabNetwork.StateFolder, "notes");
        site.Lab.Configure($$"""
            ha.track.service { type = script, command = "{{script}}", timeout = 30s }
            ha.vips.v1 { track = [service], notify = ["/bin/sh", "-c", "echo $3 >> {{notes}}", "sh"] }
            """);

        site.Lab.Nodes[0].Start();

        site.Await("a notification", () => File.Exists(notes) && File.ReadLines(notes).Any());
        Assert.Equal(state, File.ReadLines(notes).First());
    }

    [Fact]
    public void Stop_is_notified_for_a_vip_that_has_a_fault()
    {
        using var site = new SiteUnderTest(nodes: 1, addresses: 1);
        var notes = Path.Combine(LabNetwork.StateFolder, "notes");
        site.Lab.Configure($"""ha.vip-defaults.notify = ["/bin/sh", "-c", "echo $3 >> {notes}", "sh"]""");
        var node = site.Lab.Nodes[0];
        node.Start();
        site.Await("h1 is the owner", () => File.Exists(notes) && File.ReadLines(notes).Contains("MASTER"));
        LabNetwork.SetCable(node.Name, plugged: false);
        site.Await("the fault", () => File.ReadLines(notes).Last() == "FAULT");

        Assert.Equal(0, node.Stop());

        Assert.Equal(["MASTER", "FAULT", "STOP"], File.ReadLines(notes).TakeLast(3));
    }
}
