using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;

namespace HaActors.Actors.ListedNames;

/// <summary>Replicates the <see cref="NameTable"/>. A peer acknowledges a change after it has stored and applied it.</summary>
internal sealed class NameActor : ReplicatedTableActor<ListedName>
{
    private readonly NameTable _table;
    private readonly Action<ImmutableArray<ListedName>, bool> _onChanged;

    public NameActor(ReplicationContext context, NameTable table)
        : base("listed names", context)
    {
        var self = Self;
        _table = table;
        _onChanged = (entries, isLocal) =>
        {
            if (isLocal)
                self.Tell(new Written(entries));
        };
        Receive<Written>(written => Publish(written.Entries));
        Receive<NameMessages.ChangeNames>(OnChangeNames);
        Receive<Confirm>(confirm => ConfirmAsync(confirm.Reply).PipeTo(Sender, Self));
    }

    public static Props Props(ReplicationContext context, NameTable table) => Akka.Actor.Props.Create(() => new NameActor(context, table));

    protected override void PreStart() => _table.Changed += _onChanged;

    protected override void PostStop() => _table.Changed -= _onChanged;

    protected override IEnumerable<ListedName> ReadAll() => _table.Entries;

    protected override void Merge(IReadOnlyList<ListedName> entries)
    {
        _table.Merge(entries);
        Replies.Add(_table.WhenApplied(), () => { });
    }

    private void OnChangeNames(NameMessages.ChangeNames command)
    {
        _table.Write(command.Site, command.Names, command.IsRemoval, ListedName.Command);
        // It follows the message that publishes the change.
        Self.Forward(new Confirm(command.Reply));
    }

    private async Task<AdminMessages.ChangeResult> ConfirmAsync(string reply)
    {
        var applied = _table.WhenApplied();
        // The rest runs outside the actor.
        var unreached = await ConfirmAsync();
        await applied;
        return new AdminMessages.ChangeResult(true, reply) { Unreached = unreached };
    }

    private sealed record Written(ImmutableArray<ListedName> Entries) : INodeMessage;

    private sealed record Confirm(string Reply) : INodeMessage;
}
