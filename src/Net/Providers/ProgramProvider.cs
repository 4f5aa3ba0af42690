using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Health.Programs;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Providers;

/// <summary>Calls any provider through the operator's query and claim programs.</summary>
internal sealed class ProgramProvider(ProviderSettings settings, string node, IProgramRunner runner) : IAddressProvider
{
    public async Task<RouteTarget> QueryAsync(IPAddress address, CancellationToken cancel)
    {
        var server = (await RunAsync(settings.Query, address, cancel).ConfigureAwait(false)).Trim();
        // A failed shell pipeline prints nothing or an error message, and may still exit with 0. Such output must not count as a route. The
        // runner replaces unprintable bytes with question marks.
        if (server != settings.Server && (server.Length == 0 || server.Contains(' ') || server.Contains('?')))
            throw new ProviderException($"{settings.Query[0]} must print a server or \"none\", but printed \"{server}\"");
        return new RouteTarget(server.Equals("none", StringComparison.OrdinalIgnoreCase) ? null : server);
    }

    public Task ClaimAsync(IPAddress address, CancellationToken cancel) => RunAsync(settings.Claim, address, cancel);

    private async Task<string> RunAsync(ImmutableArray<string> command, IPAddress address, CancellationToken cancel)
    {
        string[] environment = [$"HA_NODE={node}", $"HA_ADDRESS={address}", $"HA_SERVER={settings.Server}"];
        var call = new ProgramCall(command[0], command[1..], environment, Timeout.InfiniteTimeSpan, TimeSpan.Zero) { User = settings.User };
        var result = await runner.RunAsync(call, cancel).ConfigureAwait(false);
        cancel.ThrowIfCancellationRequested();
        return result.Ok ? result.Detail : throw new ProviderException($"{command[0]}: {result.Detail}");
    }
}
