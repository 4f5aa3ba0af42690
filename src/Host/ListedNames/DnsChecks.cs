using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using HaActors.Actors.Common;
using HaActors.Host.Acme;
using HaActors.Net.Model;

namespace HaActors.Host.ListedNames;

/// <summary>Where a name's DNS records lead.</summary>
/// <param name="Fault">Null if they lead to this cluster.</param>
/// <param name="IsUnknown">True if the lookup itself has failed.</param>
internal sealed record DnsResult(string? Fault, bool IsUnknown = false);

/// <summary>Resolves listed names at growing intervals, to find out whether a CA would reach this cluster. Thread-safe.</summary>
/// <param name="onChanged">Receives a name whose result has changed, and its previous result.</param>
internal sealed class DnsChecks(AcmeContext context, Action<string, DnsResult?> onChanged)
{
    // A lookup blocks a thread, for many seconds if the domain's name servers are silent.
    private const int MaxConcurrentLookups = 16;

    private static readonly TimeSpan FirstInterval = TimeSpan.FromSeconds(5), MaxInterval = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Check> _checks = [];
    private readonly ConcurrentDictionary<string, (Task<Lookup> Lookup, long At)> _siteLookups = [];

    // A new name goes first, so that it does not wait for thousands of others after a start.
    private readonly SortedSet<Check> _waiting = new(Comparer<Check>.Create((a, b) => (a.DueAt, b.Number).CompareTo((b.DueAt, a.Number))));
    private HashSet<IPAddress> _vips = [];
    private long _lastNumber;
    private int _running;

    /// <summary>Returns null before the name's first lookup has ended.</summary>
    public DnsResult? Find(string name)
    {
        lock (_lock)
            return _checks.GetValueOrDefault(name)?.Result;
    }

    /// <summary>Begins to resolve a name, or continues to.</summary>
    /// <param name="restarts">True to resolve it now, and soon again.</param>
    public void Watch(string name, NameListSettings list, bool restarts)
    {
        lock (_lock)
        {
            if (_checks.TryGetValue(name, out var known) && !restarts)
            {
                known.List = list;
                return;
            }

            Forget(name);
            _waiting.Add(_checks[name] = new Check(name, ++_lastNumber) { List = list, Result = known?.Result });
        }
    }

    public void Forget(string name)
    {
        lock (_lock)
        {
            if (_checks.Remove(name, out var check))
                _waiting.Remove(check);
        }
    }

    /// <summary>Starts the lookups that are due. The task completes when they have ended.</summary>
    public Task RunAsync(NodeConfiguration settings, CancellationToken stop)
    {
        List<Task> started = [];
        while (TakeDue(isNewSlot: true) is { } check)
        {
            _vips = [.. settings.Vips.SelectMany(vip => vip.Addresses).Select(each => each.Address)];
            started.Add(RunSlotAsync(check, stop));
        }

        return Task.WhenAll(started);
    }

    private Check? TakeDue(bool isNewSlot)
    {
        lock (_lock)
        {
            _running -= isNewSlot ? 0 : 1;
            if (_running == MaxConcurrentLookups || _waiting.Min is not { } check || check.DueAt > context.Time.GetTimestamp())
                return null;
            _running++;
            _waiting.Remove(check);
            return check;
        }
    }

    private async Task RunSlotAsync(Check first, CancellationToken stop)
    {
        for (var check = first; check is not null && !stop.IsCancellationRequested; check = TakeDue(isNewSlot: false))
            Record(check, await InspectAsync(check.Name, check.List, stop));
    }

    private void Record(Check check, DnsResult result)
    {
        var previous = check.Result;
        lock (_lock)
        {
            if (_checks.GetValueOrDefault(check.Name) != check)
                return;
            check.Result = result;
            check.DueAt = context.Time.GetTimestamp() + (long)(check.Interval.TotalSeconds * context.Time.TimestampFrequency);
            check.Interval = TimeSpan.FromTicks(Math.Min(2 * check.Interval.Ticks, MaxInterval.Ticks));
            _waiting.Add(check);
        }

        if (result != previous)
            onChanged(check.Name, previous);
    }

    // The CA may use any of the addresses, so one that leads elsewhere can fail the validation.
    private async Task<DnsResult> InspectAsync(string name, NameListSettings list, CancellationToken stop)
    {
        var (addresses, error) = await ResolveAsync(name, stop);
        if (addresses.Length == 0)
            return error is null ? new("it has no DNS record") : new($"its DNS lookup has failed: {error}", IsUnknown: true);
        var foreign = Array.FindAll(addresses, each => !_vips.Contains(each) && !IsConfigured(each));
        var site = list.Site.HostNames.First().Replace("*", "www");
        if (foreign.Length > 0)
            foreign = [.. foreign.Except((await ResolveSiteAsync(site, stop)).Addresses)];
        return new DnsResult(foreign.Length == 0
            ? null
            : $"its DNS leads to {NameList.Format(foreign.Select(each => $"{each}").Order(StringComparer.Ordinal), 3)}, "
                + $"instead of a VIP, an address of {site} or listed-addresses");

        bool IsConfigured(IPAddress address) => list.Addresses.Parts.Any(part => part.Any(network => network.Contains(address)));
    }

    private Task<Lookup> ResolveSiteAsync(string site, CancellationToken stop)
    {
        if (!_siteLookups.TryGetValue(site, out var known) || context.Time.GetElapsedTime(known.At) >= FirstInterval)
            _siteLookups[site] = known = (ResolveAsync(site, stop), context.Time.GetTimestamp());
        return known.Lookup;
    }

    private async Task<Lookup> ResolveAsync(string name, CancellationToken stop)
    {
        try
        {
            // Without the final dot, a wildcard record in the machine's search domain would match every unknown name.
            return new Lookup(await context.Resolve($"{name}.", stop), null);
        }
        catch (SocketException error) when (error.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData)
        {
            return new Lookup([], null);
        }
        catch (Exception error) when (error is SocketException or ArgumentException or OperationCanceledException)
        {
            var isUnanswered = error is SocketException { SocketErrorCode: SocketError.TryAgain };
            return new Lookup([], isUnanswered ? "no name server has responded with a result" : error.Message);
        }
    }

    private sealed record Lookup(IPAddress[] Addresses, string? Error);

    private sealed class Check(string name, long number)
    {
        public string Name => name;

        public long Number => number;

        public required NameListSettings List { get; set; }

        public DnsResult? Result { get; set; }

        /// <summary>From <see cref="TimeProvider.GetTimestamp"/>. It must not change while the check waits.</summary>
        public long DueAt { get; set; } = long.MinValue;

        public TimeSpan Interval { get; set; } = FirstInterval;
    }
}
