using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Messages;

/// <summary>Queries that explain what happens to requests.</summary>
public static class DiagnosisMessages
{
    /// <summary>Requests <see cref="FailureGroups"/>.</summary>
    public sealed record GetFailures : IDiagnosisQuery;

    /// <summary>The recent failures of all nodes.</summary>
    public sealed record FailureGroups(ImmutableArray<FailureGroup> Groups) : INodeMessage;

    /// <summary>Published with a sample of the requests that servers have just failed on this node.</summary>
    public sealed record RequestsFailed(ImmutableArray<FailureCount> Failures) : INodeMessage;

    /// <summary>Requests a <see cref="Route"/> from this node's proxy.</summary>
    public sealed record TraceRoute(RouteQuery Query) : IDiagnosisQuery, INeedsWorker;

    /// <summary>The steps that a request would take.</summary>
    public sealed record Route(ImmutableArray<RouteStep> Steps) : INodeMessage;
}
