using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>
/// A node's working directory is the root folder when it runs as a service, and can be any folder when it is started by hand.
/// </summary>
public sealed class WorkingDirectoryTests
{
    [Fact]
    public void Admin_web_server_watches_no_folders_and_ignores_appsettings_json()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        File.WriteAllText(
            Path.Combine(LabNetwork.StateFolder, "appsettings.json"),
            """{ "Kestrel": { "Endpoints": { "other": { "Url": "http://127.0.0.1:9555" } } } }""");
        using var node = new LabNode("a", "10.77.0.11", Programs.Folder);
        new LabCluster(node).Configure("");

        node.Start("env", "--chdir", LabNetwork.StateFolder);
        Poll.Until(() => node.ShowTable("node").Count == 1, TimeSpan.FromMinutes(1), "its pages answer");

        var listening = Programs.RunIn("a", "ss", "-Hltn").Output;
        Assert.Contains($":{LabNode.PagesPort} ", listening);
        Assert.DoesNotContain(":9555 ", listening);
        var open = Shell.Try("ls", "-l", $"/proc/{node.ProcessId}/fd").Output;
        Assert.Contains("socket:", open);
        Assert.DoesNotContain("inotify", open);
    }
}
