namespace HaActors.Actors.Health;

/// <summary>Whether this node is to probe a server, and what those who are say.</summary>
/// <param name="Relied">Null: nobody else on duty has a verdict.</param>
internal sealed record CheckDuty(bool IsOnDuty, ReliedVerdict? Relied)
{
    /// <summary>How every check begins.</summary>
    public static readonly CheckDuty Alone = new(true, null);
}
