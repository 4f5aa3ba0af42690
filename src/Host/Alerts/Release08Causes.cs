using System.Text.RegularExpressions;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>Reads the incidents that releases up to 0.8 have stored, which have no <see cref="CauseLayout"/>.</summary>
internal static partial class Release08Causes
{
    // A finding about servers, as in "ADDRESS down (SITE unavailable): EVIDENCE".
    [GeneratedRegex(@"^(?<cause>[^(]+) \((?<effects>[^)]+ (unavailable|degraded)[^)]*)\)(: (?<evidence>.*))?$")]
    private static partial Regex ServerFinding { get; }

    /// <summary>Returns null unless the text is about servers.</summary>
    public static CauseParts? Parse(string text) => ServerFinding.Match(text) is { Success: true, Groups: var parts }
        ? new(parts["cause"].Value, parts["effects"].Value, parts["evidence"].Value)
        : null;
}
