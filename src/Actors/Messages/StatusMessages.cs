using System.Collections.Immutable;
using HaActors.Net.Status;

namespace HaActors.Actors.Messages;

/// <summary>What status is computed from, and the result.</summary>
public static class StatusMessages
{
    /// <summary>A <see cref="Problem"/> in the report of the node that has it.</summary>
    /// <param name="IsBad">Some clients are not served.</param>
    /// <param name="SinceUnixMs">Milliseconds since 1970 by that node's clock; for display only.</param>
    public sealed record ReportedProblem(string Kind, string Subject, bool IsBad, string Text, long SinceUnixMs);

    /// <summary>Asks for <see cref="ProblemTable"/>.</summary>
    public sealed record GetProblems : ITableQuery
    {
        public static readonly GetProblems Instance = new();
    }

    /// <summary>Reply to <see cref="GetProblems"/>: the problems of the whole cluster that the other tables do not show.</summary>
    public sealed record ProblemTable(ImmutableArray<ProblemRow> Rows) : INodeMessage;

    /// <summary>One problem, on one or more nodes.</summary>
    /// <param name="Kind">See <see cref="Problem.Kind"/>.</param>
    /// <param name="Since">UTC, ISO 8601 to the millisecond; empty: not known.</param>
    public sealed record ProblemRow(string Kind, ProblemSeverity Severity, string Text, string Since)
    {
        /// <summary>The nodes that it is about.</summary>
        public ImmutableArray<string> Nodes { get; init; } = [];

        /// <summary>The VIPs that it keeps from counting as served.</summary>
        public ImmutableArray<string> Vips { get; init; } = [];
    }
}
