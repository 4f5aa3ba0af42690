using HaActors.Import;
using HaActors.Import.Haproxy.Sections;

namespace HaActors.Host.Cli.Setup;

/// <summary>A lookup, handshake or check that has failed before a switch.</summary>
/// <param name="Original">Null unless the failure is a difference from HAProxy.</param>
internal sealed record RehearsalFinding(string Text, OriginalServer? Original = null, params Correction[] Corrections)
{
    /// <summary>True if the node might use the server all the same.</summary>
    public bool MayServe { get; init; }
}
