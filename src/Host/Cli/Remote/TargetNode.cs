using HaActors.Host.Admin.Management;
using HaActors.PbmProtocol.Client;
using HaActors.PbmProtocol.Terminal;
using HaActors.PbmProtocol.Top;

namespace HaActors.Host.Cli.Remote;

/// <summary>The node that a command line manages.</summary>
/// <param name="address">HOST:PORT or a socket file; null for the local node.</param>
internal sealed class TargetNode(string? address, TextWriter output, TextWriter errors)
{
    // A hung node must not freeze the shell.
    private static readonly TimeSpan CompletionTimeout = TimeSpan.FromSeconds(5);

    private NodeAddress Address => address is not null && NodeAddress.TryParse(address, out var node) ? node : NodeAddress.Default;

    private Screen? Screen => output == Console.Out ? Screen.FromConsole() : null;

    /// <param name="switches">Alternating switches and values.</param>
    public int Run(PbmCommand command, List<string> switches)
    {
        if (switches.Contains("-check") && StatusCheck.IsRequested([command.Palette, .. switches]))
        {
            Task Query(TextWriter reply) => new NodeClient(Address, reply, reply).RunAsync(command.Palette, command.Name, switches);
            return StatusCheck.RunAsync(Address, Query, output, StatusCheck.Timeout).GetAwaiter().GetResult();
        }

        var screen = Screen;
        var client = new NodeClient(Address, output, errors, screen)
        {
            Keyboard = screen is null || Console.IsInputRedirected ? null : Console.In,
            // Unlike Console.In, this reader follows a byte order mark.
            OpenInput = () => new StreamReader(Console.OpenStandardInput()),
            // The line has passed this program's table, so the node has another one.
            UnsupportedMessage = $"The node at {Address} runs another release, which lacks {command} or one of these arguments. "
                + "haactors node show lists the releases, and haactors upgrade switches a node to the installed one.",
        };
        return client.RunAsync(command.Palette, command.Name, switches).GetAwaiter().GetResult();
    }

    public int RunTop() => new TopProgram(Address, output).RunAsync(Screen, errors).GetAwaiter().GetResult();

    /// <summary>The existing objects that an argument can name, or none if the node does not reply.</summary>
    public IEnumerable<string> ListNames(string argument)
    {
        var names = new NodeTables(Address).ListNamesAsync(argument);
        return names.Wait(CompletionTimeout) ? names.Result : [];
    }
}
