using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Messages;

/// <summary>What the rows of a traffic table stand for. The numbers are part of the wire format.</summary>
public enum TopSubject
{
    Paths = 0,
    Clients = 1,
}

/// <summary>The column by which a traffic table is ranked. The numbers are part of the wire format.</summary>
public enum TopOrder
{
    Requests = 0,
    Latency = 1,
    Errors = 2,
}

/// <summary>Queries for the paths and clients with the most traffic in the last minutes.</summary>
public static class TopMessages
{
    /// <summary>The length of a ranking. With the longest names, it still fits in a cluster message.</summary>
    public const int MaxRows = 100;

    /// <summary>Requests the <see cref="ClusterRanking"/>.</summary>
    public sealed record GetClusterRanking(GetRanking Query) : IDiagnosisQuery;

    /// <summary>The sum of the nodes' rankings, highest first.</summary>
    /// <param name="Missing">The nodes whose requests are not included.</param>
    public sealed record ClusterRanking(ImmutableArray<TopEntry> Entries, ImmutableArray<string> Missing) : INodeMessage;

    /// <summary>Requests one node's <see cref="NodeRanking"/>.</summary>
    /// <param name="Site">A site or any other host name, in lower case; empty for all.</param>
    public sealed record GetRanking(TopSubject Subject, TopOrder Order, string Site) : IClusterMessage;

    /// <summary>One node's entries, highest first.</summary>
    public sealed record NodeRanking(string Node, ImmutableArray<TopEntry> Entries) : IClusterMessage;
}
