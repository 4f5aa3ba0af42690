using HaActors.Actors;
using HaActors.Actors.Model;
using HaActors.Host.Revisions;
using HaActors.Host.State;

namespace HaActors.Host.Lifecycle;

/// <summary>Passes the cluster's members, failed nodes and forgotten nodes to the <see cref="MemberRoster"/>.</summary>
internal static class MemberMonitor
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public static async Task RunAsync(MemberRoster roster, Func<IReadOnlyList<SiteNode>> readMembers, NodeServices services, Task stop)
    {
        while (!stop.IsCompleted)
        {
            if (readMembers() is { Count: > 0 } members)
            {
                var marks = services.Intent.Current.Forgotten;
                var former = services.Memory.Absent.With(marks);
                // Another machine may have taken the address of a forgotten node.
                var forgotten = marks.Where(mark => roster.NameOf(mark.Address) is not { } name || name == mark.Node
                    || mark.Node == mark.Address);
                roster.Observe(
                    [.. members.Select(member => new KnownMember(member.Name, member.Endpoint))],
                    former.Lost.Select(lost => new KnownMember(lost.Node, lost.Address)),
                    forgotten.Select(mark => mark.Address));
            }

            services.Memory.Roster = roster.Named;
            await Task.Delay(Interval);
        }
    }
}
