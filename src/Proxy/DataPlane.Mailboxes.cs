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

    /// <summary>Routes new logins by a placement, and closes the sessions that it puts on another server.</summary>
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
                foreach (var session in changed is null ? [] : FindMisplaced(loop, changed))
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

    private static List<Session> FindMisplaced(EventLoop loop, UserLocator locator) =>
        [.. loop.Frontends.Sessions.Where(session => IsMisplaced(session, locator))];

    // The exchange of a queued login does not show its server, so that login is closed and begins again.
    private static bool IsMisplaced(Session session, UserLocator locator) =>
        session.CurrentPhase is not null
        && !session.RoutedName.IsEmpty
        && !(session.Exchange.HasSlot && locator.Allows(session.RoutedName, session.Exchange.Server!.Settings!.Host));
}
