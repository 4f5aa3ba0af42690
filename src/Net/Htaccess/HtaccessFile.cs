namespace HaActors.Net.Htaccess;

/// <summary>A Redirect or RedirectMatch with the status of a refusal.</summary>
internal sealed record RefusedUrl(int Status, Condition When);

/// <summary>What an .htaccess file says about access. Only <see cref="HtaccessParser"/> changes it.</summary>
internal sealed class HtaccessFile
{
    /// <summary>A larger file counts as unreadable.</summary>
    public const int MaxLength = 4 << 20;

    /// <summary>Why the file cannot be read, which closes its folder; otherwise null.</summary>
    public string? Failure { get; private init; }

    public List<AccessSection> Sections { get; } = [];

    public List<VariableChange> Variables { get; } = [];

    public List<RefusedUrl> RefusedUrls { get; } = [];

    /// <summary>Null if the file has no line of mod_rewrite.</summary>
    public RewriteRules? Rewrites { get; set; }

    /// <summary>False if it can neither refuse a request nor keep a script from running.</summary>
    public bool Restricts => Failure is not null || RestrictingLines.Count > 0;

    /// <summary>The numbers of the lines that can.</summary>
    public List<int> RestrictingLines { get; } = [];

    /// <summary>The numbers of the lines with a refusal or exception that depends on more than the path and the address.</summary>
    public SortedSet<int> UnfollowedLines { get; } = [];

    /// <summary>The numbers of the rewrite rules that refuse. They need RewriteEngine On, here or in an outer folder.</summary>
    public List<int> RefusingRules { get; } = [];

    /// <summary>The bytes from which it was parsed.</summary>
    public byte[] Content { get; init; } = [];

    /// <summary>An estimate of the bytes that it takes.</summary>
    public long Size { get; set; }

    public static HtaccessFile Unreadable(string failure) => new() { Failure = failure };
}
