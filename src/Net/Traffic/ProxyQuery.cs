using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Canaries;

namespace HaActors.Net.Traffic;

/// <summary>A query whose reply has this type.</summary>
public abstract record ProxyQuery<T> : ProxyQuery
{
    /// <summary>The reply while there is no worker, or if it cannot answer.</summary>
    public abstract T CreateFallback();
}

/// <summary>A query that <see cref="IDataPlane.AskAsync"/> passes unchanged to the current worker.</summary>
[JsonDerivedType(typeof(ClearTable), nameof(ClearTable))]
[JsonDerivedType(typeof(HasReplacedLibraries), nameof(HasReplacedLibraries))]
[JsonDerivedType(typeof(ListStickTables), nameof(ListStickTables))]
[JsonDerivedType(typeof(ReadCanaryCounts), nameof(ReadCanaryCounts))]
[JsonDerivedType(typeof(ReadClientCounts), nameof(ReadClientCounts))]
[JsonDerivedType(typeof(TakeFailures), nameof(TakeFailures))]
[JsonDerivedType(typeof(TakeTopSample), nameof(TakeTopSample))]
[JsonDerivedType(typeof(TestScripts), nameof(TestScripts))]
[JsonDerivedType(typeof(TraceRoute), nameof(TraceRoute))]
public abstract record ProxyQuery
{
    /// <summary>Whether the worker maps a library whose file was replaced. The node lacks the capability to inspect it.</summary>
    public sealed record HasReplacedLibraries : ProxyQuery<bool>
    {
        public override bool CreateFallback() => false;
    }

    /// <summary>Lists the stick tables with their sizes.</summary>
    public sealed record ListStickTables : ProxyQuery<ImmutableArray<StickTableInfo>>
    {
        public override ImmutableArray<StickTableInfo> CreateFallback() => [];
    }

    /// <summary>Returns the counts of the backends that are in this step of a canary.</summary>
    public sealed record ReadCanaryCounts(CanaryShare Step) : ProxyQuery<ImmutableArray<CanaryCounts>>
    {
        public override ImmutableArray<CanaryCounts> CreateFallback() => [];
    }

    /// <summary>Returns the clients that have a count.</summary>
    /// <param name="Key">An address, or null for all clients.</param>
    public sealed record ReadClientCounts(ImmutableArray<CounterSource> Sources, string? Key) : ProxyQuery<ImmutableArray<ClientCount>>
    {
        public override ImmutableArray<ClientCount> CreateFallback() => [];
    }

    /// <summary>Deletes the rates and the stick entries of some keys. The reply is true.</summary>
    /// <param name="Backend">The owner of the stick table, or null.</param>
    /// <param name="ClearsAll">True to delete those of all other keys too.</param>
    public sealed record ClearTable(
        ImmutableArray<CounterSource> Sources, string? Backend, ImmutableArray<string> Keys, bool ClearsAll) : ProxyQuery<bool>
    {
        public override bool CreateFallback() => false;
    }

    /// <summary>Returns the requests and connections that have failed since the previous query.</summary>
    public sealed record TakeFailures : ProxyQuery<ImmutableArray<FailureCount>>
    {
        public override ImmutableArray<FailureCount> CreateFallback() => [];
    }

    /// <summary>Returns requests by path and by client. Does not wait for the loops, so the result lags by one query.</summary>
    public sealed record TakeTopSample : ProxyQuery<TopSample>
    {
        public override TopSample CreateFallback() => TopSample.Empty;
    }

    /// <summary>Runs the examples of scripts, which need not be in the active configuration.</summary>
    /// <param name="Maps">The contents of their map files, by path.</param>
    public sealed record TestScripts(ImmutableArray<ScriptEntry> Scripts, Dictionary<string, byte[]> Maps)
        : ProxyQuery<ImmutableArray<ExampleResult>>
    {
        public override ImmutableArray<ExampleResult> CreateFallback() =>
            [new ExampleResult("", "", [], ["The worker has not run the examples of the scripts. The node's log has the reason."])];
    }

    /// <summary>Determines the route of a request without sending it.</summary>
    public sealed record TraceRoute(RouteQuery Query) : ProxyQuery<ImmutableArray<RouteStep>>
    {
        public override ImmutableArray<RouteStep> CreateFallback() =>
            [new RouteStep("result", "The worker has not answered. The node's log has the reason.")];
    }
}
