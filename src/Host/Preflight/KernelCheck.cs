using HaActors.Net.Compatibility;
using HaActors.Net.Link;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>What this machine's kernel and firewall mean for a configuration.</summary>
/// <param name="Errors">The rejections with which a node cannot start.</param>
internal sealed record KernelCheck(IReadOnlyList<string> Errors, IReadOnlyList<string> Warnings)
{
    public static readonly KernelCheck Skipped = new([], []);

    public static KernelCheck Run(NodeConfiguration settings)
    {
        var warnings = SavedRuleset.OfThisMachine().FindWarnings().ToList();
        if (RuleTrial.FindObstacle() is { } obstacle)
        {
            if (!settings.Vips.IsEmpty || settings.Frontends.Any(frontend => frontend.Kernel is not null))
                warnings.Add($"the kernel rules of VIPs and of mode = kernel were not tried: {obstacle}");
            return new KernelCheck([], warnings);
        }

        var messages = RuleTrial.Run(settings).ToLookup(
            rejected => rejected.Feature == KernelFeature.Nat || rejected.Feature == KernelFeature.DirectRouting,
            rejected => rejected.Feature.Describe(rejected.Error));
        return new KernelCheck([.. messages[true]], [.. warnings, .. messages[false]]);
    }
}
