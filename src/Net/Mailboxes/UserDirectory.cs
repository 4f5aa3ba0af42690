using System.Collections.Immutable;

namespace HaActors.Net.Mailboxes;

/// <summary>What happens to a login or a recipient.</summary>
public enum UserRoute
{
    /// <summary>It goes to the user's server.</summary>
    Server,

    /// <summary>Another node may still have a session of the user on another server.</summary>
    Wait,

    /// <summary>The user's server cannot be used, and no other may.</summary>
    Unavailable,

    /// <summary>The map holds the user.</summary>
    Held,
}

/// <summary>
/// The placements that a worker has had since the last settled one. Another node may still use any of them, so a user logs in only if they
/// all agree. A new directory does not know the past, and all users wait until an order is settled. Immutable.
/// </summary>
public sealed class UserDirectory
{
    /// <summary>Has no placement.</summary>
    public static readonly UserDirectory Empty = new(null, [], knowsPast: false);

    // Beyond this, the past is forgotten and all users wait.
    private const int MaxEarlier = 16;

    private readonly ImmutableArray<UserLocator> _earlier;
    private readonly bool _knowsPast;

    private UserDirectory(UserLocator? current, ImmutableArray<UserLocator> earlier, bool knowsPast)
    {
        Current = current;
        _earlier = earlier;
        _knowsPast = knowsPast;
    }

    public UserLocator? Current { get; }

    /// <summary>True once all nodes have ended the sessions and deliveries that <see cref="Current"/> does not allow.</summary>
    public bool IsSettled => _knowsPast && _earlier.IsEmpty;

    /// <param name="order">Null if routing by user is turned off.</param>
    public UserDirectory With(PlacementOrder? order)
    {
        if (order is null)
            return Empty;

        var next = order.Placement == Current?.Placement ? Current : new UserLocator(order.Rules, order.Placement);
        if (order.IsSettled)
            return new UserDirectory(next, [], knowsPast: true);
        if (next == Current)
            return this;
        return _knowsPast && _earlier.Length < MaxEarlier
            ? new UserDirectory(next, _earlier.Add(Current!), knowsPast: true)
            : new UserDirectory(next, [], knowsPast: false);
    }

    /// <summary>Does not allocate.</summary>
    /// <param name="name">A login name as the client has sent it.</param>
    /// <param name="host">Empty unless the result is <see cref="UserRoute.Server"/>.</param>
    public UserRoute Route(ReadOnlySpan<byte> name, out string host)
    {
        host = "";
        if (name.Length > UserName.MaxLength)
            return UserRoute.Unavailable;
        if (!_knowsPast)
            return UserRoute.Wait;
        var location = Current!.Locate(name);
        if (location.Host is not { IsDrained: false } place)
            return location.IsHeld ? UserRoute.Held : UserRoute.Unavailable;

        foreach (var earlier in _earlier)
        {
            if (!earlier.Allows(name, place.Name))
                return UserRoute.Wait;
        }

        host = place.Name;
        return UserRoute.Server;
    }
}
