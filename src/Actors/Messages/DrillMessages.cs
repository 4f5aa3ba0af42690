namespace HaActors.Actors.Messages;

/// <summary>The temporary pins of a drill. The reply to each message is <see cref="AdminMessages.ChangeResult"/>.</summary>
public static class DrillMessages
{
    /// <summary>Pins a VIP to its owner until the drill ends.</summary>
    /// <param name="Lifetime">The drill's pins expire if no further message arrives within this time.</param>
    public sealed record Hold(string Vip, string Node, TimeSpan Lifetime) : IIntentQuery;

    /// <summary>Moves a held VIP. Refused if another command has changed its pin.</summary>
    /// <inheritdoc cref="Hold" path="/param"/>
    public sealed record Move(string Vip, string Node, TimeSpan Lifetime) : IIntentQuery;

    /// <summary>Restores the pins that the drill still holds.</summary>
    public sealed record End : IIntentQuery;
}
