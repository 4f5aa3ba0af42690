using HaActors.Config.Credentials;
using HaActors.Sim.Time;

namespace HaActors.Sim.Rollouts;

/// <summary>The machines of one run and their network. Their state folders are real, in a temporary folder.</summary>
internal sealed class RolloutSite : IDisposable
{
    /// <summary>The side of the network on which the newcomer is tried alone.</summary>
    public const int Bench = -1;

    public RolloutSite(Simulation simulation, int size)
    {
        Simulation = simulation;
        File.WriteAllText(KeyFile, ClusterKey.GenerateFileText());
        Founders = [.. Enumerable.Range(1, size).Select(number => new RolloutMachine(this, number))];
        foreach (var machine in Founders)
            machine.Seeds = Founders;
        Newcomer = new RolloutMachine(this, size + 1) { Side = Bench };
        Newcomer.Seeds = [Newcomer];
        Ledger = new RevisionLedger(this);
    }

    public Simulation Simulation { get; }

    public RevisionLedger Ledger { get; }

    public string Folder { get; } = Directory.CreateTempSubdirectory("haactors-sim-").FullName;

    public string KeyFile => Path.Combine(Folder, "cluster.key");

    public IReadOnlyList<RolloutMachine> Founders { get; }

    public RolloutMachine Newcomer { get; }

    public IEnumerable<RolloutMachine> Machines => Founders.Append(Newcomer);

    /// <summary>The founders, and the newcomer once it has left the bench.</summary>
    public List<RolloutMachine> Joined => [.. Machines.Where(machine => machine.Side != Bench)];

    /// <summary>The nodes of <see cref="Joined"/> that have started.</summary>
    public List<RolloutProcess> Running =>
        [.. Joined.Select(machine => machine.Process!).Where(process => process?.Coordinator is not null)];

    public int LossPercent { get; set; }

    public void Transmit(RolloutMachine from, RolloutMachine to, Action deliver)
    {
        if (from == to || (from.Side == to.Side && Simulation.Random.Next(1, 100) > LossPercent))
            Simulation.After(TimeSpan.FromMilliseconds(Simulation.Random.Next(1, 60)), deliver);
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
