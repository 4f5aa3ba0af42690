using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Admin;

/// <summary>Builds the operator table of tracks as a pure function of the node's state.</summary>
internal static class TrackTables
{
    /// <summary>Lists every configured track with its state on this node.</summary>
    public static AdminMessages.TrackTable BuildTable(
        NodeConfiguration settings, IReadOnlyDictionary<string, TrackState> states, TimeProvider time)
    {
        var rows = from track in settings.Tracks
                   let state = states.GetValueOrDefault(track.Name)
                   let target = Target(track.Target)
                   select new AdminMessages.TrackRow(
                       track.Name,
                       target.Type,
                       target.Text,
                       state is null ? "pending" : DisplayText.Format(state),
                       track.Weight,
                       state?.Detail ?? "",
                       string.Join(' ', settings.Vips.Where(vip => vip.Track.Contains(track.Name)).Select(vip => vip.Name)),
                       state is null ? "" : DisplayText.Format(time.GetUtcNow() - time.GetElapsedTime(state.Timestamp)));
        return new AdminMessages.TrackTable([.. rows]);
    }

    private static (string Type, string Text) Target(TrackTarget target) => target switch
    {
        InterfaceTarget link => ("interface", link.Interface),
        ScriptTarget script => ("script", string.Join(' ', script.Program.Arguments.Prepend(script.Program.Command))),
        ProcessTarget process => ("process", process.Process),
        FileTarget file => ("file", file.Path),
        _ => throw new ArgumentOutOfRangeException(nameof(target), target, "no such target"),
    };
}
