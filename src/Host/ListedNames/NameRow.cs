using HaActors.Actors.Common;
using HaActors.Config.Sites;
using HaActors.Host.Acme;
using HaActors.Net.Common;

namespace HaActors.Host.ListedNames;

/// <summary>A row of <c>name show</c>.</summary>
/// <param name="State">One of <see cref="States"/>.</param>
/// <param name="Source">A URL, the node and the file, or <c>command</c>.</param>
[BriefColumns("name site state ends reason")]
internal sealed record NameRow(string Name, string Site, string State, string Source)
{
    public const string Valid = "valid", Pending = "pending", Waiting = "waiting", Ordering = "ordering", Failing = "failing";
    public const string Taken = "taken", Unused = "unused", Invalid = "invalid";

    public static readonly string[] States = [Valid, Pending, Waiting, Ordering, Failing, Taken, Unused, Invalid];

    private const int MaxTextLength = 300;

    /// <summary>When the certificate that clients get expires; empty if there is none.</summary>
    public string Ends { get; init; } = "";

    /// <summary>The time of the next order; empty if none is planned.</summary>
    public string Renews { get; init; } = "";

    public string Reason { get; init; } = "";

    public static NameRow Of(InvalidLine line) => new(Shorten(line.Text), line.Site, Invalid, line.Source) { Reason = HostNameText.Rule };

    /// <summary>For a name that needs no certificate.</summary>
    public static NameRow Of(NameClaim claim) => claim switch
    {
        { List: null } => new(claim.Name, claim.Site, Unused, claim.Source) { Reason = "no site of this name has the key listed-names" },
        { Conflict: { } conflict } => new(claim.Name, claim.Site, Taken, claim.Source) { Reason = conflict },
        _ => new(claim.Name, claim.Site, Valid, claim.Source),
    };

    /// <param name="wait">The CA's limit that postpones the order, or null.</param>
    /// <param name="obstacle">Why this node cannot order now, or null.</param>
    public static NameRow Of(CertificateState state, OrderWait? wait, string? obstacle)
    {
        var (claim, renewal) = (state.Claim, state.Renewal);
        var delay = (state.DueAt <= state.Now ? obstacle : null) ?? AcmeInstaller.DescribeDelay(wait, renewal);
        var (name, reason) = state switch
        {
            { MayOrder: false } => (Pending, state.Dns?.Fault ?? "its DNS is being looked up"),
            { Renewal: { Failures: > 0, IsOrdering: false } } => (Failing, $"{state.Dns?.Fault}; {delay}".TrimStart(';', ' ')),
            { IsValid: true } => (Valid, delay ?? ""),
            { Renewal.IsOrdering: true } => (Ordering, ""),
            _ => (Waiting, delay ?? "waiting for its turn"),
        };
        var next = wait?.Until ?? state.DueAt;
        return new NameRow(claim.Name, claim.Site, name, claim.Source)
        {
            Ends = state.Served is { } served ? DisplayText.Format(served.NotAfter) : "",
            Renews = state.MayOrder && next > state.Now ? DisplayText.Format(next) : "",
            Reason = Shorten(reason, 2 * MaxTextLength),
        };
    }

    private static string Shorten(string text, int max = MaxTextLength) => PrintableText.Truncate(PrintableText.From(text), max);
}
