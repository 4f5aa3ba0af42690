using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Net.Discovery;

/// <summary>Provides the servers of one backend. Run one lookup at a time.</summary>
public abstract class ServerSource : IDisposable
{
    /// <summary>The maximum number of servers from one source. A lookup that returns more counts as failed.</summary>
    public const int MaxServers = 10_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private Task<LookupResult>? _lookup;

    /// <summary>The last complete list, which may stem from before a reload or restart.</summary>
    internal ImmutableArray<ServerEntry> Known { get; set; } = [];

    /// <param name="members">Lists the name and cluster endpoint of each member. It is called on the thread pool.</param>
    public static ServerSource Create(
        BackendSettings backend,
        NodeConfiguration settings,
        DiscoveredServers stored,
        TimeProvider time,
        Func<IEnumerable<(string Name, string Endpoint)>> members)
    {
        var kernelFamilies = from frontend in settings.Frontends
                             where frontend.Kernel is not null && frontend.Backend == backend.Name
                             from bind in frontend.Binds.Concat(frontend.Kernel!.UdpBinds)
                             select bind.AddressFamily;
        ServerSource source = backend.Discovery switch
        {
            FileDiscovery file => new FileSource(file.Target, time),
            SrvDiscovery srv => new SrvSource(srv) { RequiredFamilies = [.. kernelFamilies.Distinct()] },
            DockerDiscovery docker => new DockerSource(docker.Target, backend.Name, settings.Node),
            NodeDiscovery nodes => new NodeSource(nodes.Port, settings.Node, members, MachineAddress.Find),
            _ => throw new ArgumentException($"Backend {backend.Name} has no discovery source.", nameof(backend)),
        };
        source.Known = [.. (stored.Find(backend.Name, settings.Node.Name)?.Servers ?? []).Select(ServerEntry.Parse)];
        return source;
    }

    /// <summary>Reads the complete list on the thread pool. Never throws.</summary>
    public async Task<LookupResult> LookUpAsync()
    {
        using var timeout = new CancellationTokenSource(Timeout);
        var cancel = timeout.Token;
        try
        {
            // Start a lookup only if the previous one has ended. A read from a hung file system cannot be canceled, so each new lookup
            // would block another thread.
            if (_lookup is not { IsCompleted: false })
                _lookup = Task.Run(() => ReadAsync(cancel));
            var result = await _lookup.WaitAsync(cancel).ConfigureAwait(false);
            if (result.Servers?.Length > MaxServers)
                return LookupResult.Failed($"more than {MaxServers} servers");
            Known = result.Servers ?? Known;
            return result;
        }
        catch (Exception e)
        {
            return LookupResult.Failed(timeout.IsCancellationRequested ? $"timed out after {Timeout.TotalSeconds} s" : e.Message);
        }
    }

    public virtual void Dispose() => GC.SuppressFinalize(this);

    /// <exception cref="Exception">The lookup failed. The message is shown to operators.</exception>
    protected abstract Task<LookupResult> ReadAsync(CancellationToken cancel);
}

/// <summary>The outcome of one lookup.</summary>
/// <param name="Servers">The complete list, which may be empty; null if the lookup failed.</param>
/// <param name="Error">Why the lookup failed or an entry was skipped; otherwise empty.</param>
/// <param name="TimeToLive">How long the list stays valid without another lookup.</param>
public sealed record LookupResult(ImmutableArray<ServerEntry>? Servers, string Error = "", TimeSpan TimeToLive = default)
{
    public static LookupResult Failed(string error) => new(null, error);
}
