using HaActors.Net.Model;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Counts the request for a <see cref="TextKey"/> (HAProxy <c>track-sc0</c>).</summary>
public sealed record TrackKeyAction(string Table, TimeSpan Period, string Key, int? Size = null) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "track TABLE PERIOD [size KEYS] [raw] KEY",
        "Counts the request on this node under a text with variables, for tracked-rate.",
        "track keys 1m %[url_param(key)]",
        Requests,
        call => call.Arguments is [var table, var period, .. var words]
            && TrackSourceAction.SplitSize(call, words) is var (size, rest) && call.ParseKey(rest) is { } key
            ? new TrackKeyAction(table, call.ParsePeriod(period), key, size)
            : null);

    public override ActionTraits Traits => ActionTraits.FeedsGuards;

    public override RuleCounter Counter => new(Table, Period, HasHashes: true, Size);

    public override TextFormat ParseText() => TextFormat.Parse(Key);

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment) =>
        new Compiled(Table, environment.Rates.GetRates(Table, Period, hasHashes: true), new TextKey(Key));

    private sealed class Compiled(string table, RateTable rates, TextKey key)
        : CompiledResponse((request, scoped in _) => request.Fail(400, TextKey.Excess))
    {
        public override bool TryApply(MessageChanges changes, scoped in MessageView message, ref RuleCursor cursor) =>
            message.State is { IsReplay: true, NameKind: NameKind.None } || message.State!.Tracked.TryCount(table, rates, key, message);
    }
}
