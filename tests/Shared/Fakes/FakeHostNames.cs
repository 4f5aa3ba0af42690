using System.Collections.Concurrent;
using System.Net;
using HaActors.Net.Names;

namespace HaActors.Tests.Fakes;

/// <summary>Resolves host names to the results that a test sets. The first lookup of any other name never completes.</summary>
public sealed class FakeHostNames : IHostNames
{
    private readonly ConcurrentDictionary<string, HostAddress> _known = new();

    private event Action? Changed;

    /// <param name="failure">The error of the last lookup; empty if it succeeded.</param>
    public void Set(string host, string? address, string failure = "")
    {
        _known[host] = new HostAddress(address is null ? null : IPAddress.Parse(address), failure);
        Changed?.Invoke();
    }

    public HostAddress Find(string host) =>
        IPAddress.TryParse(host, out var literal) ? new HostAddress(literal, "") : _known.GetValueOrDefault(host, HostAddress.Pending);

    public Task<HostAddress> FindAsync(string host) => Task.FromResult(Find(host));

    public IDisposable Watch(IEnumerable<string> hosts, TimeSpan interval, Action changed)
    {
        Changed += changed;
        return new Subscription(() => Changed -= changed);
    }

    private sealed class Subscription(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
