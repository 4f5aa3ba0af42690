namespace HaActors.Actors.Model.Alerts;

/// <summary>The lengths of the <see cref="CauseParts"/> in a text. The history has a fixed size, so it stores no text twice.</summary>
public sealed record CauseLayout(int Subject, int Effects)
{
    /// <summary>For a text that is shown whole.</summary>
    public static readonly CauseLayout Whole = new(0, 0);
}

/// <summary>The parts of a finding's text. The effects and the evidence may be empty.</summary>
public sealed record CauseParts(string Subject, string Effects, string Evidence)
{
    // Part of the stored format, because a layout does not include them.
    private const string BeforeEffects = " (", AfterEffects = ")", BeforeEvidence = ": ";

    /// <summary>Reverses <see cref="ToString"/>. Returns null if the text has no effects, or was cut before their end.</summary>
    public static CauseParts? Split(string text, CauseLayout layout)
    {
        var end = (long)layout.Subject + BeforeEffects.Length + layout.Effects + AfterEffects.Length;
        if (layout.Subject <= 0 || layout.Effects <= 0 || end > text.Length)
            return null;
        var effects = text.Substring(layout.Subject + BeforeEffects.Length, layout.Effects);
        return new(text[..layout.Subject], effects, text[Math.Min(text.Length, (int)end + BeforeEvidence.Length)..]);
    }

    public override string ToString()
    {
        var head = Effects.Length == 0 ? Subject : Subject + BeforeEffects + Effects + AfterEffects;
        return Evidence.Length == 0 ? head : head + BeforeEvidence + Evidence;
    }
}
