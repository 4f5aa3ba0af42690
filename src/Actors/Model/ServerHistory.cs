namespace HaActors.Actors.Model;

/// <summary>A server's availability history, as in HAProxy's statistics. Maintenance counts as down.</summary>
/// <param name="Changed">
/// When it last started or stopped serving, or was first evaluated, from <see cref="TimeProvider.GetTimestamp"/>.
/// </param>
/// <param name="Serves">Up and not in maintenance.</param>
/// <param name="Downs">How often it went down.</param>
/// <param name="PastDownTime">The total downtime up to <paramref name="Changed"/>.</param>
public sealed record ServerHistory(long Changed, bool Serves, int Downs, TimeSpan PastDownTime)
{
    /// <summary>Returns the total downtime up to now.</summary>
    public TimeSpan DownTime(TimeProvider time) => Serves ? PastDownTime : PastDownTime + time.GetElapsedTime(Changed);

    internal static ServerHistory CreateNext(ServerHistory? before, bool serves, TimeProvider time) =>
        before is null ? new ServerHistory(time.GetTimestamp(), serves, 0, TimeSpan.Zero)
        : before.Serves == serves ? before
        : new ServerHistory(time.GetTimestamp(), serves, before.Downs + (serves ? 0 : 1), before.DownTime(time));
}
