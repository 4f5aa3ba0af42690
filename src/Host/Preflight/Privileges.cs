using System.Globalization;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Net.Link;
using HaActors.Net.Native.Processes;

namespace HaActors.Host.Preflight;

/// <summary>Compares the capabilities of this process with those that its configuration needs.</summary>
/// <param name="Effective">The effective capability set, with bits numbered as in linux/capability.h.</param>
/// <param name="FirstUnprivilegedPort">The lowest port that needs no capability to bind (ip(7), ip_unprivileged_port_start).</param>
internal sealed record Privileges(ulong Effective, int FirstUnprivilegedPort)
{
    private const int Kill = 5;
    private const int SetUser = 7;
    private const int NetBindService = 10;
    private const int NetAdmin = 12;
    private const int NetRaw = 13;

    public static Privileges OfThisProcess()
    {
        var port = File.ReadAllText("/proc/sys/net/ipv4/ip_unprivileged_port_start");
        return new Privileges(Capabilities.Effective, int.Parse(port, CultureInfo.InvariantCulture));
    }

    /// <summary>Returns one message per missing capability.</summary>
    public IEnumerable<string> FindMissing(HostSettings settings)
    {
        if (!settings.Services.Vips.IsEmpty)
        {
            if (!Has(NetAdmin))
                yield return "missing capability CAP_NET_ADMIN: it is needed to add and remove virtual addresses";
            if (!Has(NetRaw))
                yield return "missing capability CAP_NET_RAW: it is needed to send and receive VRRP adverts and gratuitous ARP";
        }

        if (settings.Services.Vips.IsEmpty
            && !Has(NetAdmin)
            && settings.Services.Frontends.FirstOrDefault(frontend => frontend.Kernel is not null) is { } kernel)
        {
            yield return $"missing capability CAP_NET_ADMIN: it is needed to forward the connections of frontend {kernel.Name}";
        }

        var low = settings.Services.Frontends.Where(frontend => frontend.Kernel is null)
            .SelectMany(f => f.Binds)
            .FirstOrDefault(b => b.Port < FirstUnprivilegedPort);
        if (low is not null && !Has(NetBindService))
        {
            yield return $"missing capability CAP_NET_BIND_SERVICE: it is needed to bind port {low.Port}, "
                + $"which is below {FirstUnprivilegedPort}";
        }
    }

    /// <summary>Returns one message for each missing capability that limits the node but does not prevent it from running.</summary>
    public IEnumerable<string> FindRestrictions(HostSettings settings)
    {
        if (Has(SetUser) && !Has(Kill) && ConfiguredProgram.FindAll(settings.Services).Any())
            yield return "The process lacks CAP_KILL, so it cannot end a hanging program that runs as another user.";

        var sysctls = settings.Services.Vips.Where(vip => vip.Addresses.Any(prefix => !Subnets.IsV6(prefix.Address)))
            .Select(vip => vip.Interface).Distinct().SelectMany(ArpSettings.FindReadOnly).ToList();
        if (sysctls.Count > 0)
        {
            yield return "/proc/sys is read-only, so connections are lost during planned moves of a VIP and the spread "
                + $"setting is unavailable. Run this on the host: sysctl {string.Join(' ', sysctls)}";
        }
    }

    private bool Has(int capability) => (Effective & 1UL << capability) != 0;
}
