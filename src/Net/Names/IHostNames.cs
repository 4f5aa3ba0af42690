namespace HaActors.Net.Names;

/// <summary>
/// Addresses of hosts. One for checks and traffic, so that a verdict is about the machine that takes the sessions. Safe from any thread.
/// </summary>
public interface IHostNames
{
    /// <summary>What is known of a host now; never waits and looks nothing up.</summary>
    /// <param name="host">A name, or an address, which is its own. <c>NAME/2/5</c>: the second server of a template of five.</param>
    HostAddress Find(string host);

    /// <summary>What is known of a host, looked up again if that is due. Waits for the lookup only while there is no address at all.</summary>
    Task<HostAddress> FindAsync(string host);

    /// <summary>Keeps hosts looked up until the result is disposed of.</summary>
    /// <param name="changed">Called when something else than before is known of one of them; must return at once.</param>
    IDisposable Follow(IEnumerable<string> hosts, Action changed);
}
