using System.Net;
using HaActors.Config.Values;

namespace HaActors.Import;

/// <summary>Handles the frontends that listen on an address of this machine, because all nodes will share them.</summary>
internal static class MachineAddresses
{
    /// <summary>Adds the other machine's address to such a bind, or reports that it is missing.</summary>
    /// <param name="peer">The translation of the other machine's files, or null.</param>
    public static void Complete(HoconBlock ha, HoconBlock? peer, Interfaces interfaces, ImportWarnings warnings)
    {
        var vips = ha.EntriesOf("vips").SelectMany(vip => vip.Block!.GetItems("addresses"), (_, item) => item.Value.Split('/')[0]).ToList();
        if (vips.Count == 0)
            return;

        var own = interfaces.ByName.Where(each => each.Key != "lo").SelectMany(each => each.Value, (_, prefix) => $"{prefix.Address}")
            .Except(vips).ToList();
        foreach (var frontend in ha.EntriesOf("frontends").Where(frontend => frontend.At is not null))
        {
            var peerBinds = peer?.Find("frontends")?.Block?.Find(frontend.Key)?.Block?.GetItems("bind") ?? [];
            foreach (var bind in frontend.Block!.GetItems("bind"))
            {
                if (!IPEndPoint.TryParse(bind.Value, out var endpoint) || !own.Contains($"{endpoint.Address}"))
                    continue;
                if (peerBinds.FirstOrDefault(other => IsCounterpart(other, endpoint)) is { } counterpart)
                {
                    frontend.Block.SetList("bind", frontend.Block.GetItems("bind").Append(counterpart).DistinctBy(item => item.Value));
                    continue;
                }

                warnings.AddNeedsAction(frontend.At!, $"bind {bind.Value}", "this is the address of one machine, and all nodes share the "
                    + $"frontend. Add the other machine's address to its bind, or write \"*:{endpoint.Port}\".");
            }
        }

        bool IsCounterpart(HoconItem bind, IPEndPoint local) => IPEndPoint.TryParse(bind.Value, out var other) && other.Port == local.Port
            && !vips.Contains($"{other.Address}") && interfaces.ByName.Values.SelectMany(prefixes => prefixes)
                .Any(prefix => prefix.Address.Equals(local.Address) && Subnets.Contains(prefix, other.Address));
    }
}
