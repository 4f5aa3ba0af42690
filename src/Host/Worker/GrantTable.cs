using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Host.Worker;

/// <summary>The sockets and folders that the configuration names. One thread changes the table; any thread may read it.</summary>
internal sealed class GrantTable(TimeProvider time)
{
    /// <summary>How long a grant outlives its setting, so that a reload does not fail the requests that are in flight.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, BrokerGrants> _byOwner = [];

    // The timestamp at which each item was revoked; null while an owner has it.
    private volatile ImmutableDictionary<object, long?> _items = [];

    /// <summary>Raised with <see cref="All"/> after each change.</summary>
    public event Action<BrokerGrants>? Changed;

    public BrokerGrants All =>
        new([.. _byOwner.Values.SelectMany(each => each.Sockets)], [.. _byOwner.Values.SelectMany(each => each.Folders)])
        {
            BuffersResponses = _byOwner.Values.Any(each => each.BuffersResponses),
        };

    /// <summary>True if a backend buffers bodies, or a folder runs PHP, whose uploads may need temporary files.</summary>
    public bool AllowsTemporaryFiles =>
        Allows(BrokerGrants.Spool) || _items.Any(item => item.Key is StaticFolder { RunsPhp: true } && !HasExpired(item.Value));

    /// <param name="item">The path of a socket, or a folder.</param>
    public bool Allows(object item) => _items.TryGetValue(item, out var revoked) && !HasExpired(revoked);

    /// <summary>Replaces the grants of an owner, such as the active configuration.</summary>
    public void Set(string owner, BrokerGrants grants)
    {
        if (_byOwner.GetValueOrDefault(owner, BrokerGrants.None).Items.SequenceEqual(grants.Items))
            return;
        _byOwner[owner] = grants;
        var now = time.GetTimestamp();
        var next = _items.Where(item => !HasExpired(item.Value)).ToDictionary(item => item.Key, item => (long?)(item.Value ?? now));
        var all = All;
        foreach (var item in all.Items)
            next[item] = null;
        _items = next.ToImmutableDictionary();
        Changed?.Invoke(all);
    }

    private bool HasExpired(long? revoked) => revoked is { } since && time.GetElapsedTime(since) > Grace;
}
