using System.Collections.Immutable;
using HaActors.Net.Proxy;

namespace HaActors.Net.Forwarding;

/// <summary>What the kernel tells of the connections that it passes on. Of UDP only their number is known: nobody can say when one is over.</summary>
/// <param name="Sessions">
/// Open now, of TCP. Those to an address that another machine has taken over are not: the kernel remembers them for days, as it hears nothing more of them.
/// </param>
internal sealed record ForwardReading(long Sessions, ImmutableArray<FrontendCounters> Frontends, ImmutableDictionary<(string Backend, string Server), ServerCounters> Servers)
{
    public static readonly ForwardReading None = new(0, [], ImmutableDictionary<(string, string), ServerCounters>.Empty);

    /// <param name="bypassing">Receives the flows that <see cref="ForwardBook.BypassesNat"/>, to save a second pass over the table.</param>
    /// <exception cref="Native.LinuxException">The kernel does not tell.</exception>
    public static ForwardReading Of(ForwardBook book, ForwardCounts counts, List<(byte Family, byte[] Id)> bypassing)
    {
        var (frontends, servers, sum) = (new Dictionary<string, long>(), new Dictionary<(string, string), long>(), 0L);
        var here = book.LocalAddresses;
        TrackedConnections.Visit((in TrackedConnection connection) =>
        {
            if (book.BypassesNat(connection))
                bypassing.Add((connection.Family, connection.Id));
            if (!connection.IsOpen || !here.Contains(connection.To) || book.Find(connection) is not ({ } frontend, var server))
                return;
            frontends[frontend.Name] = frontends.GetValueOrDefault(frontend.Name) + 1;
            servers[(frontend.Backend, server)] = servers.GetValueOrDefault((frontend.Backend, server)) + 1;
            sum++;
        });
        return new ForwardReading(
            sum,
            [.. book.Frontends.Select(frontend => new FrontendCounters(frontend, frontends.GetValueOrDefault(frontend), counts.Of(frontend), 0, 0, 0) { IsOpen = book.IsOpen(frontend) })],
            book.Servers.ToImmutableDictionary(
                server => server,
                server => new ServerCounters(server.Backend, server.Server, servers.GetValueOrDefault(server), counts.Of(server.Backend, server.Server), 0, 0, 0)));
    }
}
