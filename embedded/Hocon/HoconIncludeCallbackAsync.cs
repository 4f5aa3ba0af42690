namespace Hocon;

/// <summary>The form of an include statement.</summary>
public enum HoconCallbackType
{
    /// <summary>include "x" or include file("x").</summary>
    File,

    /// <summary>include url("x").</summary>
    Url,

    /// <summary>include classpath("x").</summary>
    Resource,
}

/// <summary>
/// Returns the text of an include, or null or an empty string if it does not exist, which is an error only for a required include.
/// </summary>
public delegate Task<string> HoconIncludeCallbackAsync(HoconCallbackType callbackType, string value);
