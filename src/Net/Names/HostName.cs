using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Health;

namespace HaActors.Net.Names;

/// <summary>
/// One name and the last address that it had, which serves on while no name server answers. Lookups run one at a time, on a thread of their own:
/// the system's resolver blocks for ten seconds and more when a name server is silent, and the thread pool carries the checks and the cluster.
/// </summary>
internal sealed class HostName(string name, Func<string, IPAddress[]> lookUp, TimeProvider time)
{
    /// <summary>Between lookups while there is no address, as at a start before the network is there.</summary>
    public static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    // Names of servers mostly stand in /etc/hosts; this is for the ones that move.
    private static readonly TimeSpan Refresh = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private volatile HostAddress _known = HostAddress.Awaited;
    private TaskCompletionSource<HostAddress>? _underWay;
    private long _endedAt;
    private ImmutableArray<IPAddress> _addresses = [];

    /// <summary>Something else than before is known; raised on the thread of the lookup.</summary>
    public event Action? Changed;

    public string Name => name;

    public HostAddress Known => _known;

    /// <summary>The addresses of the last successful lookup, in numeric order. It is the same array for as long as they are the same.</summary>
    public ImmutableArray<IPAddress> Addresses()
    {
        lock (_gate)
            return _addresses;
    }

    /// <summary>Begins a lookup if one is due.</summary>
    /// <returns>What is known; while that is no address, what the lookup under way finds.</returns>
    public Task<HostAddress> RenewAsync()
    {
        lock (_gate)
        {
            if (_underWay is null && IsDue)
            {
                new Thread(LookUp) { Name = "ha-name", IsBackground = true }.Start();
                _underWay = new TaskCompletionSource<HostAddress>(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            return _known.Address is null && _underWay is not null ? _underWay.Task : Task.FromResult(_known);
        }
    }

    private bool IsDue => _known.IsAwaited || time.GetElapsedTime(_endedAt) >= (_known.Address is null ? Retry : Refresh);

    private void LookUp()
    {
        var (before, addresses) = (_known, Addresses());
        var now = Found(ref addresses);
        var hasChanged = now != before || addresses != Addresses();
        TaskCompletionSource<HostAddress> ended;
        lock (_gate)
        {
            (_addresses, _known) = (addresses, now);
            _endedAt = time.GetTimestamp();
            ended = _underWay!;
            _underWay = null;
        }

        ended.SetResult(now);
        if (hasChanged)
            Changed?.Invoke();
    }

    private HostAddress Found(ref ImmutableArray<IPAddress> addresses)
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
            return _known.After(found);
        }
        catch (Exception error)
        {
            // Whatever it is: on a thread of its own it would end the process.
            return Failed(error.Message);
        }
    }

    private HostAddress Failed(string reason) => _known with { Failure = ProbeText.Shorten($"{name} does not resolve: {reason}") };
}
