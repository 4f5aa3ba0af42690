using HaActors.Actors.Messages;
using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Faults;
using HaActors.Lab.Network;
using HaActors.Net.Model;

namespace HaActors.Sim.Model;

/// <summary>Carries out the steps of the explorer's schedules on a simulated site.</summary>
internal sealed class FaultInjector(Site site)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private TimeSpan _healedAt;

    /// <summary>A step is about to be injected.</summary>
    public event Action? Beginning;

    /// <summary>A fault that lasts for some time has been injected.</summary>
    public event Action<Fault>? Began;

    /// <summary>A command was sent to a node.</summary>
    public event Action<OperatorCommand>? CommandSent;

    /// <summary>A node has replied that a command succeeded.</summary>
    public event Action<OperatorCommand>? CommandAccepted;

    /// <summary>The faults that have been injected and not healed yet.</summary>
    public List<Fault> Active { get; } = [];

    /// <summary>The number of steps so far.</summary>
    public int Injected { get; private set; }

    /// <summary>The time since a fault last impaired any node; zero while one does.</summary>
    public TimeSpan QuietFor => Active.Exists(fault => fault.Disturbs.Count > 0) ? TimeSpan.Zero : site.Now - _healedAt;

    public void Begin(Step step) => site.Simulation.After(TimeSpan.FromSeconds(step.Start), () =>
    {
        site.Simulation.Record("BEGIN", step.Fault.Description);
        Beginning?.Invoke();
        Injected++;
        Inject(step.Fault);
        if (step.Duration == 0)
            return;

        Active.Add(step.Fault);
        Began?.Invoke(step.Fault);
        site.Simulation.After(TimeSpan.FromSeconds(step.Duration), () => Heal(step.Fault));
    });

    private static object ToRequest(OperatorCommand command) => command.Setting switch
    {
        Drain drain => new AdminMessages.DrainNode(drain.Node, command.Value != drain.Default),
        Pin pin when command.Value == pin.Default => new AdminMessages.ReleaseVip(pin.Vip),
        Pin pin => new AdminMessages.MoveVip(pin.Vip, command.Value),
        ServerState state =>
            new AdminMessages.SetServer(state.Backend, state.Server, Enum.Parse<AdminState>(command.Value, ignoreCase: true), null),
        _ => throw new LabException($"\"{command.Description}\" is not simulated; run it with ./ha lab explore"),
    };

    private void Inject(Fault fault)
    {
        switch (fault)
        {
            case SwitchFault dropped:
                site.Lan.Apply(dropped, 1);
                break;
            case PulledCable or SwitchRestart:
                foreach (var node in fault.Disturbs)
                    site[node].SetCarrier(false);
                if (fault is SwitchRestart && site.HasGateway)
                    site.Clients.ForgetNextHops();
                break;
            case PrivateOutage when !site.HasPrivateNetwork:
                throw new LabException($"\"{fault.Description}\" needs a site with \"{SingleVipSite.TwoNetworks}\"");
            case PrivateOutage outage:
                site[outage.Node].HasPrivateLink = false;
                break;
            case Freeze freeze:
                site[freeze.Node].Process!.Scope.Freeze();
                break;
            case Pause pause:
                site[pause.Node].Process!.Scope.Freeze();
                site.Lan.Apply(new Partition([pause.Node]), 1);
                break;
            case Restart restart:
                site[restart.Node].Process!.Stop();
                break;
            case Kill or PowerCut:
                foreach (var node in fault.Disturbs)
                    site[node].Process!.Exit();
                break;
            case ClockStep step:
                site[step.Node].ClockSkew = TimeSpan.FromSeconds(step.Seconds);
                break;
            case Reload reload:
                site.Revision = reload.Revision;
                foreach (var machine in site.Machines)
                    machine.Process?.Reload();
                break;
            case OperatorCommand command:
                Execute(command);
                break;
            default:
                throw new LabException($"\"{fault.Description}\" is not simulated; run it with ./ha lab explore");
        }
    }

    private void Heal(Fault fault)
    {
        switch (fault)
        {
            case SwitchFault dropped:
                site.Lan.Apply(dropped, -1);
                break;
            case PulledCable or SwitchRestart:
                foreach (var node in fault.Disturbs)
                    site[node].SetCarrier(true);
                break;
            case PrivateOutage outage:
                site[outage.Node].HasPrivateLink = true;
                break;
            case Freeze freeze:
                site[freeze.Node].Process!.Scope.Resume();
                break;
            case ClockStep step:
                site[step.Node].ClockSkew = TimeSpan.Zero;
                break;
            case Pause pause:
                site.Lan.Apply(new Partition([pause.Node]), -1);
                site[pause.Node].Process!.Scope.Resume();
                break;
            case ProcessFault:
                StartAgain(fault, [.. fault.Disturbs.Select(node => site[node])]);
                return;
        }

        OnHealed(fault);
    }

    /// <summary>Each process takes a random time to start. The fault lasts until the nodes take part in the elections.</summary>
    private void StartAgain(Fault fault, Machine[] machines) => When(() => machines.All(machine => machine.Process is null), () =>
    {
        foreach (var machine in machines)
            site.Simulation.After(TimeSpan.FromMilliseconds(site.Simulation.Random.Next(300, 700)), machine.Start);
        When(() => machines.All(machine => machine.Process?.Engine.HasStarted == true), () => OnHealed(fault));
    });

    private void When(Func<bool> condition, Action run)
    {
        if (condition())
            run();
        else
            site.Simulation.After(PollInterval, () => When(condition, run));
    }

    private void OnHealed(Fault fault)
    {
        site.Simulation.Record("END", fault.Description);
        Active.Remove(fault);
        site.Clients.SendSegments();
        if (fault.Disturbs.Count > 0)
            _healedAt = site.Now;
    }

    private void Execute(OperatorCommand command)
    {
        CommandSent?.Invoke(command);
        site[command.Via].Process?.Actors.Ask<AdminMessages.ChangeResult>(ToRequest(command), result =>
        {
            site.Simulation.Record(command.Via, $"replies: {result.Text}");
            if (result.Accepted)
                CommandAccepted?.Invoke(command);
        });
    }
}
