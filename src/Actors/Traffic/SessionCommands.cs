using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>Executes an operator's commands for sessions and peaks. The traffic supervisor pipes the results to the sender.</summary>
internal sealed class SessionCommands(IDataPlane plane, ILoggingAdapter log)
{
    public async Task<AdminMessages.SessionTable> ListAsync(AdminMessages.GetSessions query)
    {
        var sessions = await plane.ListSessionsAsync(query.Which, RowLimitedReply.MaxRows + 1);
        var rows = sessions.Take(RowLimitedReply.MaxRows).Select(session => new AdminMessages.SessionRow(
            session.Id,
            session.Client.ToString(),
            session.Frontend,
            session.Backend,
            session.Server,
            session.IsAbandoned ? "abandoned" : DisplayText.Format(session.Phase),
            Math.Round(session.Age.TotalSeconds, 1),
            session.BytesIn,
            session.BytesOut,
            session.User ?? ""));
        return new AdminMessages.SessionTable([.. rows]) { IsTruncated = sessions.Length > RowLimitedReply.MaxRows };
    }

    public async Task<AdminMessages.ChangeResult> KillAsync(AdminMessages.KillSessions command)
    {
        var killed = (await Task.WhenAll((command.Parts ?? [command.Which]).Select(filter => plane.KillSessionsAsync(filter)))).Sum();
        log.Info("{0} sessions ended by an operator: {1}", killed, command.Which);
        var text = killed > 0 ? $"{killed} sessions ended" : "there is no such session on this node";
        return new AdminMessages.ChangeResult(killed > 0, text) { IsRedundant = killed == 0 };
    }

    public async Task<AdminMessages.ChangeResult> ResetPeaksAsync()
    {
        await plane.ResetPeaksAsync();
        return new AdminMessages.ChangeResult(true, "the peak values of the counters were reset");
    }
}
