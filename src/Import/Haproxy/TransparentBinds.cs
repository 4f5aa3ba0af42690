using System.Net;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>
/// Reports <c>bind … transparent</c>. It lets HAProxy bind a VIP that the machine does not have, which a node always can. It also accepts
/// the connections that a TPROXY rule diverts, which a node cannot.
/// </summary>
internal static class TransparentBinds
{
    public static void Report(IEnumerable<HaproxySection> sections, HoconBlock ha, ImportWarnings warnings)
    {
        var vips = ha.EntriesOf("vips").SelectMany(vip => vip.Block!.GetItems("addresses"), (_, item) => Parse(item.Value.Split('/')[0]))
            .ToList();
        foreach (var bind in sections.SelectMany(section => section.LinesOf("bind")).Where(line => line.Words.Contains("transparent")))
        {
            var others = bind[1].Split(',').Select(text => Parse(text[..Math.Max(text.LastIndexOf(':'), 0)])).Except(vips).ToList();
            if (others.Count == 0)
                continue;
            warnings.AddLoss(bind, "bind … transparent", "not imported: connections that a TPROXY rule diverts are not accepted.",
                isHarmless: vips.Count == 0 && others.TrueForAll(MayBeVip));
        }
    }

    private static IPAddress Parse(string host) => IPAddress.TryParse(host.Split('@')[^1], out var address) ? address : IPAddress.Any;

    private static bool MayBeVip(IPAddress address) =>
        !IPAddress.IsLoopback(address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any);
}
