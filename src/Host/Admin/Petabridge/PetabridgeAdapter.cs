using HaActors.Config;
using HaActors.Host.Admin.Management;
using Petabridge.Cmd.Host;

namespace HaActors.Host.Admin.Petabridge;

/// <summary>
/// Offers the management commands through Petabridge.Cmd (<c>ha.admin.petabridge</c>). All clients get the same access level, but a
/// worker only reads. The package is closed source, so the code in this folder uses only the API members that appear in its samples.
/// </summary>
internal static class PetabridgeAdapter
{
    /// <summary>Listens on the address in the actor system's configuration until that system ends.</summary>
    public static void Start(ManagedNode node, IEnumerable<PbmCommand> commands, PbmLevel level, WorkerDetector? workers = null)
    {
        var host = PetabridgeCmd.Get(node.System);
        foreach (var palette in commands.GroupBy(command => command.Palette))
            host.RegisterCommandPalette(PaletteHandler.Create(palette.Key, [.. palette], node, level, workers));
        host.Start();
    }
}
