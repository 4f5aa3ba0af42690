namespace HaActors.Proxy.Scripts;

/// <summary>The bounds of scripts. CPU times are in nanoseconds.</summary>
internal static class ScriptLimits
{
    public const long TopLevel = 5_000_000;

    /// <summary>For one call of a handler.</summary>
    public const long Run = 1_000_000;

    public const long AfterOverrun = 100_000;

    /// <summary>Once the runs of a request have taken this long, each further one gets <see cref="AfterOverrun"/>.</summary>
    public const long Request = 3_000_000;

    /// <summary>For the runs with all other readings of one path, of which a client can cause more than a hundred.</summary>
    public const long Spellings = 5_000_000;

    /// <summary>A state that has grown beyond this many bytes is replaced.</summary>
    public const long StateSize = 4 << 20;
}
