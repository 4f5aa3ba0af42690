using Akka.Actor;

namespace Petabridge.Cmd.Host;

/// <summary>Offers a palette to clients. Registered once; makes one actor for each connection that uses the palette.</summary>
public abstract class CommandPaletteHandler
{
    protected CommandPaletteHandler(CommandPalette palette) => Palette = palette;

    /// <summary>Creates the CommandHandlerActor that runs a connection's commands.</summary>
    public abstract Props HandlerProps { get; }

    internal CommandPalette Palette { get; }
}
