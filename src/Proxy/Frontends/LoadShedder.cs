using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using HaActors.Net.Common;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Frontends;

/// <summary>What a session is waiting for. It decides how soon the <see cref="LoadShedder"/> may evict the session.</summary>
internal enum SessionWait
{
    /// <summary>Nothing that holds a buffer, as in a quiet tunnel. The session is never evicted.</summary>
    None,

    /// <summary>The client's PROXY header, TLS handshake or request head.</summary>
    Head,

    /// <summary>The rest of an upload, or a peer that does not accept data.</summary>
    Transfer,

    /// <summary>Another request on a keep-alive connection.</summary>
    NextRequest,

    /// <summary>A server slot, a connection or a response.</summary>
    Server,
}

/// <summary>
/// Keeps a loop within the <see cref="ResourceBudget"/>: it refuses new work and evicts the longest-stalled sessions. The measures apply to
/// the heavy frontends, which hold the most memory, so that the others keep working. Sessions are ranked only during a shortage, so an
/// ordinary request pays nothing for it. Used only on the loop's thread; any thread may read the counters.
/// </summary>
/// <param name="sessions">The pools of all sessions.</param>
internal sealed class LoadShedder(EventLoop loop, List<LoopPool<Session>> sessions) : WheelTimer
{
    private const long IntervalMilliseconds = 100;

    // How long a session must have waited before it can be evicted. This allows for a lost packet on an intercontinental path.
    private const long GraceMilliseconds = 1000;

    // The grace period of a request that waits for its server. If it were short, a slow server would complete no request under overload.
    private const long ServerGraceMilliseconds = 5000;

    // An estimate of a stalled session's buffers. It only serves to compare frontends.
    private const int StalledBytes = 32 * 1024;

    private readonly Dictionary<FrontendRuntime, long> _weights = [];
    private readonly PriorityQueue<Session, (bool IsLight, SessionWait Wait, long Since, bool IsExact)> _candidates = new();
    private long _heavyWeight;
    private long _nextWeighing;
    private long _chargedAfterEviction;
    private int _wantedSockets;

    public long Evictions { get; private set; }

    public long RefusedStreams { get; private set; }

    /// <summary>How often a listener left clients in its queue for lack of memory or descriptors.</summary>
    public long AcceptPauses { get; private set; }

    private ResourceBudget Budget => loop.Memory.Budget;

    private long Share => Budget.Memory / Budget.Loops;

    // Socket buffers alone do not end the grace period, because transfers at full speed fill them too.
    private bool IsExhausted => Budget.ChargedMemory >= Budget.Memory;

    /// <summary>Returns false if the frontend's new clients must wait in the listen queue.</summary>
    public bool TryAdmitClient(LoopFrontend frontend)
    {
        if (HasMemoryFor(frontend, MemoryPressure.Queueing))
            return true;
        AcceptPauses++;
        return false;
    }

    /// <summary>Returns false if a client that already has a request in progress must not start another one.</summary>
    public bool TryAdmitConcurrentStream(LoopFrontend frontend)
    {
        if (!Budget.HasSocketsForStreams && (Budget.FreeSockets <= 0 || IsHeavy(frontend)))
            RequestSockets(_wantedSockets + 1);
        else if (HasMemoryFor(frontend, MemoryPressure.Evicting))
            return true;
        RefusedStreams++;
        return false;
    }

    /// <summary>Schedules the eviction of stalled sessions, because clients are waiting for descriptors.</summary>
    public void OnNodeFull(int waitingClients)
    {
        if (waitingClients == 0)
            return;
        AcceptPauses++;
        RequestSockets(waitingClients);
    }

    /// <summary>See <see cref="EventLoop.OnMemoryShort"/>.</summary>
    public void OnMemoryShort()
    {
        // Repeat a search only after the usage has grown, because the last one may have found nothing to evict.
        if (IsExhausted && loop.Memory.Charged > _chargedAfterEviction + (Share / 64))
            Expire();
        Schedule();
    }

    public override void Expire()
    {
        Weigh();
        // A loop that holds little leaves the eviction to the others.
        if (IsExhausted && loop.Memory.Charged >= Share / 2)
            EvictImmediately();
        if (Budget.Pressure >= MemoryPressure.Evicting || _wantedSockets > 0)
            EvictAfterGrace();
        _wantedSockets = 0;
        _chargedAfterEviction = IsExhausted ? loop.Memory.Charged : 0;
    }

    private void RequestSockets(int count)
    {
        _wantedSockets = Math.Max(_wantedSockets, count);
        Schedule();
    }

    private void Schedule()
    {
        if (Slot < 0)
            loop.Wheel.Set(this, loop.Now + IntervalMilliseconds);
    }

    private bool HasMemoryFor(LoopFrontend frontend, MemoryPressure limitIfHeavy) =>
        Budget.Pressure < limitIfHeavy || (Budget.Pressure < MemoryPressure.Exhausted && !IsHeavy(frontend));

    private bool IsHeavy(LoopFrontend frontend)
    {
        if (loop.Now >= _nextWeighing)
            Weigh();
        return _weights.GetValueOrDefault(frontend.Runtime) > _heavyWeight;
    }

    /// <summary>Estimates the memory of each frontend. A frontend is heavy if it holds more than half as much as the heaviest.</summary>
    private void Weigh()
    {
        _nextWeighing = loop.Now + IntervalMilliseconds;
        _weights.Clear();
        // The sessions that use up the memory may all be on other loops.
        _heavyWeight = Budget.Pressure >= MemoryPressure.Evicting ? Share / 32 : 0;
        foreach (var pool in sessions)
        {
            foreach (var session in pool.All)
            {
                if (session.CurrentPhase is null)
                    continue;
                ref var weight = ref CollectionsMarshal.GetValueRefOrAddDefault(_weights, session.Frontend.Runtime, out _);
                weight += MemoryCost.Session + (session.Client.IsSecure ? MemoryCost.Tls : 0) + session.BufferedBytes;
                if (IsStalled(session.Wait))
                    weight += StalledBytes + GetSocketBufferBytes(session);
                _heavyWeight = Math.Max(_heavyWeight, weight / 2);
            }
        }
    }

    private void EvictImmediately()
    {
        RankCandidates();
        while (Budget.ChargedMemory > Budget.Memory / 16 * 15 && TryTakeCandidate(out var session, out _))
            Evict(session);
        _candidates.Clear();
    }

    private void EvictAfterGrace()
    {
        var pressure = Budget.Pressure;
        var target = pressure >= MemoryPressure.Evicting ? Budget.Memory / 16 * 11 : long.MaxValue;
        RankCandidates();
        while ((Budget.UsedMemory > target || _wantedSockets > 0) && TryTakeCandidate(out var session, out var since))
        {
            if (!IsHeavy(session.Frontend))
                break;
            if (IsPastGrace(session.Wait, loop.Now - since, pressure))
                Evict(session);
            else if (session.Wait == SessionWait.Transfer)
                ShrinkSocketBuffers(session);
        }

        _candidates.Clear();
    }

    private void RankCandidates()
    {
        foreach (var pool in sessions)
        {
            foreach (var session in pool.All)
            {
                if (session.Wait is not SessionWait.None and var wait)
                {
                    var kind = IsStalled(wait) ? SessionWait.Transfer : wait;
                    _candidates.Enqueue(session, (!IsHeavy(session.Frontend), kind, session.WaitingSince, wait != SessionWait.Transfer));
                }
            }
        }
    }

    /// <param name="since">When the session last made progress.</param>
    private bool TryTakeCandidate([MaybeNullWhen(false)] out Session session, out long since)
    {
        while (_candidates.TryDequeue(out session, out var rank))
        {
            since = rank.Since;
            if (rank.IsExact)
                return true;
            // Only the kernel can distinguish a slow reader from a stalled one. It is queried only for the first candidates.
            since = Math.Max(session.Client.GetLastProgress(), session.Exchange.Connection?.GetLastProgress() ?? 0);
            _candidates.Enqueue(session, rank with { Since = since, IsExact = true });
        }

        since = 0;
        return false;
    }

    private static bool IsPastGrace(SessionWait wait, long waited, MemoryPressure pressure) => wait switch
    {
        SessionWait.Head or SessionWait.Transfer => waited > GraceMilliseconds,
        SessionWait.NextRequest => waited > GraceMilliseconds && pressure >= MemoryPressure.Evicting,
        SessionWait.Server => waited > ServerGraceMilliseconds && pressure >= MemoryPressure.Queueing,
        _ => false,
    };

    private void Evict(Session session)
    {
        // A stream has already ended if its connection was evicted.
        if (session.CurrentPhase is null)
            return;
        Budget.ReleaseSocketBuffers(GetSocketBufferBytes(session));
        Evictions++;
        _wantedSockets--;
        session.Kill(SessionOutcome.OverBudget);
    }

    private static bool IsStalled(SessionWait wait) => wait is SessionWait.Head or SessionWait.Transfer;

    private static int GetSocketBufferBytes(Session session) =>
        session.Client.MeasureSocketBuffers() + (session.Exchange.Connection?.MeasureSocketBuffers() ?? 0);

    private static void ShrinkSocketBuffers(Session session)
    {
        session.Client.ShrinkSocketBuffers();
        session.Exchange.Connection?.ShrinkSocketBuffers();
    }
}
