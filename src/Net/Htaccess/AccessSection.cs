namespace HaActors.Net.Htaccess;

/// <summary>Apache merges the sections of all folders in this order.</summary>
internal enum SectionKind
{
    Folder,
    Files,
    If,
}

/// <summary>The lines for a whole folder, or those of one Files or If section. What it sets replaces that of earlier sections.</summary>
internal sealed class AccessSection(SectionKind kind, Condition when)
{
    public SectionKind Kind => kind;

    public Condition When => when;

    public Requirement? Requirements { get; set; }

    /// <summary>The value of AuthMerging, in lower case.</summary>
    public string Merging { get; set; } = "";

    public HostRules? Hosts { get; set; }

    /// <summary>The value of php_flag engine.</summary>
    public bool? HasEngine { get; set; }

    /// <summary>Whether the handler of .php files is one that runs them.</summary>
    public bool? HasHandler { get; set; }
}
