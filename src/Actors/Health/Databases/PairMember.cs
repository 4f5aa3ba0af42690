using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Health.Databases;

/// <summary>Why a server of a pair gets no clients, or would get none if the writer failed.</summary>
internal enum PairFault
{
    None,

    /// <summary>It is a few seconds or one check behind, which needs no operator.</summary>
    Trailing,

    /// <summary>It has received the writes, but applies them so late that a failover would wait.</summary>
    Slow,

    /// <summary>It does not apply the changes of the other server.</summary>
    Stopped,

    LacksWrites,

    /// <summary>The writer has not replied since the node's start, so its writes are unknown.</summary>
    Unproven,

    /// <summary>It is the successor, and has yet to apply the former writer's changes.</summary>
    CatchingUp,

    /// <summary>Each server lacks writes of the other, and the node cannot tell which was the last writer.</summary>
    Diverged,
}

/// <summary>What a <see cref="ReplicationPair"/> knows of one server.</summary>
internal sealed class PairMember(string name)
{
    private bool _wasWithdrawn;
    private long _returnedAt;
    private long _faultSinceUnixMs;

    public string Name => name;

    /// <summary>Null before its first check.</summary>
    public HealthMessages.ServerChecked? Check { get; private set; }

    /// <summary>Null unless its last probe has passed.</summary>
    public PairState? Report => Check?.Last.Pair;

    /// <summary>The report of its last reply; null if it has none, or cannot belong to a pair.</summary>
    public PairState? LastReport { get; private set; }

    /// <summary>True if its last reply was that of a replica, of Galera or of a group.</summary>
    public bool IsOutsider { get; private set; }

    public bool IsAway => Check is { State: HealthState.Down, Last: { Pair: null, Refusal: null, IsOwnLinkDown: false } };

    /// <summary>True if its last report shows no running channel from another member.</summary>
    public bool IsStopped { get; set; }

    /// <summary>When an operator last set it to ready, in Unix milliseconds; 0 if another state applies.</summary>
    public long ReadyAt { get; private set; }

    /// <summary>As <see cref="ReadyAt"/>, unless that command only ended a drain or maintenance, which gives up no writes.</summary>
    public long ConsentAt => ReadyAt == _returnedAt ? 0 : ReadyAt;

    /// <summary>Set while it may take over although it lacks writes.</summary>
    public Waiver? Waiver { get; set; }

    public PairFault Fault { get; private set; }

    /// <summary>True if an operator has set it to ready since its present fault began.</summary>
    public bool IsOverruled => ConsentAt > _faultSinceUnixMs;

    public void Update(HealthMessages.ServerChecked? result, bool isWithdrawn, long readyAt)
    {
        Check = result;
        if (result?.Last is { Ok: true } or { Code: ProbeCode.L7ROLE })
        {
            LastReport = result.Last.Pair;
            IsOutsider = LastReport is null;
        }

        if (_wasWithdrawn)
            _returnedAt = readyAt;
        _wasWithdrawn = isWithdrawn;
        ReadyAt = readyAt;
    }

    public void SetFault(PairFault fault, DateTimeOffset now)
    {
        if (fault != Fault)
            _faultSinceUnixMs = Math.Max(now.ToUnixTimeMilliseconds(), ReadyAt);
        Fault = fault;
    }
}

/// <summary>An operator's decision to give up the writes that a server lacks.</summary>
/// <param name="Command">Its <see cref="PairMember.ConsentAt"/>.</param>
/// <param name="At">The timestamp up to which the writer's positions are given up.</param>
/// <param name="SkipsBacklog">True if the server need not even apply what it has received.</param>
internal sealed record Waiver(long Command, long At, bool SkipsBacklog);
