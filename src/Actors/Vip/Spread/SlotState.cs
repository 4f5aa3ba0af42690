using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Spread;

/// <summary>The state of <see cref="SlotStateMachine"/> for one spread VIP. Immutable.</summary>
internal sealed record SlotState
{
    // Limits the number of slot tables that are remembered when many nodes join and leave within one drain timeout. The oldest tables are
    // dropped first.
    private const int MaxTables = 16;

    public static readonly SlotState Initial = new();

    /// <summary>Null before the first table is assigned.</summary>
    public SlotAssignment? Assignment { get; init; }

    /// <summary>The Akka UID of the actor system that last assigned the slots.</summary>
    public long Incarnation { get; init; }

    /// <summary>
    /// The node weights of each table that <see cref="Assignment"/> was built from; see <see cref="ClusterMessages.SpreadMember.Tables"/>.
    /// </summary>
    public ImmutableArray<ImmutableDictionary<string, int>> Tables { get; init; } = [];

    /// <summary>The hash that identifies the slot table that <see cref="Assignment"/> follows.</summary>
    public long AssignedStamp { get; init; }

    /// <summary>The hash of the slot table that was in use before the one identified by <see cref="AssignedStamp"/>.</summary>
    public long PreviousStamp { get; init; }

    /// <summary>The inputs of <see cref="Assignment"/> as a key, to detect changes.</summary>
    public string? InputKey { get; init; }

    /// <summary>The peers that use the slot table identified by <see cref="AssignedStamp"/>.</summary>
    public ImmutableHashSet<string> Informed { get; init; } = [];

    /// <summary>When each silent peer fell silent; see <see cref="SlotInput.Now"/>.</summary>
    public ImmutableDictionary<string, TimeSpan> SilentSince { get; init; } = [];

    public Suspicions Suspicions { get; init; } = new();

    /// <summary>The addresses of each peer, including peers that the cluster has downed.</summary>
    public ImmutableSortedDictionary<string, Neighbour> Nodes { get; init; } =
        ImmutableSortedDictionary.Create<string, Neighbour>(StringComparer.Ordinal);

    /// <summary>Makes the next step assign the slots even if its input is unchanged.</summary>
    public SlotState Invalidate() => this with { InputKey = null };

    /// <summary>Applies the table for these node weights.</summary>
    /// <param name="syncStateOf">Returns the state of a peer.</param>
    public SlotState Assign(ImmutableDictionary<string, int> weights, Func<string, PeerSyncState> syncStateOf)
    {
        var table = SlotTable.Assign(weights);
        return this with
        {
            Tables = Assignment!.Matches(table) ? Tables : [.. Tables.TakeLast(MaxTables - 1), weights],
            Assignment = Assignment.Assign(table, syncStateOf),
        };
    }

    /// <inheritdoc cref="SlotAssignment.SwitchToNewHolders"/>
    public SlotState SwitchToNewHolders() => this with { Assignment = Assignment!.SwitchToNewHolders() };

    /// <summary>Drops the earlier tables, once connections from before the last change have had time to drain.</summary>
    public SlotState DropHistory() => this with { Tables = [.. Tables.TakeLast(1)], Assignment = Assignment!.DropHistory() };

    /// <summary>Returns the kernel rules for <see cref="Assignment"/>.</summary>
    /// <param name="drainTime">How long connections from before a change may last.</param>
    public SlotRouting ToRouting(TimeSpan drainTime)
    {
        var names = Nodes.Keys.ToList();
        return new SlotRouting(Indices(Assignment!.Targets), Indices(Assignment.Fallbacks), [.. Nodes.Values], drainTime)
        {
            IsStable = Assignment.Holders.All(history => history.Length == 1),
            Generation = Assignment.Generation,
            Successors = Indices(Assignment.FailoverTargets(SlotTable.Successors(Tables[^1]), Informed)),
        };

        ImmutableArray<int> Indices(ImmutableArray<string> nodes) => [.. nodes.Select(node => names.IndexOf(node))];
    }
}
