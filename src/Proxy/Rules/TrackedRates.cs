using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Proxy.Limits;

namespace HaActors.Proxy.Rules;

/// <summary>The rates of the keys for which <c>track</c> rules have counted one request. Reused for successive requests.</summary>
internal sealed class TrackedRates
{
    private readonly List<(string Table, RateTable Rates, KeyHash Key, long Rate)> _entries = [];

    /// <summary>Counts the request once for each of its keys. Returns false if it has too many.</summary>
    public bool TryCount(string table, RateTable rates, TextKey text, scoped in MessageView message)
    {
        if (message.Client.Trace is { IsPreview: true })
            return true;
        Span<KeyHash> keys = stackalloc KeyHash[TextKey.MaxCount];
        if (!text.TryReadAll(message, keys, out var count))
            return false;
        foreach (var key in keys[..count])
        {
            if (HasCounted(rates, key))
                continue;
            var rate = message.Client.Trace is null ? rates.Add(key.Number, message.Now) : rates.Get(key.Number, message.Now) + 1;
            _entries.Add((table, rates, key, rate));
        }

        return true;
    }

    /// <summary>True if the request was counted in the table for a key with a higher rate.</summary>
    public bool Exceeds(string table, long limit)
    {
        foreach (var entry in _entries)
        {
            if (entry.Rate > limit && entry.Table == table)
                return true;
        }

        return false;
    }

    /// <summary>Returns the seconds until one more request would exceed none of the quotas; 0 if this request has exceeded none.</summary>
    public int GetRetryAfter(ReadOnlySpan<HttpCondition.TrackedRate> quotas, long now)
    {
        var seconds = 0;
        foreach (var quota in quotas)
        {
            foreach (var entry in _entries)
            {
                if (entry.Rate <= quota.Above || entry.Table != quota.Table)
                    continue;
                var wait = entry.Rates.GetSecondsUntil(entry.Key.Number, now, Math.Max(0, quota.Above - 1));
                seconds = Math.Max(seconds, Math.Max(wait, 1));
            }
        }

        return seconds;
    }

    public void Clear() => _entries.Clear();

    private bool HasCounted(RateTable rates, KeyHash key)
    {
        foreach (var entry in _entries)
        {
            if (entry.Rates == rates && entry.Key == key)
                return true;
        }

        return false;
    }
}
