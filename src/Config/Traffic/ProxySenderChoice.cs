using System.Net;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>
/// Refuses <c>accept-proxy</c> without <c>accept-proxy-from</c> on a port that other machines reach. Any client there could claim an
/// address that passes <c>allow</c>, limits and bans.
/// </summary>
internal static class ProxySenderChoice
{
    public static void Require(FrontendSettings frontend, Section section)
    {
        if (frontend is not { AcceptProxy: true, ProxySenders: null, Kernel: null }
            || frontend.Binds.All(bind => IPAddress.IsLoopback(bind.Address)))
        {
            return;
        }

        var key = $"ha.frontends.{frontend.Name}.accept-proxy-from";
        var rule = "must be given with accept-proxy, because any client could claim another's address. Write one of these lines:"
            + $"\n  {key} = [\"10.0.0.50\"]\n  {key} = [\"0.0.0.0/0\", \"::/0\"]"
            + "\nThe first lists your proxies. Choose the second only if nobody else can reach the port";
        section.Reading.FailUndecided(key, null, rule, section.Find("accept-proxy")!.Source);
    }
}
