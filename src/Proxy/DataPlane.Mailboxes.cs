using HaActors.Net.Mailboxes;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;

namespace HaActors.Proxy;

/// <content>The placement of mail users.</content>
public sealed partial class DataPlane
{
    private UserDirectory _users = UserDirectory.Empty;

    /// <summary>
    /// Routes new logins and recipients by a placement, and closes the sessions that it puts on another server. Deliveries continue; see
    /// <see cref="CountMovedDeliveries"/>.
    /// </summary>
    /// <param name="order">Null if routing by user is turned off.</param>
    /// <returns>The number of sessions closed.</returns>
    public int SetPlacement(PlacementOrder? order)
    {
        var closed = 0;
        ChangeUnlessDisposed(() =>
        {
            var users = _users.With(order);
            var changed = users.Current == _users.Current ? null : users.Current;
            _loops.Run((loop, _) =>
            {
                loop.Backends.Users.Directory = users;
                if (changed is null)
                    return;
                foreach (var session in loop.Frontends.LmtpSessions.All)
                    session.Review(changed);
                foreach (var session in FindMisplaced(loop, changed))
                {
                    session.Kill(SessionOutcome.Killed);
                    Interlocked.Increment(ref closed);
                }
            });
            _users = users;
        });
        return closed;
    }

    /// <summary>Returns the number of sessions that <see cref="SetPlacement"/> would close.</summary>
    public int CountMisplaced(PlacementOrder order)
    {
        var count = 0;
        var locator = new UserLocator(order.Rules, order.Placement);
        ChangeUnlessDisposed(() => _loops.Run((loop, _) => Interlocked.Add(ref count, FindMisplaced(loop, locator).Count)));
        return count;
    }

    /// <summary>Returns the number of messages that are still on their way to a server which the placement does not allow.</summary>
    public int CountMovedDeliveries()
    {
        var count = 0;
        ChangeUnlessDisposed(() => _loops.Run((loop, _) =>
            Interlocked.Add(ref count, loop.Frontends.LmtpSessions.All.Count(session => session.DelaysMove))));
        return count;
    }

    private static List<Session> FindMisplaced(EventLoop loop, UserLocator locator) =>
        [.. loop.Frontends.Sessions.Where(session => IsMisplaced(session, locator))];

    // The exchange of a queued login does not show its server, so that login is closed and begins again.
    private static bool IsMisplaced(Session session, UserLocator locator) =>
        session.CurrentPhase is not null
        && !session.RoutedName.IsEmpty
        && !(session.Exchange.HasSlot && locator.Allows(session.RoutedName, session.Exchange.Server!.Settings!.Host));
}
