using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Status;

namespace HaActors.Actors.Alerts;

/// <summary>Warns that a backup may have been cut. The lock ends with its session, so the problem is too short for an alert.</summary>
internal static class ReplacedWriterNotice
{
    // Locks need this long to move the writes back to a server and away again. An earlier report is a peer's view of the same event.
    private static readonly TimeSpan MinInterval = 2 * RoleSettings.MaxWriteWait;

    /// <summary>Adds the notice unless a peer has. All nodes use one key, so notices that cross on the way merge.</summary>
    public static void Add(AlertTable table, EventMessages.LockedWriterReplaced replaced, string node, NodeConfiguration settings)
    {
        var map = ServiceMap.Of(settings);
        var backend = replaced.Backend;
        if (!settings.Alerts.HasTargets || map.FindServer(backend, replaced.Server) is not { } server)
            return;
        var key = $"replaced-writer {backend} {server.Address}";
        if (table.Read().TryGetValue(key, out var last) && Math.Abs(table.Now - last.Since) < MinInterval.TotalMilliseconds)
            return;

        var entries = map.EntriesOf(backend).Select(entry => entry.Name).ToList();
        var host = server.Address[..server.Address.LastIndexOf(':')];
        var text = $"The writer {server.Title} of backend {backend} was replaced because of a lock, which may have cut a backup. "
            + "Verify the last dump. Dump with --single-transaction, or back up another server.";
        var notice = new AlertEntry(key, AlertState.Unsent, node, IsBad: false, text, "")
        {
            Nodes = [backend, server.Address, host, $"{ProblemKind.BlockedWriter.GetName()} {backend}", .. entries],
            Command = "haactors events",
        };
        table.AddNotice(notice.WithSites(entries));
    }
}
