using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;
using HaActors.Net.Common;

namespace HaActors.Actors.Messages;

/// <summary>The events that nodes exchange and operators read.</summary>
public static class EventMessages
{
    /// <summary>An event on a node.</summary>
    /// <param name="Node">The node where it occurred.</param>
    /// <param name="Incarnation">The node's incarnation. With <paramref name="Sequence"/>, it identifies the event.</param>
    /// <param name="Sequence">Increases with every event of the incarnation.</param>
    /// <param name="UnixMs">The time in Unix milliseconds, by that node's clock.</param>
    /// <param name="Kind">vip, track, server, warning, system, frontend, notify, plan, drain, pin, node or order.</param>
    /// <param name="Subject">
    /// The name of the VIP, track, frontend or node; backend/server, or the address of a server that has no name of its own; the plan's
    /// epoch; or the object that another program removed.
    /// </param>
    /// <param name="Text">What happened and why.</param>
    /// <param name="GapMs">Milliseconds without a known owner of the VIP; -1 if not measured.</param>
    public sealed record NodeEvent(
        string Node, long Incarnation, long Sequence, long UnixMs, string Kind, string Subject, string Text, double GapMs)
    {
        /// <summary>
        /// What viewers get of an event of the kinds order and frontend, whose text can have an issuer, a client or a rule. If it is null,
        /// as from release 0.13, they get no text.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? PublicText { get; init; }

        public string TextFor(Audience audience) =>
            audience == Audience.Viewer && Kind is "order" or "frontend" ? PublicText ?? "only operators see the details" : Text;
    }

    /// <summary>A notify program has failed.</summary>
    /// <param name="Subject">The object that changed: "BACKEND/SERVER" or the name of a VIP.</param>
    public sealed record NotifyFailed(string Subject, string Text) : INodeMessage;

    /// <summary>A condition that will cause a failure unless an operator acts.</summary>
    /// <param name="Subject">The name of the frontend, backend or node.</param>
    public sealed record WarningRaised(string Subject, string Text) : INodeMessage;

    /// <summary>This node has replaced a writer that a lock had blocked. Closing its sessions may have cut a backup.</summary>
    public sealed record LockedWriterReplaced(string Backend, string Server) : INodeMessage;

    /// <summary>A server has become a suspect of <c>server-failover</c>, or has ceased to be one.</summary>
    public sealed record SuspicionChanged(string Address, string Text, bool IsSuspect) : INodeMessage;

    /// <summary>Records an operator's command and the operator's identity.</summary>
    /// <param name="Subject">
    /// The name of the VIP, node or frontend; "BACKEND/SERVER"; BACKEND for all of its servers; "session ID"; or "ban".
    /// </param>
    /// <param name="PublicText">See <see cref="NodeEvent.PublicText"/>.</param>
    public sealed record CommandExecuted(string Subject, string Text, string? PublicText = null) : INodeMessage;

    /// <summary>Another program has removed kernel state that this node had set.</summary>
    public sealed record KernelStateRemoved(string Subject, string Text) : INodeMessage;

    /// <summary>Asks for <see cref="EventTable"/>.</summary>
    /// <param name="Last">The maximum number of rows; the newest are returned.</param>
    /// <param name="Subject">Only events about this VIP, node or server; empty for all.</param>
    /// <param name="After">Only events that this node received after that <see cref="EventTable.Cursor"/>; 0 for all.</param>
    public sealed record GetEvents(int Last, string Subject, long After, Audience Audience = Audience.Operator) : IEventQuery;

    /// <summary>The reply to <see cref="GetEvents"/>, oldest first.</summary>
    /// <param name="Cursor">Pass it in the next request to get only newer events.</param>
    public sealed record EventTable(ImmutableArray<EventRow> Rows, long Cursor) : INodeMessage;

    /// <summary>One event. The field names are the JSON keys of <c>pbm … events tail -o json</c>.</summary>
    /// <param name="Time">UTC, ISO 8601 with milliseconds, by the clock of <paramref name="Node"/>.</param>
    /// <param name="GapMs">As in <see cref="NodeEvent"/>; null if not measured.</param>
    [BriefColumns("time node subject text")]
    public sealed record EventRow(string Time, string Node, string Kind, string Subject, string Text, double? GapMs);
}
