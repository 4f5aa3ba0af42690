using System.Net;
using HaActors.Config.Values;

namespace HaActors.Import;

/// <summary>Reports the frontends that listen on an address of this machine, because all nodes will share them.</summary>
internal static class MachineAddresses
{
    public static void Report(HoconBlock ha, Interfaces interfaces, ImportWarnings warnings)
    {
        var vips = ha.EntriesOf("vips").SelectMany(vip => vip.Block!.GetItems("addresses"), (_, item) => item.Value.Split('/')[0]).ToList();
        if (vips.Count == 0)
            return;

        var own = interfaces.ByName.Where(each => each.Key != "lo").SelectMany(each => each.Value, (_, prefix) => $"{prefix.Address}")
            .Except(vips).ToList();
        foreach (var frontend in ha.EntriesOf("frontends").Where(frontend => frontend.At is not null))
        {
            foreach (var bind in frontend.Block!.GetItems("bind"))
            {
                if (!IPEndPoint.TryParse(bind.Value, out var endpoint) || !own.Contains($"{endpoint.Address}"))
                    continue;
                warnings.AddNeedsAction(frontend.At!, $"bind {bind.Value}", "this is the address of one machine, and all nodes share the "
                    + $"frontend. Add the other machine's address to its bind, or write \"*:{endpoint.Port}\".");
            }
        }
    }
}
