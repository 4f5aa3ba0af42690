using HaActors.Config;
using HaActors.Net.Model.Vips;
using HaActors.Net.Providers;

namespace HaActors.Host.Preflight;

/// <summary>
/// Warns about the providers of routed VIPs: unusable or exposed credentials, timeouts that would cut a planned VIP move short, and API
/// call limits that are too low.
/// </summary>
internal static class ProviderWarnings
{
    public static IEnumerable<string> Find(HostSettings settings)
    {
        foreach (var provider in settings.Services.Vips.Select(vip => vip.Provider).OfType<ProviderSettings>().Distinct())
        {
            var path = $"ha.providers.{provider.Name}";
            if (settings.ShutdownTimeout <= provider.Timings.ClaimDelay + provider.Timings.SwitchTime)
            {
                yield return $"{path}.switch-time: a node that shuts down would exit before the provider has moved the address to "
                    + $"another node. Raise ha.node.shutdown-timeout.";
            }
            var addresses = settings.Services.Vips.Where(vip => vip.Provider == provider).Sum(vip => vip.Addresses.Length);
            var neededCalls = Math.Ceiling(2 * addresses * (TimeSpan.FromHours(1) / provider.Timings.Interval));
            if (neededCalls > provider.Timings.CallsPerHour)
            {
                yield return $"{path}.calls-per-hour = {provider.Timings.CallsPerHour}: too low to query all addresses at each interval. "
                    + $"Raise it to {neededCalls:0}, or raise {path}.interval.";
            }

            if (provider.Type == ProviderType.Program)
                continue;

            if (TokenFile.Read(provider, out var fault) is null)
                yield return $"{path}.token-file: {provider.TokenFile} {fault}";
            else if (FilePermissions.IsWorldReadable(provider.TokenFile))
                yield return $"{path}.token-file: {provider.TokenFile} is readable by all users. Change its mode to 600.";
            if (new Uri(provider.Url) is { Scheme: "http", IsLoopback: false })
                yield return $"{path}.url = {provider.Url}: the credentials are sent unencrypted. Use https.";
        }
    }
}
