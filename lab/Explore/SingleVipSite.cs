namespace HaActors.Lab.Explore;

/// <summary>A site with one VIP and the default <c>down-after</c>. Only the simulator supports it.</summary>
/// <param name="Owner">The node that owns the VIP at the start.</param>
/// <param name="Options">Some of <see cref="AllOptions"/>.</param>
internal sealed record SingleVipSite(string Owner, IReadOnlyList<string> Options)
{
    /// <summary>Another program serves the VIP, which has <c>drain-timeout = 0s</c>.</summary>
    public const string Plain = "plain";

    /// <summary>The cluster and the servers are on a private network.</summary>
    public const string TwoNetworks = "two networks";

    /// <summary>The clients are on the VIP's own segment.</summary>
    public const string NoGateway = "no gateway";

    public const string NoPreemption = "no preemption";
    public const string Requires = "requires";

    public static readonly string[] AllOptions = [Plain, TwoNetworks, NoGateway, NoPreemption, Requires];

    /// <summary>The lines that follow the configuration of <see cref="SiteLayout"/>.</summary>
    public string Settings => $$"""
        # {{this}}
        ha.cluster.down-after = 30s
        ha.services.line { listen = 700, to = "{{SiteLayout.ServerAddress}}:7000" }
        ha.vips.v1 {
          home = {{Owner}}
          preempt = {{(Has(NoPreemption) ? "false" : "true")}}
          {{(Has(Plain) ? "drain-timeout = 0s" : "")}}
        }
        """;

    public bool Has(string option) => Options.Contains(option);

    public override string ToString() => string.Join(", ", Options.Prepend($"one VIP on {Owner}"));
}
