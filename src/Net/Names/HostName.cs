using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Common;

namespace HaActors.Net.Names;

/// <summary>
/// Resolves one host name and keeps its last address, which stays in use while no name server responds. Lookups run one at a time on a
/// dedicated thread. They avoid the thread pool, which health checks and the cluster depend on, because the system resolver blocks for ten
/// seconds or more when a name server does not respond.
/// </summary>
internal sealed class HostName(string name, Func<string, IPAddress[]> lookUp, TimeProvider time)
{
    /// <summary>The time between lookups while there is no address, for example at startup before the network is up.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private volatile HostAddress _current = HostAddress.Pending;
    private TaskCompletionSource<HostAddress>? _pending;
    private long? _endedAt;
    private ImmutableArray<IPAddress> _addresses = [];

    /// <summary>Raised on the lookup thread when the result changes.</summary>
    public event Action? Changed;

    public string Name => name;

    public HostAddress Current => _current;

    /// <summary>
    /// The addresses of the last successful lookup, in numeric order. Returns the same array instance until the addresses change.
    /// </summary>
    public ImmutableArray<IPAddress> GetAddresses()
    {
        lock (_gate)
            return _addresses;
    }

    /// <summary>Returns null if no lookup has succeeded.</summary>
    public ResolvedName? Export()
    {
        lock (_gate)
            return _current.Address is { } address ? new ResolvedName(name, $"{address}", [.. _addresses.Select(each => $"{each}")]) : null;
    }

    /// <summary>Continues with the addresses that the previous program found. Call it before the first lookup.</summary>
    public void Import(ResolvedName resolved)
    {
        lock (_gate)
        {
            _addresses = [.. resolved.Addresses.Select(IPAddress.Parse)];
            _current = new HostAddress(IPAddress.Parse(resolved.Address), "");
        }
    }

    /// <summary>Starts a lookup if one is due.</summary>
    /// <param name="maxAge">The age at which an address is looked up again.</param>
    /// <returns>The current state or, if that has no address, the result of the running lookup.</returns>
    public Task<HostAddress> RenewAsync(TimeSpan maxAge)
    {
        lock (_gate)
        {
            if (_pending is null && IsDue(maxAge))
            {
                new Thread(LookUp) { Name = "ha-name", IsBackground = true }.Start();
                _pending = new TaskCompletionSource<HostAddress>(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            return _current.Address is null && _pending is not null ? _pending.Task : Task.FromResult(_current);
        }
    }

    /// <summary>True if the name has no watcher, and no lookup has run for this long.</summary>
    public bool IsUnusedFor(TimeSpan duration)
    {
        lock (_gate)
            return Changed is null && _pending is null && (_endedAt is not { } endedAt || time.GetElapsedTime(endedAt) >= duration);
    }

    public void NotifyWatchers() => Changed?.Invoke();

    private bool IsDue(TimeSpan maxAge) =>
        _endedAt is not { } endedAt || time.GetElapsedTime(endedAt) >= (_current.Address is null ? RetryInterval : maxAge);

    private void LookUp()
    {
        var (before, addresses) = (_current, GetAddresses());
        var now = Resolve(ref addresses);
        var hasChanged = now != before || addresses != GetAddresses();
        TaskCompletionSource<HostAddress> ended;
        lock (_gate)
        {
            (_addresses, _current) = (addresses, now);
            _endedAt = time.GetTimestamp();
            ended = _pending!;
            _pending = null;
        }

        ended.SetResult(now);
        if (hasChanged)
            Changed?.Invoke();
    }

    private HostAddress Resolve(ref ImmutableArray<IPAddress> addresses)
    {
        try
        {
            var found = lookUp(name);
            if (found.Length == 0)
                return Failed("it has no address");
            var ordered = found.Distinct().OrderBy(address => address.AddressFamily)
                .ThenBy(address => Convert.ToHexString(address.GetAddressBytes()), StringComparer.Ordinal).ToImmutableArray();
            if (!ordered.SequenceEqual(addresses))
                addresses = ordered;
            return _current.AfterLookup(found);
        }
        catch (Exception error)
        {
            // An unhandled exception on this thread would terminate the process.
            return Failed(error.Message);
        }
    }

    private HostAddress Failed(string reason) => _current with { Failure = ProbeText.Shorten($"{name} does not resolve: {reason}") };
}
