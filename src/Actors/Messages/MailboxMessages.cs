using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Messages;

/// <summary>The messages about the placement of mail users.</summary>
public static class MailboxMessages
{
    /// <summary>Asks a peer for a part of the encoded rules with this digest. A peer that lacks them does not reply.</summary>
    public sealed record GetRules(string Digest, int Offset) : IClusterMessage;

    /// <summary>The reply to <see cref="GetRules"/>.</summary>
    /// <param name="Length">That of the whole encoded rules.</param>
    public sealed record RulesPage(string Digest, int Offset, int Length, ReadOnlyMemory<byte> Bytes) : IClusterMessage;

    /// <summary>The reply is a <see cref="UserLocation"/>.</summary>
    /// <param name="Name">A login name or an address.</param>
    public sealed record LocateUser(string Name) : IMailboxQuery;

    /// <summary>Where this node sends a user.</summary>
    /// <param name="Row">Null while the node has no placement.</param>
    public sealed record UserLocation(UserRow? Row) : INodeMessage;

    /// <summary>The row of <c>lb user</c>.</summary>
    /// <param name="User">The normalized name.</param>
    /// <param name="Server">The host; empty if there is none.</param>
    /// <param name="Logins">accepted, waiting or refused. A held user has closing, and held once all its activity has ended.</param>
    public sealed record UserRow(string User, string Server, string Logins, string Reason);

    /// <summary>The reply is a <see cref="Progress"/>.</summary>
    public sealed record GetProgress : IMailboxQuery;

    /// <summary>How far the nodes are with the latest change.</summary>
    /// <param name="IsComplete">True if all reachable nodes enforce a placement with this node's drains and settings.</param>
    /// <param name="Closed">See <see cref="MailboxReport.Closed"/>; by node.</param>
    public sealed record Progress(bool IsComplete, ImmutableDictionary<string, long> Closed) : INodeMessage;

    /// <summary>Counts the sessions that this node would close under other settings. The reply is a <see cref="SessionCount"/>.</summary>
    public sealed record CountClosures(MailboxSettings Next) : IMailboxQuery;

    /// <summary>The sessions in all workers of this node.</summary>
    public sealed record SessionCount(int Sessions) : INodeMessage;
}
