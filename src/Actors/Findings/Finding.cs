using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>The severity of a finding, from best to worst.</summary>
public enum StatusLevel
{
    /// <summary>Working normally.</summary>
    Good,

    /// <summary>Requested by an operator, or transient.</summary>
    Wanted,

    /// <summary>Clients are served, but an operator has to act.</summary>
    Warning,

    /// <summary>Some clients are not served.</summary>
    Bad,
}

/// <summary>What a cause does to the clients of a site, path or backend, from worst to best.</summary>
public enum Impact
{
    Unavailable,

    /// <summary>It would be unavailable at the finding's nodes, but no clients arrive there.</summary>
    UnavailableOnStandby,
    Degraded,

    /// <summary>It may or may not work.</summary>
    Unknown,
}

/// <summary>The impact of a cause on one site, path or backend.</summary>
/// <param name="Title">As the operator wrote it.</param>
/// <param name="Entries">The sites, services and frontends that need it.</param>
public sealed record Effect(string Title, Impact Impact, ImmutableArray<string> Entries)
{
    /// <summary>For <see cref="Impact.UnavailableOnStandby"/>: the nodes.</summary>
    public string Nodes { get; init; } = "";

    /// <summary>True if the site's monitor has found it.</summary>
    public bool IsMonitored { get; init; }

    /// <summary>What its monitor or visitors have observed, in place of <see cref="Finding.Evidence"/>.</summary>
    public string Evidence { get; init; } = "";

    /// <summary>Since when that monitor fails, in place of <see cref="Finding.Since"/>.</summary>
    public string Since { get; init; } = "";
}

/// <summary>One cause with its evidence and everything that it affects, or one count of what is served.</summary>
/// <param name="Key">The same on all nodes and in all stages of an incident. Several findings can share it.</param>
/// <param name="Kind">The kind of a problem, or one of <see cref="FindingKinds"/>.</param>
public sealed record Finding(StatusLevel Level, string Key, string Kind, string Cause)
{
    /// <summary>How many names a text lists.</summary>
    public const int MaxNames = 3;

    /// <summary>What was observed, and on which nodes. Empty if <see cref="Cause"/> says it all.</summary>
    public string Evidence { get; init; } = "";

    /// <summary>The method and path that have failed most often, or null. Only <see cref="For"/> puts it into a text.</summary>
    public string? WorstRequest { get; init; }

    /// <summary>Replaces <see cref="Cause"/> for operators, or is null. See <see cref="ProblemTraits.PublicText"/>.</summary>
    public string? OperatorCause { get; init; }

    public ImmutableArray<Effect> Effects { get; init; } = [];

    /// <summary>The type of <see cref="Subjects"/>.</summary>
    public SubjectKind About { get; init; }

    /// <summary>The objects that it is about, by their generated names. A server is <c>BACKEND/SERVER</c>.</summary>
    public ImmutableArray<string> Subjects { get; init; } = [];

    /// <summary>The subjects as the operator wrote them.</summary>
    public ImmutableArray<string> Titles { get => field.IsDefault ? Subjects : field; init; }

    /// <summary>For a dead server, its host and port.</summary>
    public string Address { get; init; } = "";

    /// <summary>For a problem, the nodes that have it. Only they can report its end.</summary>
    public ImmutableArray<string> Nodes { get; init; } = [];

    /// <summary>What the operator should run next. It changes nothing.</summary>
    public string Command { get; init; } = "haactors status";

    /// <summary>UTC, ISO 8601; empty if unknown.</summary>
    public string Since { get; init; } = "";

    public AlertTiming Timing { get; init; }

    /// <summary>True if no check covers the cause, so that only a successful request proves its end.</summary>
    public bool NeedsRequest { get; init; }

    /// <summary>True if the last requests have failed, and none has arrived since.</summary>
    public bool IsUnconfirmed => Kind == FindingKinds.Unconfirmed;

    /// <summary>Unknown for one of <see cref="FindingKinds"/>.</summary>
    public ProblemKind Problem => ProblemKinds.Parse(Kind);

    public bool IsCount => Kind is FindingKinds.Sites or FindingKinds.Services or FindingKinds.Frontends or FindingKinds.Addresses;

    /// <summary>The names of all affected sites, services and frontends.</summary>
    public IEnumerable<string> Affected => Effects.SelectMany(effect => effect.Entries).Distinct();

    /// <summary>Those of <see cref="Affected"/> whose clients fail.</summary>
    public IEnumerable<string> Unavailable =>
        Effects.Where(effect => effect.Impact == Impact.Unavailable).SelectMany(effect => effect.Entries).Distinct();

    /// <summary>One line of bounded length. The text of a problem is complete, so only findings about servers list their effects.</summary>
    public string Text => new CauseParts(Cause, ListsEffects ? DescribeEffects() : "", Evidence).ToString();

    /// <summary>True if operators get another text than other readers.</summary>
    public bool HasPrivateData => WorstRequest is not null || OperatorCause is not null;

    private bool ListsEffects => About == SubjectKind.Server && !Effects.IsEmpty;

    /// <summary>Returns the finding with the texts for an audience. Without this call, they suit every reader.</summary>
    public Finding For(Audience audience) => audience != Audience.Operator || !HasPrivateData ? this : this with
    {
        Cause = OperatorCause ?? Cause,
        Evidence = WorstRequest is null ? Evidence : $"{Evidence}, most often for {WorstRequest}",
        OperatorCause = null,
        WorstRequest = null,
    };

    /// <summary>Returns where <see cref="Text"/> names the sites that are known to be affected.</summary>
    public CauseLayout MeasureText() => ListsEffects && Effects.Any(effect => effect.Impact != Impact.Unknown)
        ? new(Cause.Length, DescribeEffects().Length)
        : CauseLayout.Whole;

    /// <summary>True if an earlier text has the same cause and symptom, whatever its sites, nodes and shares.</summary>
    public bool IsDescribedBy(string text)
    {
        var status = Evidence.IndexOf("status ", StringComparison.Ordinal);
        var symptom = status >= 0 ? string.Join(' ', Evidence[status..].Split(' ', ',').Take(2)) : Evidence.Split(" on ")[0].Split(',')[0];
        return !ListsEffects || (text.StartsWith(Cause, StringComparison.Ordinal) && text.Contains(symptom, StringComparison.Ordinal));
    }

    /// <summary>Returns the finding as if it made only some of its sites unavailable, or null if it would then affect none.</summary>
    public Finding? Restrict(Func<string, bool> keeps)
    {
        if (Unavailable.All(keeps))
            return this;
        var effects = Effects
            .Select(each => each.Impact == Impact.Unavailable ? each with { Entries = [.. each.Entries.Where(keeps)] } : each)
            .Where(effect => !effect.Entries.IsEmpty).ToList();
        if (effects.Count == 0)
            return null;
        var first = effects.Where(effect => effect.IsMonitored).MinBy(effect => effect.Since, StringComparer.Ordinal);
        return this with
        {
            Level = BackendEffects.LevelOf(effects),
            Effects = [.. effects],
            Evidence = first?.Evidence ?? Evidence,
            Since = first?.Since ?? Since,
        };
    }

    private static string Describe(Impact impact, IEnumerable<Effect> effects) => impact switch
    {
        Impact.Unavailable => "unavailable",
        Impact.UnavailableOnStandby => $"unavailable on {NameList.Format(effects.Select(effect => effect.Nodes))}",
        Impact.Degraded => "degraded",
        _ => "unconfirmed",
    };

    private string DescribeEffects() => string.Join(
        "; ",
        from effect in Effects.OrderBy(each => each.Impact).DistinctBy(each => each.Title)
        group effect by effect.Impact into same
        select $"{NameList.Format(same.Select(each => each.Title), MaxNames)} {Describe(same.Key, same)}");
}

/// <summary>The kinds of the findings that are derived from the state of the cluster instead of from a problem.</summary>
public static class FindingKinds
{
    /// <summary>The counts of what is served.</summary>
    public const string Sites = "sites", Services = "services", Frontends = "frontends", Addresses = "addresses";

    public const string ServerDown = "server-down", NoServer = "no-server", Withdrawn = "withdrawn", Unused = "unused";

    public const string Unconfirmed = "unconfirmed-recovery";

    public const string NoOwner = "no-owner", Member = "member", Closed = "closed";
}
