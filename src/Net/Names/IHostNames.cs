using System.Net;

namespace HaActors.Net.Names;

/// <summary>
/// Resolves host names. Health checks and traffic share one instance, so that a check tests the host that receives the sessions.
/// Thread-safe.
/// </summary>
public interface IHostNames
{
    /// <summary>Returns the cached state of a host. Never blocks or starts a lookup.</summary>
    /// <param name="host">
    /// A host name, or an IP address, which resolves to itself. <c>NAME/2/5</c> means the second of five servers of a server template.
    /// </param>
    HostAddress Find(string host);

    /// <summary>Returns the state of a host, and starts a lookup if one is due. Waits for the lookup only if no address is known.</summary>
    Task<HostAddress> FindAsync(string host);

    /// <summary>For <c>NAME/PORT</c>, returns the addresses that a check may try if the current one fails. Otherwise empty.</summary>
    IEnumerable<IPAddress> ListAlternatives(string host) => [];

    /// <summary>Makes one of the alternatives the current address of <c>NAME/PORT</c>.</summary>
    void Choose(string host, IPAddress address)
    {
    }

    /// <summary>Keeps the hosts resolved until the result is disposed.</summary>
    /// <param name="interval">The time between lookups, rounded to seconds. The shortest applies to a host with several watchers.</param>
    /// <param name="changed">Called when the state of a host changes. Must not block.</param>
    IDisposable Watch(IEnumerable<string> hosts, TimeSpan interval, Action changed);
}
