namespace HaActors.Lab.Measure;

/// <summary>The result of probing one address.</summary>
/// <param name="Address">The probed address.</param>
/// <param name="Sent">The number of attempts.</param>
/// <param name="Lost">The attempts without a reply.</param>
/// <param name="Longest">
/// The longest outage: the time between the starts of two successful attempts with at least one lost attempt between them. Zero if nothing
/// was lost.
/// </param>
public readonly record struct Gap(string Address, int Sent, int Lost, TimeSpan Longest)
{
    /// <summary>True if the outage had not ended when the probe stopped, so that its full length is unknown.</summary>
    public bool IsOngoing { get; init; }
}
