using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Model;

namespace HaActors.Actors.Messages;

/// <summary>Operator queries and commands for client limits and bans.</summary>
public static class ClientMessages
{
    /// <summary>Asks for the <see cref="LimitTable"/> of this node.</summary>
    public sealed record GetLimits : ILimitQuery
    {
        public static readonly GetLimits Instance = new();
    }

    /// <summary>The reply to <see cref="GetLimits"/>, by frontend.</summary>
    public sealed record LimitTable(ImmutableArray<LimitRow> Rows) : INodeMessage;

    /// <summary>One client limit of a frontend.</summary>
    /// <param name="Over">The threshold, as configured.</param>
    /// <param name="Then">The action when it is exceeded.</param>
    /// <param name="Refused">Connections and requests over the limit since this node started.</param>
    public sealed record LimitRow(string Frontend, string Limit, string Over, string Then, long Refused);

    /// <summary>Temporarily bans a network on all nodes. The reply is <see cref="AdminMessages.ChangeResult"/>.</summary>
    public sealed record AddBan(IPNetwork Network, TimeSpan Time, string Cause) : IBanQuery;

    /// <summary>Lifts the bans of a network. The reply is <see cref="AdminMessages.ChangeResult"/>.</summary>
    /// <param name="Cause">The reason of the only ban to lift; null for all.</param>
    public sealed record RemoveBan(IPNetwork Network, string? Cause = null) : IBanQuery;

    /// <summary>Asks for <see cref="BanTable"/>.</summary>
    public sealed record GetBans : IBanQuery
    {
        public static readonly GetBans Instance = new();
    }

    /// <summary>The reply to <see cref="GetBans"/>: at most 10000 bans, newest first.</summary>
    public sealed record BanTable(ImmutableArray<BanRow> Rows) : RowLimitedReply;

    /// <summary>A network that is banned on all nodes.</summary>
    /// <param name="Until">UTC, ISO 8601.</param>
    /// <param name="Node">The node where a limit or an operator created the ban.</param>
    public sealed record BanRow(string Network, string Until, string Since, string Node, string Cause);
}
