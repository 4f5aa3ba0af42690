using System.Globalization;

namespace HaActors.Import.Keepalived;

/// <summary>The <c>state</c> and <c>priority</c> of an instance, with the defaults that keepalived derives for them (vrrp.c).</summary>
internal sealed record InitialState(bool IsMaster, int Priority)
{
    public const int OwnerPriority = 255;
    private const int DefaultPriority = 100;

    public static InitialState Read(KeepalivedBlock instance, ImportWarnings warnings)
    {
        var (state, line) = (instance.Consume("state"), instance.Consume("priority"));
        if (state?[1] is not (null or "MASTER" or "BACKUP"))
            warnings.AddNeedsAction(state, "the state must be MASTER or BACKUP, in upper case. BACKUP applies, as in keepalived.");

        // keepalived ignores BACKUP after MASTER.
        var isMaster = instance.Inner.Any(inner => inner.Head.Words is ["state", "MASTER", ..]);
        if (line is null)
            return new(isMaster, isMaster ? OwnerPriority : DefaultPriority);
        if (!byte.TryParse(line[1], NumberStyles.None, CultureInfo.InvariantCulture, out var priority) || priority == 0)
        {
            warnings.AddNeedsAction(
                line, $"the priority must be 1-255. {DefaultPriority} applies, as in keepalived. Check which node is preferred.");
            return new(isMaster, DefaultPriority);
        }

        return new(isMaster || (state is null && priority == OwnerPriority), priority);
    }
}
