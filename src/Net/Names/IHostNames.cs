namespace HaActors.Net.Names;

/// <summary>
/// Resolves host names. Health checks and traffic share one instance, so that a check tests the host that receives the sessions.
/// Thread-safe.
/// </summary>
public interface IHostNames
{
    /// <summary>What is known of a host now; never waits and looks nothing up.</summary>
    /// <param name="host">A name, or an address, which is its own. <c>NAME/2/5</c>: the second server of a template of five.</param>
    HostAddress Find(string host);

    /// <summary>Returns the state of a host, and starts a lookup if one is due. Waits for the lookup only if no address is known.</summary>
    Task<HostAddress> FindAsync(string host);

    /// <summary>Keeps the hosts resolved until the result is disposed.</summary>
    /// <param name="changed">Called when the state of a host changes. Must not block.</param>
    IDisposable Watch(IEnumerable<string> hosts, Action changed);
}
