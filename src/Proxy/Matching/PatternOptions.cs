namespace HaActors.Proxy.Matching;

/// <summary>How a regular expression reads its texts.</summary>
[Flags]
public enum PatternOptions
{
    None = 0,
    IgnoreCase = 1,

    /// <summary>The texts may have characters beyond Latin-1.</summary>
    Unicode = 2,
}
