using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>The wait of <c>config apply --wait-for-nodes</c>.</summary>
internal sealed class MemberWait(IRolloutNetwork network, TimeProvider time)
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns when at least this many nodes are reachable members.</summary>
    /// <exception cref="RevisionException">They are not after <see cref="Timeout"/>.</exception>
    public async Task RunAsync(int count, Action<string> progress, CancellationToken stop)
    {
        var start = time.GetTimestamp();
        var reported = -1;
        while (network.Members is var members && members.Count < count)
        {
            var names = string.Join(", ", members.Select(member => member.Name).DefaultIfEmpty("none"));
            if (time.GetElapsedTime(start) >= Timeout)
            {
                throw new RevisionException(
                    $"-wait-for-nodes {count}: the members after {Timeout.TotalSeconds:0} s are {names}; see haactors status. "
                        + "Nothing was changed.");
            }

            if (members.Count != reported)
                progress($"Waiting for {count} nodes. The members are {names}.");
            reported = members.Count;
            await Task.Delay(PollInterval, time, stop);
        }
    }
}
