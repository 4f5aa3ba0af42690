using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Reports held servers, operator commands that have no effect, and a full table of commands. Pure.</summary>
internal static class IntentProblems
{
    public static IEnumerable<StatusMessages.ProblemRow> Find(NodeConfiguration settings, OperatorIntent intent)
    {
        foreach (var held in FindHeldServers(settings, intent))
            yield return held;

        foreach (var orphans in OrphanedCommands.Find(settings, intent).GroupBy(RemedyFor, OrphanedCommands.Describe))
        {
            yield return Warn(
                ProblemKind.OrphanedCommand,
                $"commands have no effect on {settings.Node.Name}, because their {orphans.Key.Target} is not configured: "
                + $"{NameList.Format(orphans)}. Repeat them if it was renamed, and discard them with haactors {orphans.Key.Command}.");
        }

        if (intent.Entries.Count >= OperatorIntent.MaxEntries)
        {
            yield return Warn(
                ProblemKind.TableFull,
                $"the cluster stores {intent.Entries.Count} settings from operator commands, so no server can be added. Unused settings "
                + "are pruned once all nodes are reachable and run the same release and configuration.");
        }
    }

    private static IEnumerable<StatusMessages.ProblemRow> FindHeldServers(NodeConfiguration settings, OperatorIntent intent) =>
        from hold in ServerHolds.Find(intent)
        let names = hold.Subject.Split('/', 2)
        let server = ServiceMap.Of(settings).FindServer(names[0], names[^1])
        where server is not null
        let text = $"{server.Address} is held out of {names[0]}, because {hold.Node} found it down while another server had clients. "
            + $"Once it has caught up, run: haactors lb set-server {names[0]} {server.Title} --state ready"
        let since = DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(hold.Stamp))
        select new StatusMessages.ProblemRow(ProblemKind.HeldServer, ProblemSeverity.Warning, text, since) { Subject = server.Address };

    private static (string Target, string Command) RemedyFor(IntentEntry entry) => entry.Kind switch
    {
        IntentKey.Pin => ("VIP", "vip release"),
        IntentKey.FrontendState => ("frontend", "lb set-frontend -state ready"),
        _ => ("backend", "lb remove-server"),
    };

    private static StatusMessages.ProblemRow Warn(ProblemKind kind, string text) => new(kind, ProblemSeverity.Warning, text, "");
}
