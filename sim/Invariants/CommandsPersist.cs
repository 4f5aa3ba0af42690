using HaActors.Actors.Intent;
using HaActors.Lab.Explore.Commands;
using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>After the recovery, all nodes agree on each setting, and no accepted command has been lost.</summary>
internal sealed class CommandsPersist : Invariant
{
    // The value of the last accepted command, and those of later commands with an unknown outcome.
    private readonly OrderedDictionary<Setting, List<string>> _allowed = [];

    public CommandsPersist(Site site, FaultInjector faults)
        : base("no accepted command is lost", site)
    {
        faults.CommandSent += command =>
        {
            _allowed.TryAdd(command.Setting, [command.Setting.Default]);
            _allowed[command.Setting].Add(command.Value);
        };
        faults.CommandAccepted += command =>
            _allowed[command.Setting].RemoveRange(0, Math.Max(0, _allowed[command.Setting].IndexOf(command.Value)));
    }

    public override string? FindUnsettled()
    {
        foreach (var (setting, allowed) in _allowed)
        {
            var values = Site.Machines.Select(machine => Read(setting, machine.StoredIntent)).ToList();
            if (values.Distinct().Count() > 1 || !allowed.Contains(values[0]))
                return $"the nodes have stored [{string.Join(", ", values)}] as the {setting.Name}, not {string.Join(" or ", allowed)}";
        }

        return null;
    }

    private static string Read(Setting setting, OperatorIntent intent) => setting switch
    {
        Drain drain => intent.Drains.Contains(drain.Node) ? "yes" : "no",
        Pin pin => intent.Pins.GetValueOrDefault(pin.Vip, pin.Default),
        ServerState state => $"{intent.Overrides.StateOf(state.Backend, state.Server)}".ToLowerInvariant(),
        _ => throw new NotSupportedException(setting.Name),
    };
}
