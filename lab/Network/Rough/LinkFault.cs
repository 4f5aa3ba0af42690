namespace HaActors.Lab.Network.Rough;

/// <summary>The loss and delay applied to frames from one host to another.</summary>
/// <param name="Loss">The fraction of frames that is dropped, 0-1.</param>
/// <param name="Jitter">Each frame that is not dropped is delayed by a random time up to this value.</param>
public readonly record struct LinkFault(double Loss, TimeSpan Jitter = default)
{
    /// <summary>Frames pass immediately.</summary>
    public static readonly LinkFault None = default;

    /// <summary>No frame passes.</summary>
    public static readonly LinkFault Cut = new(1);
}
