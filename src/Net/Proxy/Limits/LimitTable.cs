using HaActors.Net.Model;
using HaActors.Net.Proxy.Http;

namespace HaActors.Net.Proxy;

/// <summary>What the sources of one limit have done, on all loops together. Of a fixed size; counting takes no lock and allocates nothing.</summary>
internal sealed class LimitTable
{
    private const int ToldPlaces = 1024;

    // Who is told of anew does not fill the log, though its period may be a second.
    private const long ShortestPause = 10_000;

    // Connections have no period.
    private const long PauseOfConnections = 60_000;

    // A source that is over again after its ban is banned again.
    private const long PauseOfBans = 1000;

    private readonly long[] _told = new long[ToldPlaces];                // the upper half says who, the lower in which pause
    private readonly long _pause;
    private readonly LimitNews _news;
    private long _refused;

    /// <param name="former">What it was before a reload; null: there is nothing to go on with.</param>
    public LimitTable(string frontend, LimitSettings settings, LimitNews news, LimitTable? former)
    {
        (Frontend, Settings, _news) = (frontend, settings, news);
        Key = new RequestKey(settings.Key.On, settings.Key.Name);
        _refused = former?.Refused ?? 0;
        Counters = former is not null && former.Suits(settings) ? former.Counters : new LimitCounters(frontend, settings);
        if (former is not null && former.Counters != Counters && former.Counters.Rule == Counters.Rule)
            Counters.CopyFrom(former.Counters, Environment.TickCount64);
        _pause = settings.Then is LimitAction.Ban ? PauseOfBans
            : settings.Count == LimitCount.OpenConnections ? PauseOfConnections
            : Math.Max((long)settings.Period.TotalMilliseconds, ShortestPause);
    }

    public string Frontend { get; }

    public LimitSettings Settings { get; }

    /// <summary>Survive a reload unless it changes what is counted.</summary>
    public LimitCounters Counters { get; }

    /// <summary>For clients that are told apart by more than their address.</summary>
    public RequestKey Key { get; }

    /// <summary>Connections and requests that were over the limit.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>Counts an open connection; false: there is no place for it.</summary>
    public bool Enter(in LimitSource source) => Counters.TryEnter(source.Number);

    /// <summary>After <see cref="Enter"/> has counted it.</summary>
    public void Leave(in LimitSource source) => Counters.Leave(source.Number);

    /// <param name="now">Milliseconds, as the loops' clock counts.</param>
    public void Count(in LimitSource source, long now, long amount) => Counters.Add(source.Number, now, amount);

    /// <summary>Whether it has done more than it may, on all nodes together.</summary>
    public bool IsOver(in LimitSource source, long now) => Counters.Total(source.Number, now) > Settings.Most;

    /// <summary>Counts a refusal.</summary>
    /// <returns>Whether it is the first of its source for some time, which the log should have.</returns>
    public bool Refuse(in LimitSource source, long now)
    {
        Interlocked.Increment(ref _refused);
        var key = Counters.KeyOf(source.Number);
        ref var told = ref _told[key % ToldPlaces];
        var mark = (long)((key & 0xFFFFFFFF00000000) | (uint)(now / _pause));
        // Another loop may refuse it at the same time.
        if (Volatile.Read(ref told) is var before && (before == mark || Interlocked.CompareExchange(ref told, mark, before) != before))
            return false;
        if (_news.TryAdd(this, source))
            return true;
        Volatile.Write(ref told, 0);
        return false;
    }

    private bool Suits(LimitSettings settings) =>
        (settings.Key, settings.Count, settings.Period, settings.Size) == (Settings.Key, Settings.Count, Settings.Period, Settings.Size);
}
