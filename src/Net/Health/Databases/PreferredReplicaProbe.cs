using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Checks a server for <c>role = prefer-replica</c>: as a replica, and at the same time as the primary. The second check counts its own
/// rise and fall, so it has the results of a backend with <c>role = primary</c>.
/// </summary>
internal sealed class PreferredReplicaProbe(IProbe asReplica, IProbe asPrimary, CheckSettings check) : IProbe
{
    private HealthCounter _counter = HealthCounter.Initial;

    public async Task<ProbeResult> RunAsync(CancellationToken cancel)
    {
        var second = asPrimary.RunAsync(cancel);
        var replica = await asReplica.RunAsync(cancel).ConfigureAwait(false);
        var primary = await second.ConfigureAwait(false);
        if (primary.Code != ProbeCode.SOCKERR)
        {
            primary = _counter.Interpret(primary);
            _counter = _counter.After(primary, check);
        }

        return replica with { AsPrimary = new PrimaryCheck(_counter.State, primary with { Duration = default }) };
    }
}
