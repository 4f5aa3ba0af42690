using System.Diagnostics;
using System.Text.Json.Nodes;
using HaActors.Lab.Network;

namespace HaActors.Bench.Idle;

/// <summary>Two nodes with a cluster key, default settings, and the variables of the systemd unit.</summary>
/// <param name="programs">The folder that contains haactors and pbm.</param>
/// <param name="settings">Further lines of the configuration.</param>
internal sealed class HaActorsSite(string lab, string programs, string settings = "") : IdleSite(lab)
{
    private string Program => Path.Combine(programs, "haactors");

    public override bool IsPair()
    {
        var pbm = Path.Combine(programs, "pbm");
        var (status, output, _) = Shell.Try("ip", [.. On("h1"), pbm, "127.0.0.1:9110", "node", "show", "-o", "json"]);
        return status == 0 && JsonNode.Parse(output)!.AsArray().Count(node => $"{node?["status"]}" == "up") == 2 && base.IsPair();
    }

    public override double MeasureStatusSeconds()
    {
        var watch = Stopwatch.StartNew();
        Shell.Run("ip", [.. On("h1"), Program, "status"]);
        return watch.Elapsed.TotalSeconds;
    }

    protected override string[][] Configure(string host, int sites)
    {
        if (!File.Exists(LabCluster.KeyFile))
            Shell.Run(Program, "cluster-key", LabCluster.KeyFile);
        var file = Write($"{host}.conf", $$"""
            ha.node { name = {{host}}, interface = eth0, address = {{LabCluster.AddressOf(host)}} }
            ha.cluster.seeds = {{LabCluster.FormatSeeds(Hosts.Select(each => LabCluster.AddressOf(each)))}}
            ha.admin.pbm.socket = "{{PathOf($"{host}.pbm")}}"
            {{settings}}
            ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
            {{ForEachSite(sites, site => $"ha.sites.\"{site}\" {{ https = off, to = \"{Server}\" }}")}}
            """);
        var state = Directory.CreateDirectory(PathOf($"{host}.state")).FullName;
        return [["env", $"STATE_DIRECTORY={state}", "DOTNET_GCgen0size=800000", Program, "node", "--config", file]];
    }
}
