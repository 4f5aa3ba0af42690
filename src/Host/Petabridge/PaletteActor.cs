using Akka.Actor;
using HaActors.Host.Commands;
using Petabridge.Cmd;
using Petabridge.Cmd.Host;

namespace HaActors.Host.Petabridge;

/// <summary>Carries out the commands of one palette for one connection; every command is answered by exactly one final response.</summary>
internal sealed class PaletteActor : CommandHandlerActor
{
    private readonly string _name;
    private readonly NodeConsole _console;
    private readonly CancellationTokenSource _gone = new();

    public PaletteActor(CommandPalette palette, string name, CommandDefinition[] commands, NodeConsole console) : base(palette)
    {
        _name = name;
        _console = console.By("pbm");
        foreach (var definition in commands)
            Process(definition.Name, command => Answer(Run(definition, command)));
    }

    // The client has left: whatever it waited for, nobody does any longer.
    protected override void PostStop()
    {
        _gone.Cancel();
        _gone.Dispose();
    }

    private Task<CommandResult> Run(CommandDefinition definition, Command command)
    {
        string Value(string argument) => ValueOf(definition, command, argument);
        return definition.Name switch
        {
            "show" when _name == "status" => _console.StatusAsync(Value(Palettes.Check), Value(Palettes.Output)),
            "show" => _console.ShowAsync(_name, Value(Palettes.Output)),
            "explain" => _console.ExplainAsync(Value(Palettes.Vip), Value(Palettes.Output)),
            "plan" => _console.PlanAsync(Value(Palettes.Lose), Value(Palettes.DrainOf), Value(Palettes.Join), Value(Palettes.Output)),
            "drain" => _console.DrainAsync(Value(Palettes.Node), Value(Palettes.Wait), Value(Palettes.Limit), Progress(), _gone.Token),
            "undrain" => _console.UndrainAsync(Value(Palettes.Node)),
            "forget" => _console.ForgetAsync(Value(Palettes.Node)),
            "tail" => _console.EventsAsync(
                Value(Palettes.Last), Value(Palettes.About), Value(Palettes.Follow), Value(Palettes.Output), Progress(), _gone.Token),
            "move" => _console.MoveVipAsync(Value(Palettes.Vip), Value(Palettes.Node)),
            "reload" => _console.ReloadAsync(),
            "release" => _console.ReleaseVipAsync(Value(Palettes.Vip)),
            "set-server" => _console.SetServerAsync(
                Value(Palettes.Backend), Value(Palettes.Server), Value(Palettes.State), Value(Palettes.Weight)),
            "sessions" => _console.SessionsAsync(
                Value(Palettes.Frontend), Value(Palettes.Backend), Value(Palettes.Server), Value(Palettes.Output)),
            "table" => _console.StickTableAsync(
                Value(Palettes.Backend), Value(Palettes.Key), Value(Palettes.Server), Value(Palettes.Output)),
            "kill" => _console.KillAsync(Value(Palettes.Id), Value(Palettes.Frontend), Value(Palettes.Backend), Value(Palettes.Server)),
            "add" => _console.AddBanAsync(Value(Palettes.Network), Value(Palettes.Time), Value(Palettes.Reason)),
            "remove" => _console.RemoveBanAsync(Value(Palettes.Network)),
            "set-frontend" => _console.SetFrontendAsync(Value(Palettes.Frontend), Value(Palettes.State)),
            _ => Task.FromResult(new CommandResult(false, $"{_name} {definition.Name}: unknown command")),
        };
    }

    /// <summary>Carries lines to the client before its answer is complete; from any thread.</summary>
    private Action<string> Progress()
    {
        var client = Sender;
        return line => client.Tell(new CommandResponse(line, false));
    }

    private void Answer(Task<CommandResult> result) => result.PipeTo(
        Sender,
        Self,
        r => r.Ok ? new CommandResponse(r.Text, true) : new ErroredCommandResponse(r.Text, true),
        e => new ErroredCommandResponse(e.Message, true));

    private static string ValueOf(CommandDefinition definition, Command command, string argument)
    {
        var switches = definition.ArgumentsByName[argument].Switch;
        var given = command.Arguments.FirstOrDefault(a => switches.Contains(a.Item1))?.Item2;
        return string.IsNullOrEmpty(given) ? Palettes.Defaults.GetValueOrDefault(argument, "") : given;
    }
}
