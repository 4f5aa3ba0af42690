using System.Diagnostics;

namespace HaActors.Lab.Network;

/// <summary>
/// Records which hosts reply to ARP for each address in each probe round, and every period in which two connected hosts both did. The
/// caller passes <see cref="Stopwatch"/> timestamps. Not thread-safe.
/// </summary>
/// <param name="hosts">The names of the probed hosts.</param>
/// <param name="addresses">The probed addresses, each with its VRID or VHID.</param>
/// <param name="externalRouter">The host that runs a router other than HaActors; null if there is none.</param>
internal sealed class ArpReplyTracker(
    IReadOnlyList<string> hosts, IReadOnlyList<(string Address, byte Id)> addresses, string? externalRouter = null)
{
    private readonly uint[] _replies = new uint[addresses.Count];       // one bit per host, for the current round
    private readonly Dictionary<(int Address, int A, int B), OpenConflict> _open = [];
    private readonly Dictionary<(byte Id, int Host), long> _ranks = [];
    private readonly Dictionary<byte, long> _externalAdvertAt = [];
    private readonly List<ArpConflict> _closed = [];
    private bool _isStale;

    /// <summary>Counts, per round and address, whether no host, one host or several hosts replied.</summary>
    public (long None, long One, long More) Rounds { get; private set; }

    /// <summary>Records a host's reply for an address in the current round.</summary>
    public void OnReply(int address, int host) => _replies[address] |= 1u << host;

    /// <summary>Records that a host sent an advert.</summary>
    /// <param name="rank">See <see cref="Network.Rough.ParsedAdvert"/>.</param>
    public void OnAdvertSent(byte id, int from, long rank, long now)
    {
        _ranks[(id, from)] = rank;
        if (hosts[from] == externalRouter)
            _externalAdvertAt[id] = now;
    }

    /// <summary>
    /// Records that an advert did not reach a host. The loss is counted only if receiving the advert would have ended a conflict.
    /// </summary>
    public void OnAdvertLost(byte id, int from, int to, long rank, long now)
    {
        foreach (var (key, open) in _open)
        {
            var concerned = addresses[key.Address].Id == id && ((key.A, key.B) == (from, to) || (key.A, key.B) == (to, from));
            if (concerned && rank > _ranks.GetValueOrDefault((id, to)))
            {
                open.Lost++;
                open.LastLost = now;
            }
        }
    }

    /// <summary>Records a delay caused by the test switch itself.</summary>
    public void OnSwitchDelay(TimeSpan by)
    {
        foreach (var open in _open.Values)
            open.Late = by > open.Late ? by : open.Late;
    }

    /// <summary>Ends a round.</summary>
    /// <param name="now">The time at which its probes were sent.</param>
    /// <param name="arePartitioned">
    /// Returns true if two hosts are cut off in both directions, from each other, in which case it is not a conflict if both reply.
    /// </param>
    public void EndRound(long now, Func<int, int, bool> arePartitioned)
    {
        if (_isStale)
        {
            Array.Clear(_replies);
            _isStale = false;
            return;
        }

        var (none, one, more) = Rounds;
        for (var address = 0; address < _replies.Length; address++)
        {
            var answered = System.Numerics.BitOperations.PopCount(_replies[address]);
            (none, one, more) = (none + (answered == 0 ? 1 : 0), one + (answered == 1 ? 1 : 0), more + (answered > 1 ? 1 : 0));
            for (var a = 0; a < hosts.Count; a++)
            {
                for (var b = a + 1; b < hosts.Count; b++)
                {
                    UpdateConflict(
                        (address, a, b), (_replies[address] >> a & _replies[address] >> b & 1) == 1 && !arePartitioned(a, b), now);
                }
            }

            _replies[address] = 0;
        }

        Rounds = (none, one, more);
    }

    /// <summary>
    /// Returns all conflicts, including ongoing ones, and resets the tracker. The probe round in progress is discarded, because it began
    /// before the reset.
    /// </summary>
    public List<ArpConflict> DrainConflicts()
    {
        List<ArpConflict> all = [.. _closed, .. _open.Select(pair => CloseConflict(pair.Key, pair.Value))];
        _closed.Clear();
        _open.Clear();
        Rounds = default;
        _isStale = true;
        return all;
    }

    private void UpdateConflict((int Address, int A, int B) key, bool both, long now)
    {
        if (both && _open.TryGetValue(key, out var open))
        {
            open.Last = now;
            if (hosts[key.A] == externalRouter || hosts[key.B] == externalRouter)
            {
                open.ExternalRouterSilence = Math.Max(
                    open.ExternalRouterSilence, now - Math.Max(open.First, _externalAdvertAt.GetValueOrDefault(addresses[key.Address].Id)));
            }
        }
        else if (both)
        {
            _open[key] = new OpenConflict { First = now, Last = now };
        }
        else if (_open.Remove(key, out var ended))
        {
            _closed.Add(CloseConflict(key, ended));
        }
    }

    private ArpConflict CloseConflict((int Address, int A, int B) key, OpenConflict open) => new(
        addresses[key.Address].Address, (hosts[key.A], hosts[key.B]), Stopwatch.GetElapsedTime(open.First, open.Last), open.Lost,
        open.Lost == 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(open.First, open.LastLost), open.Late)
    { ExternalRouterSilence = Stopwatch.GetElapsedTime(0, open.ExternalRouterSilence) };

    private sealed class OpenConflict
    {
        public long First { get; init; }

        public long Last { get; set; }

        public int Lost { get; set; }

        public long LastLost { get; set; }

        public long ExternalRouterSilence { get; set; }

        public TimeSpan Late { get; set; }
    }
}
