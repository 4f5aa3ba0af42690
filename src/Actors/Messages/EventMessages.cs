using System.Collections.Immutable;

namespace HaActors.Actors.Messages;

/// <summary>What happened, as nodes tell each other and operators read it.</summary>
public static class EventMessages
{
    /// <summary>One thing that happened on a node.</summary>
    /// <param name="Node">Where.</param>
    /// <param name="Incarnation">Of that node; with <paramref name="Sequence"/> it tells events apart.</param>
    /// <param name="Sequence">Grows with every event of the incarnation.</param>
    /// <param name="UnixMs">When, milliseconds since 1970 by that node's clock.</param>
    /// <param name="Kind">vip, track, server, warning, system, frontend, notify, plan, drain, pin, node or order.</param>
    /// <param name="Subject">Name of the VIP, track, frontend or node, backend/server, epoch of the plan, or what another program took away.</param>
    /// <param name="Text">What, and why.</param>
    /// <param name="GapMs">Milliseconds for which nobody had been heard to own the VIP; -1: not measured.</param>
    public sealed record NodeEvent(
        string Node, long Incarnation, long Sequence, long UnixMs, string Kind, string Subject, string Text, double GapMs);

    /// <summary>A program that is told of changes has failed.</summary>
    /// <param name="Subject">What had changed: "BACKEND/SERVER", or the name of a VIP.</param>
    public sealed record NotifyFailed(string Subject, string Text) : INodeMessage;

    /// <summary>Something will go wrong unless somebody acts.</summary>
    /// <param name="Subject">Name of the frontend, backend or node.</param>
    public sealed record Warned(string Subject, string Text) : INodeMessage;

    /// <summary>An operator had something done, and who that was.</summary>
    /// <param name="Subject">Name of the VIP, node or frontend, "BACKEND/SERVER", or BACKEND for all of its servers; "session ID"; "ban".</param>
    public sealed record Ordered(string Subject, string Text) : INodeMessage;

    /// <summary>Another program has taken away what this node had set in the system.</summary>
    public sealed record TakenAway(string Subject, string Text) : INodeMessage;

    /// <summary>Events, in the protocol of release 0.1. See <see cref="Replication.LegacyProtocol"/>.</summary>
    public sealed record EventBatch(ImmutableArray<NodeEvent> Events) : IClusterMessage;

    /// <summary>Asks for <see cref="EventTable"/>.</summary>
    /// <param name="Last">Most rows, the newest.</param>
    /// <param name="Subject">Only events about this VIP, node or server; empty: all.</param>
    /// <param name="After">Only events that this node learned of after that <see cref="EventTable.Cursor"/>; 0: all.</param>
    public sealed record GetEvents(int Last, string Subject, long After) : IEventQuery;

    /// <summary>Answer to <see cref="GetEvents"/>, oldest first.</summary>
    /// <param name="Cursor">To ask for what comes next.</param>
    public sealed record EventTable(ImmutableArray<EventRow> Rows, long Cursor) : INodeMessage;

    /// <summary>One event. The field names are the JSON keys of <c>pbm … events tail -o json</c>.</summary>
    /// <param name="Time">UTC, ISO 8601 to the millisecond, by the clock of <paramref name="Node"/>.</param>
    /// <param name="GapMs">As of <see cref="NodeEvent"/>; null: not measured.</param>
    public sealed record EventRow(string Time, string Node, string Kind, string Subject, string Text, double? GapMs);
}
