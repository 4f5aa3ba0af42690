using HaActors.Config.Vips;
using HaActors.Host.Revisions;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Redundancy.Runtime.Addresses;

namespace HaActors.Host.Cli.Joining;

/// <summary>Listens on the network before <c>haactors invite</c> adds a VIP.</summary>
internal static class VipSurvey
{
    /// <returns>Null if this process cannot listen. The node then checks the derived id itself.</returns>
    /// <exception cref="RevisionException">An address is in use, or no id is free.</exception>
    public static byte? SelectId(string interfaceName, IReadOnlyList<IpPrefix> addresses, NodeConfiguration current, TextWriter errors)
    {
        if (InterfaceInfo.Find(interfaceName) is not { HasCarrier: true } link)
            return null;

        try
        {
            errors.WriteLine($"Listening on {interfaceName} for other routers and for hosts that have the address.");
            return SelectId(SegmentSurvey.Listen(link, addresses.Select(prefix => prefix.Address)), addresses, current);
        }
        catch (LinkException e)
        {
            errors.WriteLine($"note: the node will check the VIP itself; see haactors status. {e.Message}");
            return null;
        }
    }

    private static byte SelectId(SegmentSurvey survey, IReadOnlyList<IpPrefix> addresses, NodeConfiguration current)
    {
        var derived = VipReader.DeriveId([.. addresses]);
        if (survey.Router?.Id == derived)
            return derived;
        if (survey.Router is { } router)
        {
            throw new RevisionException(
                $"--vip {addresses[0]}: the router {router.Address} advertises that address with the id {router.Id}; "
                + "choose an unused address, or add the VIP with that id to the configuration to take it over");
        }

        if (survey.Holders.FirstOrDefault() is { Address: not null } holder)
        {
            throw new RevisionException(
                $"--vip {holder.Address}: the host {holder.Mac} answers for that address; choose an unused one. "
                + "If that host is a proxy, add the VIP to the configuration with listen-first = false");
        }

        var used = survey.Ids.Concat(current.Vips.Select(vip => vip.Id));
        // The ids next to the derived one are likely to be those of the next VIPs.
        var candidates = Enumerable.Range(1, byte.MaxValue).Reverse().Select(number => (byte)number).Prepend(derived);
        return candidates.Except(used).FirstOrDefault() is > 0 and var free
            ? free
            : throw new RevisionException($"--vip {addresses[0]}: all 255 virtual router ids are in use on this network");
    }
}
