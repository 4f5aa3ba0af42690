namespace HaActors.Net.Link;

/// <summary>
/// Reports when another program has changed kernel state that this process had set, and when the kernel rejects a feature. One instance per
/// process; thread-safe.
/// </summary>
public sealed class KernelDriftEvents
{
    /// <summary>Raised when another program has removed state that this node needs. Runs on the thread that detected it.</summary>
    public event Action<Drift>? Lost;

    /// <summary>Raised with the error when a feature's rules are rejected, and with null when they load or are no longer needed.</summary>
    public event Action<KernelFeature, string?>? FeatureChecked;

    internal void Report(Drift loss) => Lost?.Invoke(loss);

    internal void Report(KernelFeature feature, string? error) => FeatureChecked?.Invoke(feature, error);

    /// <summary>A piece of state that was removed or changed.</summary>
    /// <param name="Description">For example "address 10.77.0.101 on lo".</param>
    /// <param name="Error">Why it cannot be restored; null if it is restored.</param>
    public sealed record Drift(string Description, string? Error)
    {
        public string Text => Error is null
            ? "removed or changed by another program, and restored"
            : $"removed or changed by another program, and it cannot be restored: {Error}";
    }
}
