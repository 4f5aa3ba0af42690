using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Backends;

/// <summary>Finds the server of a mail user for the sessions of one loop. Used by the loop's thread; does not allocate.</summary>
internal sealed class UserRouter
{
    /// <summary>How often a waiting login asks again.</summary>
    public const int RetryMilliseconds = 100;

    /// <summary>After this time, a waiting login gets the protocol's temporary reply.</summary>
    public const int MaxWaitMilliseconds = 15_000;

    public UserDirectory Directory { get; set; } = UserDirectory.Empty;

    /// <summary>Returns the outcome for a user who gets the temporary reply. A hold is an operator's order, and no fault.</summary>
    public static SessionOutcome GetOutcome(UserRoute route) => route switch
    {
        UserRoute.Wait => SessionOutcome.QueueTimeout,
        UserRoute.Held => SessionOutcome.Killed,
        _ => SessionOutcome.NoServer,
    };

    /// <param name="name">The authorization identity if the client has sent one, otherwise the login name.</param>
    /// <param name="server">Null unless the result is <see cref="UserRoute.Server"/>. Bind the exchange to it in the same event.</param>
    public UserRoute Route(LoopBackend backend, ReadOnlySpan<byte> name, out LoopServer? server)
    {
        server = null;
        var route = Directory.Route(name, out var host);
        if (route != UserRoute.Server)
            return route;

        server = backend.FindByHost(host);
        if (server is not null)
            return UserRoute.Server;
        return backend.Settings is ServerPool pool && IsUndecided(pool, host) ? UserRoute.Wait : UserRoute.Unavailable;
    }

    private static bool IsUndecided(ServerPool pool, string host)
    {
        foreach (var member in pool.Members)
        {
            if (host.Equals(member.Host, StringComparison.OrdinalIgnoreCase))
                return pool.Undecided.Contains(member.Name);
        }

        return false;
    }
}
