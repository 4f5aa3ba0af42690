using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Net.Discovery;
using HaActors.Net.Model;

namespace HaActors.Actors.Discovery;

/// <summary>Builds the table of <c>pbm discovery show</c>.</summary>
internal static class SourceTables
{
    public static ServerMessages.SourceTable Build(
        NodeConfiguration settings, DiscoveredServers lists, OperatorIntent intent, long nowUnixMs)
    {
        var discovered = from backend in settings.Backends
                         let source = backend.Discovery
                         where source is not null
                         from list in lists.GetLists(backend.Name).DefaultIfEmpty(new(backend.Name, settings.Node.Name, [], 0, 0, ""))
                         select Row(
                             backend.Name, source.Type, source.Target, list.Node, list.Servers.Length, list.UpdatedUnixMs, list.Error);
        var commands = from backend in intent.Servers
                       from entry in backend
                       let text =
                           entry.Kind == IntentKey.AddedServer ? entry.Value : $"{entry.Subject.Split('/')[^1]} address={entry.Value}"
                       select Row(backend.Key, ServerMessages.SourceRow.CommandType, text, entry.Node, 1, entry.Stamp, "");
        return new ServerMessages.SourceTable([.. discovered, .. commands]);

        ServerMessages.SourceRow Row(
            string backend, string type, string source, string node, int servers, long updated, string error) => new(
            backend,
            type,
            source,
            node,
            servers,
            updated == 0 ? null : Math.Max(0, nowUnixMs - updated) / 1000,
            updated == 0 ? "" : DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(updated)),
            error);
    }
}
