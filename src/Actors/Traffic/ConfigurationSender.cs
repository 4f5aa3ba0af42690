using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>The data plane's reply to a configuration.</summary>
/// <param name="Rejection">Null unless the previous configuration stays active.</param>
/// <param name="Failures">The frontends that cannot listen, with the reasons.</param>
internal sealed record ApplyResult(string? Rejection, ImmutableDictionary<string, string> Failures);

/// <summary>
/// Sends whole configurations to the data plane, each with the latest pool of every backend. The backends' actors send their pools through
/// it too, so a configuration never overwrites a later change of health. Thread-safe.
/// </summary>
internal sealed class ConfigurationSender(IDataPlane plane)
{
    private readonly Lock _order = new();
    private ImmutableDictionary<string, ServerPool> _pools = [];

    public Task ReplacePoolAsync(ServerPool pool)
    {
        lock (_order)
        {
            _pools = _pools.SetItem(pool.Name, pool);
            return plane.ReplacePoolAsync(pool);
        }
    }

    /// <summary>Every backend must have sent a pool with these settings.</summary>
    /// <param name="closed">See <see cref="ProxyConfiguration.Closed"/>.</param>
    public async Task<ApplyResult> ApplyAsync(NodeConfiguration settings, ImmutableHashSet<string> closed)
    {
        Task<ImmutableDictionary<string, string>> applying;
        lock (_order)
        {
            _pools = _pools.RemoveRange(_pools.Keys.Except(settings.Backends.Select(backend => backend.Name)));
            applying = plane.ApplyAsync(
                new ProxyConfiguration(settings.Frontends, _pools, settings.Clients) { Closed = closed, Downloads = settings.Downloads });
        }

        try
        {
            return new ApplyResult(null, await applying);
        }
        catch (ListenException rejected)
        {
            return new ApplyResult(rejected.Message, []);
        }
    }
}
