using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Stick;

/// <summary>Maps stick tables and their entries to operator rows. Pure.</summary>
internal static class StickEntryMapper
{
    public static AdminMessages.StickTableRow ToRow(StickTableInfo table) => new(
        table.Backend,
        table.Settings.On == StickKey.Source ? "ip" : "string",
        table.Settings.On switch
        {
            StickKey.Source => "src",
            StickKey.Header => $"hdr({table.Settings.Name})",
            StickKey.Text => table.Settings.Name,
            _ => $"cook({table.Settings.Name})",
        },
        table.Settings.Size,
        table.Used,
        table.Settings.Expire.TotalSeconds);

    /// <param name="nowUnixMs">By this node's clock.</param>
    public static AdminMessages.StickRow ToRow(StickEntry entry, StickSettings settings, long nowUnixMs) => new(
        entry.Backend, entry.Key, entry.Server, Math.Round((entry.UsedUnixMs + settings.Expire.TotalMilliseconds - nowUnixMs) / 1000, 1));
}
