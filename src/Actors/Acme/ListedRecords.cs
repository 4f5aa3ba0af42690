using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using HaActors.Actors.Model;

namespace HaActors.Actors.Acme;

/// <summary>
/// The part of the <see cref="AcmeTable"/> that belongs to listed names. It keeps its summaries up to date with each change, so the cost of
/// an order does not grow with the names. It is changed under the table's lock, and any thread may read it.
/// </summary>
internal sealed class ListedRecords
{
    private readonly ConcurrentDictionary<string, AcmeEntry[]> _records = [];
    private volatile ImmutableHashSet<string> _validating = [];
    private long _earliestEnd = long.MaxValue;

    public IEnumerable<AcmeEntry> Entries => _records.SelectMany(record => record.Value);

    /// <summary>The ids of the records that have challenges.</summary>
    public ImmutableHashSet<string> Validating => _validating;

    /// <summary>Equal on nodes with equal entries.</summary>
    public long Hash { get; private set; }

    public AcmeEntry[] Find(string id) => _records.TryGetValue(id, out var record) ? record : [];

    /// <param name="record">Empty to remove it.</param>
    public void Set(string id, AcmeEntry[] record)
    {
        foreach (var entry in Find(id).Concat(record))
            Hash ^= HashOf(entry);
        _earliestEnd = record.Select(GetEndOfUse).Append(_earliestEnd).Min();
        if (record.Length > 0)
            _records[id] = record;
        else
            _records.TryRemove(id, out _);
        var hasChallenges = record.Any(entry => entry is AcmeRenewal { Challenges.IsEmpty: false });
        _validating = hasChallenges ? _validating.Add(id) : _validating.Remove(id);
    }

    /// <summary>Removes the entries whose use has ended before a time, and returns their ids. Each entry is judged alone.</summary>
    public List<string> RemoveOlderThan(long limit)
    {
        if (_earliestEnd >= limit)
            return [];
        var ids = Entries.Where(entry => GetEndOfUse(entry) < limit).Select(entry => entry.Id).Distinct().ToList();
        foreach (var id in ids)
            Set(id, [.. Find(id).Where(entry => GetEndOfUse(entry) >= limit)]);
        _earliestEnd = Entries.Select(GetEndOfUse).Append(long.MaxValue).Min();
        return ids;
    }

    private static long GetEndOfUse(AcmeEntry entry) => entry switch
    {
        AcmeCertificate certificate => certificate.NotAfter.ToUnixTimeMilliseconds(),
        AcmeRenewal { SuggestedAt: { } suggested } => Math.Max(entry.Stamp, suggested.ToUnixTimeMilliseconds()),
        _ => entry.Stamp,
    };

    private static long HashOf(AcmeEntry entry) =>
        BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{entry} {entry.Stamp} {entry.Author}")));
}
