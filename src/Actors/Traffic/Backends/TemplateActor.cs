using Akka.Actor;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Names;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>
/// Replicates which address each template server has, so that a server name means the same machine on all nodes. One per node, created
/// by the guardian.
/// </summary>
internal sealed class TemplateActor : ReplicatedTableActor<TemplateAssignment>
{
    private readonly TemplateRegistry _templates;
    private readonly Action<TemplateAssignment> _onChanged;

    public TemplateActor(ReplicationContext context, TemplateRegistry templates)
        : base("templates", context)
    {
        var self = Self;
        (_templates, _onChanged) = (templates, assignment => self.Tell(new Changed(assignment)));
        Receive<Changed>(changed => Publish([changed.Assignment]));
    }

    public static Props Props(ReplicationContext context, TemplateRegistry templates) =>
        Akka.Actor.Props.Create(() => new TemplateActor(context, templates));

    protected override void PreStart() => _templates.Changed += _onChanged;

    protected override void PostStop() => _templates.Changed -= _onChanged;

    protected override IEnumerable<TemplateAssignment> ReadAll() => _templates.GetUsedAssignments();

    protected override bool IsValid(TemplateAssignment entry) => entry.IsValid();

    protected override void Merge(IReadOnlyList<TemplateAssignment> entries)
    {
        foreach (var entry in entries)
            _templates.Merge(entry);
    }

    private sealed record Changed(TemplateAssignment Assignment) : INodeMessage;
}
