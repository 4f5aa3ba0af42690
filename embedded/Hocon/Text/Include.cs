namespace HaActors.Embedded.HoconText;

/// <summary>Which form of include was written: "x" and file("x"), url("x"), or classpath("x").</summary>
internal enum IncludeKind
{
    File,
    Url,
    Resource,
}

/// <summary>Returns the text of an include, or null if it does not exist (an error only for required includes).</summary>
internal delegate string? IncludeReader(IncludeKind kind, string name);
