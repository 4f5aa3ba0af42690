using System.Text;

namespace HaActors.Net.Model;

/// <summary>What an action does. Guards, revocations, traces and warnings use these traits, never the action's type.</summary>
[Flags]
public enum ActionTraits
{
    None = 0,

    /// <summary>It ends the request or connection, so later rules do not run.</summary>
    Responds = 1,

    /// <summary>It may turn a client away. Redirects are left out, because sites redirect /a.html to /a.</summary>
    Blocks = 2,

    /// <summary>It requires credentials.</summary>
    LogsIn = 4,

    /// <summary>It skips later rules.</summary>
    Exempts = 8,

    /// <summary>A later guard may test its result, and running it again changes nothing.</summary>
    FeedsGuards = 16,
    SetsVariable = 32,

    /// <summary>It selects a backend or a route, so an exemption does not skip it.</summary>
    SelectsBackend = 64,
    RewritesPath = 128,

    /// <summary>It changes messages although it is a guard.</summary>
    Edits = 256,

    /// <summary>It decides by the path itself, whatever its rule's condition is.</summary>
    ReadsPath = 512,

    /// <summary>It needs the ClientHello of a connection.</summary>
    ReadsServerName = 1024,
}

/// <summary>The kinds of credentials that logins verify.</summary>
[Flags]
public enum LoginKinds
{
    None = 0,
    Password = 1,
    Token = 2,

    /// <summary>A login service has admitted the request.</summary>
    Service = 4,
}

/// <summary>The action of a rule, as all layers see it. The proxy's folder <c>Actions</c> has one class for each.</summary>
public abstract record HttpAction
{
    public virtual ActionTraits Traits => ActionTraits.None;

    /// <summary>True if it keeps some clients out, by a block or a login.</summary>
    public bool Refuses => Has(ActionTraits.Blocks | ActionTraits.LogsIn);

    public bool IsLogin => Has(ActionTraits.LogsIn);

    public virtual LoginKinds LoginKind => LoginKinds.None;

    /// <summary>The keys that the node must download for it, or null.</summary>
    public virtual KeySetSource? KeySource => null;

    /// <summary>True for a login whose list of users is empty.</summary>
    public virtual bool AdmitsNobody => false;

    /// <summary>The table in which it counts, or null.</summary>
    public virtual RuleCounter? Counter => null;

    /// <summary>The header that it sets or removes, so that servers must not get the client's; otherwise null.</summary>
    public virtual string? ReplacedHeader => null;

    /// <summary>The script that it calls, or null.</summary>
    public virtual ScriptSettings? Script => null;

    /// <summary>True if it has any of the traits.</summary>
    public bool Has(ActionTraits traits) => (Traits & traits) != 0;

    /// <summary>The backends that it selects or queries.</summary>
    public virtual IEnumerable<string> ListBackends() => [];

    /// <summary>See <see cref="HttpRule.IdentityHeaders"/>.</summary>
    public virtual IEnumerable<string> ListIdentityHeaders() => [];

    /// <summary>Leaves out the properties above, which follow from the settings.</summary>
    protected virtual bool PrintMembers(StringBuilder builder) => false;
}

/// <summary>
/// The table of a tracking rule. One stick table of HAProxy may need several of them. The import tells them apart by a suffix, and the
/// socket shows them together again.
/// </summary>
/// <param name="HasHashes">True if its keys are texts, not addresses.</param>
/// <param name="Size">See <see cref="LimitSettings.Size"/>; null if the rule has none.</param>
/// <param name="CountsOpen">True if a request counts as an open connection until its response ends.</param>
public sealed record RuleCounter(string Table, TimeSpan Period, bool HasHashes, int? Size, bool CountsOpen = false)
{
    public const string ConnectionSuffix = "-conns";

    /// <summary>The number of a <c>track-sc</c> follows it.</summary>
    public const string KeySuffix = "-sc";

    /// <summary>True if HAProxy's socket shows the rate as one of connections, although a request rule counts it.</summary>
    public bool IsConnectionRate => !HasHashes && Table.EndsWith(ConnectionSuffix, StringComparison.Ordinal);

    /// <summary>The name under which HAProxy's socket shows the table.</summary>
    public string StickTable => Table switch
    {
        _ when IsConnectionRate => Table[..^ConnectionSuffix.Length],
        [_, .., '-', 's', 'c', >= '0' and <= '9'] when HasHashes => Table[..^(KeySuffix.Length + 1)],
        _ => Table,
    };
}
