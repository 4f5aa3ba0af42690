namespace HaActors.Lab.Scenarios;

/// <summary>The VIPs of the chaos scenario: one for each way in which nodes agree on an owner.</summary>
/// <param name="Description">The display name.</param>
/// <param name="Settings">The VIP's settings, except its id and address.</param>
/// <param name="Interval">The advert interval.</param>
public sealed record ChaosVip(string Description, string Settings, TimeSpan Interval)
{
    private static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(1);     // the default advert interval for VRRP version 3

    /// <summary>
    /// The VIPs, in the same order as the lab's addresses. keepalived also runs for the first.
    /// </summary>
    public static IReadOnlyList<ChaosVip> All { get; } =
    [
        new("adverts every 50 ms", "advert-interval = 50ms", TimeSpan.FromMilliseconds(50)),
        new("default timers", "", DefaultInterval),
        new("adverts every 10 ms", "advert-interval = 10ms", TimeSpan.FromMilliseconds(10)),
        new("CARP", "protocol = carp, password = lab", TimeSpan.FromSeconds(1)),
        new("virtual MAC", "virtual-mac = on", DefaultInterval),
    ];

    /// <summary>The VIPs' configuration lines, which are added to every node's file.</summary>
    public static string Lines =>
        string.Join('\n', All.Select((vip, i) => vip.Settings.Length == 0 ? "" : $"ha.vips.v{i + 1} {{ {vip.Settings} }}"));

    /// <summary>Returns a lookup of the advert interval by address.</summary>
    /// <param name="addresses">All lab addresses, in order.</param>
    public static Func<string, TimeSpan> CreateIntervalLookup(IReadOnlyList<string> addresses) =>
        address => All[addresses.ToList().IndexOf(address)].Interval;
}
