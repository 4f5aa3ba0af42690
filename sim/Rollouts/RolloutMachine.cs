using System.Collections.Immutable;
using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Revisions;
using HaActors.Net.Model;

namespace HaActors.Sim.Rollouts;

/// <summary>What outlives a node's process: its file, its disk, its clock and its faults.</summary>
internal sealed class RolloutMachine(RolloutSite site, int number)
{
    /// <summary>The label of the configuration in each node's own file.</summary>
    public const string OwnLabel = "own";

    public ClusterNode Identity => new(Name, $"{Address}:4053");

    public string Name => $"h{number}";

    public IReadOnlyList<RolloutMachine> Seeds { get; set; } = [];

    /// <summary>Only machines on the same side reach each other.</summary>
    public int Side { get; set; }

    public TimeSpan ClockError { get; set; }

    /// <summary>The disk is full after this many writes.</summary>
    public int WritesLeft { get; set; } = int.MaxValue;

    /// <summary>True while the actors refuse every new configuration, as if its port were in use.</summary>
    public bool RefusesChanges { get; set; }

    public RolloutProcess? Process { get; private set; }

    public Interfaces Interfaces => new(ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty.Add("eth0", [new(Address, 24)]));

    private IPAddress Address => new([10, 77, 0, (byte)(10 + number)]);

    /// <summary>The shared keys of a configuration. The name of its only server serves as its label.</summary>
    public static string ConfigOf(string label) => $"ha.backends.app.servers.{label}.address = \"10.77.0.21:80\"\n";

    public NodeLoader CreateLoader()
    {
        var file = ConfigLoader.FromText(Name, $$"""
            ha.node { name = {{Name}}, interface = eth0 }
            ha.cluster { key = "{{site.KeyFile}}", seeds = [{{string.Join(',', Seeds.Select(seed => $"\"{seed.Identity.Endpoint}\""))}}] }
            ha.admin.apply { enabled = on, watch = 500ms, history = 3 }
            {{ConfigOf(OwnLabel)}}
            """);
        return new NodeLoader(ConfigSource.FromText(Name, file), _ => new RevisionStore(Path.Combine(site.Folder, Name), Write));
    }

    public void Start() => Process ??= new RolloutProcess(site, this);

    public void Kill()
    {
        Process?.Scope.End();
        Process = null;
    }

    private void Write(string path, byte[] content)
    {
        if (WritesLeft == 0)
            throw new IOException("No space left on device");
        WritesLeft--;
        // ext4 flushes a file that is overwritten, which would dominate the run time.
        File.Delete(path);
        File.WriteAllBytes(path, content);
    }
}
