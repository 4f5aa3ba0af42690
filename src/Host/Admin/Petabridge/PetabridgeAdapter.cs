using HaActors.Config;
using HaActors.Host.Admin.Management;
using Petabridge.Cmd.Host;

namespace HaActors.Host.Admin.Petabridge;

/// <summary>
/// Offers the management commands through Petabridge.Cmd (<c>ha.admin.petabridge</c>). Its listener does not identify clients, so all
/// clients get the same access level. The package is closed source, so the code in this folder uses only the API members that appear in
/// Petabridge's samples.
/// </summary>
internal static class PetabridgeAdapter
{
    /// <summary>Listens on the address in the actor system's configuration until that system ends.</summary>
    public static void Start(ManagedNode node, IEnumerable<PbmCommand> commands, PbmLevel level)
    {
        var host = PetabridgeCmd.Get(node.System);
        foreach (var palette in commands.GroupBy(command => command.Palette))
            host.RegisterCommandPalette(PaletteHandler.Create(palette.Key, [.. palette], node, level));
        host.Start();
    }
}
