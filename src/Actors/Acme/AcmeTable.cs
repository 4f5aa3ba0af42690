using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using HaActors.Actors.Model;

namespace HaActors.Actors.Acme;

/// <summary>
/// The cluster's ACME accounts, certificates and open orders. The host's ACME client writes it and <see cref="AcmeActor"/> replicates it.
/// One per process. Thread-safe.
/// </summary>
public sealed class AcmeTable(TimeProvider time)
{
    /// <summary>Begins the id of an <see cref="AcmeRenewal"/> that holds a Retry-After for several certificates.</summary>
    public const string HoldPrefix = "hold-";

    // Longer than any backoff, Retry-After or rate limit.
    private static readonly TimeSpan Retention = TimeSpan.FromDays(8);

    private static readonly Comparer<AcmeEntry> ByAge = Comparer<AcmeEntry>.Create((a, b) =>
        a.Stamp != b.Stamp ? a.Stamp.CompareTo(b.Stamp) : string.CompareOrdinal($"{a.Author} {a}", $"{b.Author} {b}"));

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, AcmeEntry[]> _records = [];
    private readonly ListedRecords _listed = new();
    private volatile AcmeDigest? _digest;
    private string? _hash;
    private long _newestStamp;
    private long _version;
    private volatile AcmePeers _peers = AcmePeers.None;

    /// <summary>
    /// Raised under the table's lock after entries have changed, before the new <see cref="Digest"/> reports the change to the peers.
    /// </summary>
    public event Action? Applying;

    /// <summary>
    /// Raised after <see cref="Digest"/> has changed, with the new entries that did not come from a peer. Handlers must not block.
    /// </summary>
    public event Action<ImmutableArray<AcmeEntry>>? Changed;

    /// <summary>Raised under the table's lock with the id of each record that has changed. Handlers must not block.</summary>
    public event Action<string>? RecordChanged;

    /// <summary>Returns a task that completes when the work that <see cref="Applying"/> has begun so far is done.</summary>
    public Func<Task> WhenApplied { get; set; } = () => Task.CompletedTask;

    /// <summary>All but the <see cref="ListedEntries"/>.</summary>
    public IEnumerable<AcmeEntry> Entries => _records.SelectMany(record => record.Value);

    /// <summary>The entries of listed names. There can be many thousands, so no step of an order may visit them all.</summary>
    public IEnumerable<AcmeEntry> ListedEntries => _listed.Entries;

    /// <summary>The orders that have challenges, including superseded ones.</summary>
    public IEnumerable<AcmeRenewal> Validating => Entries.Concat(_listed.Validating.SelectMany(FindAll)).OfType<AcmeRenewal>()
        .Where(renewal => !renewal.Challenges.IsEmpty);

    public bool IsEmpty => _records.IsEmpty;

    /// <summary>Increases with each change.</summary>
    public long Version => Volatile.Read(ref _version);

    /// <summary>The ids of the certificates that this node can order.</summary>
    public ImmutableArray<string> Wanted { get; private set; } = [];

    public AcmeDigest Digest => _digest ?? ComputeDigest();

    public AcmePeers Peers
    {
        get => _peers;
        set => _peers = value;
    }

    public T? Find<T>(string id) where T : AcmeEntry => (T?)Array.Find(FindAll(id), entry => entry is T);

    /// <summary>Returns the entries with this id, which form one record. The caller must not change the array.</summary>
    public AcmeEntry[] FindAll(string id) => _records.TryGetValue(id, out var record) ? record : _listed.Find(id);

    /// <summary>False if the order or its certificate has been written since the given entry was read.</summary>
    public bool IsCurrent(AcmeRenewal renewal) => RenewalOf(renewal.Id) is var latest
        && (latest.Stamp, latest.Author, latest.Replaces) == (renewal.Stamp, renewal.Author, renewal.Replaces);

    /// <summary>Returns the progress towards renewing the current certificate, or an empty record if no renewal has begun.</summary>
    public AcmeRenewal RenewalOf(string id)
    {
        var current = Find<AcmeCertificate>(id)?.Stamp ?? 0;
        return Find<AcmeRenewal>(id) is { } renewal && renewal.Replaces == current ? renewal : new AcmeRenewal(id, current, []);
    }

    /// <summary>
    /// Replaces an entry, even if the clock of the node that wrote the old entry is ahead. Returns the new entry with its timestamp.
    /// </summary>
    public T Write<T>(T entry, string node) where T : AcmeEntry
    {
        lock (_lock)
        {
            entry = WithStamp(entry, node);
            Merge([entry], isLocal: true);
            return entry;
        }
    }

    /// <summary>Writes those of the edited entries that are still <see cref="IsCurrent">current</see>, as one change.</summary>
    public void WriteUnlessChanged(IEnumerable<AcmeRenewal> edited, string node) =>
        Merge(edited.Where(IsCurrent).Select(entry => WithStamp(entry, node)), isLocal: true);

    /// <param name="entries">Enumerated under the table's lock.</param>
    /// <param name="isLocal">False if the entries came from a peer. Such entries are not forwarded to other nodes.</param>
    public void Merge(IEnumerable<AcmeEntry> entries, bool isLocal = false)
    {
        lock (_lock)
        {
            var added = new List<AcmeEntry>();
            foreach (var entry in entries.Where(entry => entry is not (AcmeDigest or ListedAcmeEntry)))
            {
                var record = FindAll(entry.Id);
                if (Array.Exists(record, known => known.GetType() == entry.GetType() && ByAge.Compare(entry, known) <= 0))
                    continue;
                SetRecord(entry.Id, [.. record.Where(known => known.GetType() != entry.GetType()), entry]);
                _newestStamp = Math.Max(_newestStamp, entry.Stamp);
                added.Add(entry);
            }

            if (added.Count > 0)
                OnChanged(isLocal ? [.. added] : []);
        }
    }

    /// <summary>Makes the failed orders of this node's certificates due now, and ends all holds. Returns the number of orders.</summary>
    public int RetryFailedOrders(string node)
    {
        lock (_lock)
        {
            var waiting = Wanted.Concat(ListedEntries.OfType<AcmeRenewal>().Select(each => each.Id)).Select(RenewalOf)
                .Where(renewal => renewal is { Failures: > 0, IsOrdering: false }).ToList();
            var holds = Entries.OfType<AcmeRenewal>()
                .Where(each => each.Id.StartsWith(HoldPrefix, StringComparison.Ordinal) && each.RetryAt > time.GetUtcNow()).ToList();
            WriteUnlessChanged(waiting.Concat(holds).Select(renewal => renewal.RetryNow()), node);
            // Each hold stems from a failed order, whose site may be gone.
            return Math.Max(waiting.Count, holds.Count);
        }
    }

    /// <summary>Announces the certificates that this node can order.</summary>
    public void SetWantedCertificates(ImmutableArray<string> ids)
    {
        lock (_lock)
        {
            if (ids.SequenceEqual(Wanted))
                return;
            Wanted = ids;
            OnChanged([]);
        }
    }

    /// <summary>
    /// Removes the records that no node wants, some days after their certificate has expired. A valid certificate stays, because its site
    /// may return. Every node applies the same rule, so no removal is replicated.
    /// </summary>
    public void RemoveUnused()
    {
        lock (_lock)
        {
            var peers = Peers;
            if (IsEmpty || peers.ReasonNotToOrder(time) is not null || peers.Digests.Values.Any(each => each is null))
                return;
            // The newest entry limits the clock, so that nodes with different clocks remove the same records.
            var limit = Math.Min(time.GetUtcNow().ToUnixTimeMilliseconds(), _newestStamp) - (long)Retention.TotalMilliseconds;
            RemoveListed(limit);
            var old = _records.Where(record => record.Value.All(entry => GetEndOfUse(entry) < limit)).Select(record => record.Key).ToList();
            var wanted = peers.Digests.Values.SelectMany(each => each!.Wanted).Concat(Wanted);
            if (old.Count == 0 || old.Except(wanted).ToList() is not [_, ..] unused)
                return;
            unused.ForEach(id => SetRecord(id, []));
            OnChanged([]);
        }
    }

    private static long GetEndOfUse(AcmeEntry entry) => entry switch
    {
        AcmeAccount => long.MaxValue,
        AcmeCertificate certificate => certificate.NotAfter.ToUnixTimeMilliseconds(),
        _ => entry.Stamp,
    };

    // The limit moves once a day, because a removal visits all records.
    private void RemoveListed(long limit)
    {
        if (_listed.RemoveOlderThan(limit - (limit % TimeSpan.MillisecondsPerDay)) is not [_, ..] ids)
            return;
        ids.ForEach(id => RecordChanged?.Invoke(id));
        OnChanged([]);
    }

    private void SetRecord(string id, AcmeEntry[] record)
    {
        if (AcmeEntry.IsListed(id))
        {
            _listed.Set(id, record);
        }
        else
        {
            _hash = null;
            if (record.Length > 0)
                _records[id] = record;
            else
                _records.TryRemove(id, out _);
        }

        RecordChanged?.Invoke(id);
    }

    private T WithStamp<T>(T entry, string node) where T : AcmeEntry =>
        entry with { Stamp = Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), (Find<T>(entry.Id)?.Stamp ?? 0) + 1), Author = node };

    private void OnChanged(ImmutableArray<AcmeEntry> toSend)
    {
        Applying?.Invoke();
        Interlocked.Increment(ref _version);
        _digest = null;
        Changed?.Invoke(toSend);
    }

    private AcmeDigest ComputeDigest()
    {
        lock (_lock)
        {
            _hash ??= ComputeHash();
            return _digest = new("", _hash, [.. Wanted.Take(AcmeDigest.MaxWanted)]) { Stamp = _version, ListedHash = _listed.Hash };
        }
    }

    // Nodes of all releases must compute the same hash.
    private string ComputeHash()
    {
        var versions = string.Join('\n', Entries.Order(ByAge).Select(entry => $"{entry.Id} {entry.Stamp} {entry.Author}"));
        return IsEmpty ? "" : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(versions)));
    }
}
