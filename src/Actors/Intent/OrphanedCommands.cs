using HaActors.Net.Model;

namespace HaActors.Actors.Intent;

/// <summary>Finds operator commands that have no effect, because the configuration lacks their backend, frontend or VIP. Pure.</summary>
public static class OrphanedCommands
{
    public static IEnumerable<IntentEntry> Find(NodeConfiguration settings, OperatorIntent intent)
    {
        var backends = settings.Backends.Select(backend => backend.Name).ToHashSet();
        return Deviations(intent).Where(entry => entry.Kind switch
        {
            IntentKey.Pin => settings.Vips.All(vip => vip.Name != entry.Subject),
            IntentKey.FrontendState => settings.Frontends.All(frontend => frontend.Name != entry.Subject),
            _ => entry.Key.IsOfServer && !backends.Contains(entry.Subject.Split('/')[0]),
        });
    }

    /// <summary>Describes the commands that a change of configuration would orphan, including those for servers that it removes.</summary>
    public static IEnumerable<string> Predict(NodeConfiguration current, NodeConfiguration next, OperatorIntent intent)
    {
        var removed = ServersOf(current).Except(ServersOf(next)).ToHashSet();
        return Find(next, intent).Except(Find(current, intent))
            .Union(Deviations(intent).Where(entry => entry.Kind != IntentKey.AddedServer && removed.Contains(entry.Subject)))
            .Select(Describe);
    }

    public static string Describe(IntentEntry entry) => $"{entry.Key} = {entry.Value}";

    /// <summary>Each server as <c>BACKEND/SERVER</c>.</summary>
    internal static IEnumerable<string> ServersOf(NodeConfiguration settings) =>
        settings.Backends.SelectMany(backend => backend.Servers, (backend, server) => $"{backend.Name}/{server.Name}");

    private static IEnumerable<IntentEntry> Deviations(OperatorIntent intent) =>
        intent.Entries.Values.Where(entry => entry.Value is not ("" or "ready")
            && entry.Kind is not (IntentKey.ServerHold or IntentKey.Canary));
}
