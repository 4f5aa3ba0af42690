using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic.Failures;

/// <summary>Collects and replicates the proxy's failed requests, and traces routes. One per node, created by the guardian.</summary>
internal sealed class DiagnosisActor : ReplicatedTableActor<FailureGroup>
{
    private readonly FailureTable _table;
    private readonly IDataPlane _plane;

    public DiagnosisActor(ReplicationContext context, IDataPlane plane)
        : base("failed requests", context)
    {
        (_table, _plane) = (new FailureTable(context.Node, context.Time), plane);
        Receive<Poll>(_ => CollectFailures());
        Receive<DiagnosisMessages.GetFailures>(_ =>
        {
            CollectFailures();
            Sender.Tell(new DiagnosisMessages.FailureGroups(_table.Read()));
        });
        Receive<DiagnosisMessages.TraceRoute>(trace => Sender.Tell(new DiagnosisMessages.Route(plane.TraceRoute(trace.Query))));
    }

    public static Props Props(ReplicationContext context, IDataPlane plane) =>
        Akka.Actor.Props.Create(() => new DiagnosisActor(context, plane));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Poll), new Poll(), TimeSpan.FromSeconds(1));

    protected override IEnumerable<FailureGroup> ReadAll() => _table.Read();

    protected override bool IsValid(FailureGroup entry) =>
        entry.Latest is { IsDefault: false, Length: > 0 and <= FailureTable.MaxRequestsPerGroup }
        && entry.Latest.All(request => request?.UnixMs >= 0 && request.UnixMs < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());

    protected override void Merge(IReadOnlyList<FailureGroup> entries)
    {
        foreach (var entry in entries)
            _table.Merge(entry);
    }

    private void CollectFailures()
    {
        if (_plane.TakeFailures() is { IsEmpty: false } failures)
            Publish([.. failures.Select(_table.Add)]);
    }

    private sealed record Poll : INodeMessage;
}
