using System.Net;
using System.Net.Sockets;
using Akka.Actor;

namespace Petabridge.Cmd.Host;

/// <summary>
/// The management listener of an actor system, on petabridge.cmd.host (default 0.0.0.0) and petabridge.cmd.port (default 9110).
/// Like the package, it does not authenticate. The package's protocol is not public, so this one uses the protocol of HaActors' pbm.
/// </summary>
public sealed class PetabridgeCmd : IExtension
{
    private readonly ActorSystem _system;
    private readonly Dictionary<string, CommandPaletteHandler> _handlers = [];

    private PetabridgeCmd(ActorSystem system) => _system = system;

    /// <summary>Returns the single instance of an actor system.</summary>
    public static PetabridgeCmd Get(ActorSystem system) => system.WithExtension<PetabridgeCmd, Provider>();

    /// <summary>Call before <see cref="Start"/>.</summary>
    public void RegisterCommandPalette(CommandPaletteHandler handler) => _handlers.Add(handler.Palette.Help.Name, handler);

    /// <summary>Listens until the actor system ends.</summary>
    /// <exception cref="InvalidOperationException">The address is not available.</exception>
    public void Start()
    {
        var config = _system.Settings.Config;
        var endpoint = new IPEndPoint(
            IPAddress.Parse(config.GetString("petabridge.cmd.host", "0.0.0.0")), config.GetInt("petabridge.cmd.port", 9110));
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(endpoint);
            socket.Listen();
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new InvalidOperationException($"Petabridge.Cmd cannot listen on {endpoint}: {e.Message}", e);
        }

        _system.ActorOf(ListenerActor.Props(socket, _handlers), "petabridge-cmd");
    }

    internal sealed class Provider : ExtensionIdProvider<PetabridgeCmd>
    {
        public override PetabridgeCmd CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
