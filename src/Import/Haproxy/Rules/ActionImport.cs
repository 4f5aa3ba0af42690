using System.Collections.Immutable;
using HaActors.Import.Haproxy.Acls;
using HaActors.Proxy.Matching;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>The effect of a rule on a request or response.</summary>
internal enum ActionKind
{
    /// <summary>The action needs no rule in HaActors.</summary>
    Nothing,

    /// <summary>Denies access.</summary>
    Guard,

    /// <summary>Stops evaluating the rules of its section.</summary>
    Allow,

    /// <summary>Responds without contacting a server.</summary>
    Answer,

    /// <summary>Modifies the message.</summary>
    Change,

    /// <summary>Selects a backend and stops the evaluation of further rules.</summary>
    Serve,

    /// <summary>Cannot be imported, but affects only logs, counters or performance.</summary>
    Cosmetic,

    /// <summary>Does nothing in HAProxy either, although its author meant it to.</summary>
    Ineffective,

    /// <summary>Cannot be imported, and does not deny access.</summary>
    Missing,
}

/// <summary>An action in HaActors syntax.</summary>
/// <param name="Text">The rule without its condition. For <see cref="ActionKind.Missing"/>, a suggested alternative.</param>
internal sealed record ImportedAction(ActionKind Kind, string Text = "")
{
    /// <summary>Describes the part of the action that was not imported and what to do about it; null if nothing was lost.</summary>
    public string? LossWarning { get; init; }

    /// <summary>True if clients and servers still work without the part that <see cref="LossWarning"/> describes.</summary>
    public bool IsLossHarmless { get; init; }

    /// <summary>True if the rule denies requests only because the original action is not supported.</summary>
    public bool ClosesRoute { get; init; }

    public BlockerCause Cause { get; init; }
}

/// <summary>Converts the actions of <c>http-request</c>, <c>http-response</c> and <c>redirect</c> (HAProxy manual, section 4.2).</summary>
internal static class ActionImport
{
    /// <summary>The generated backend that replaces the Prometheus exporter.</summary>
    public const string MetricsBackend = "status metrics";

    private const string PriorityLoss = "when all servers are full, requests wait in the order of their arrival. The clients that this "
        + "rule favours, such as logged-in visitors, then wait and time out with the crawlers. To protect them, see waiting-room in the "
        + "guide \"Survive crawlers and crowds\".";

    private static readonly string[] CosmeticActions =
        ["set-log-level", "do-log", "capture", "set-nice", "strict-mode", "wait-for-handshake", "early-hint", "send-spoe-group"];

    // The name prefixes of actions that never deny access. Any other unsupported action might deny access, so the import treats it as
    // access control and fails closed.
    private static readonly string[] ModifyingPrefixes =
    [
        "set-", "add-", "replace-", "unset-var", "del-map", "del-acl", "wait-for-body", "disable-l7-retry", "do-resolve", "pause",
        "reqrep", "reqirep", "rsprep", "rspirep", "expect-",
    ];

    /// <param name="words">The action with its arguments, without a condition.</param>
    public static ImportedAction Read(ImmutableArray<string> words, FormatImport format, bool isResponse)
    {
        var name = words.IsEmpty ? "" : words[0].Split('(')[0];
        if (CosmeticActions.Contains(name) || name.StartsWith("sc-", StringComparison.Ordinal))
            return new ImportedAction(ActionKind.Cosmetic, "this action is not supported.");
        // CacheImport translates and reports these for each backend.
        if (name is "cache-use" or "cache-store")
            return new ImportedAction(ActionKind.Nothing);
        if (name.StartsWith("track-sc", StringComparison.Ordinal))
        {
            return words is [_, "src"] or [_, "src", "table", _] && !isResponse
                ? new ImportedAction(ActionKind.Nothing)
                : new ImportedAction(ActionKind.Cosmetic, "this key or its counters are not supported. Rules that read them fail closed.");
        }

        // The pattern of replace-header and replace-value follows the header's name.
        if (name.StartsWith("replace-", StringComparison.Ordinal) && (name is "replace-header" or "replace-value" ? 2 : 1) is var at
            && at < words.Length)
        {
            words = [.. words[..at], PosixClasses.Expand(words[at]), .. words[(at + 1)..].Select(FormatImport.DecodeReplacement)];
        }

        format.Fault = null;
        var action = name switch
        {
            "set-header" or "add-header" or "del-header" or "replace-header" or "replace-value" =>
                HeaderActionImport.Read(words, format, isResponse),
            "set-var" or "set-var-fmt" when !words[0].Contains(',') => ReadSetVar(words, format),
            "allow" when words.Length == 1 => new ImportedAction(ActionKind.Allow),
            _ when isResponse => null,
            "deny" or "tarpit" or "reject" or "silent-drop" or "auth" or "return" =>
                ResponseActionImport.Read(name, words.AsSpan()[1..], format),
            "redirect" => RedirectActionImport.Read(words.AsSpan()[1..], format),
            "set-query" when words is [_, var query] => QueryActionImport.Read(query, format),
            _ when PathActionImport.IsRewrite(name) => PathActionImport.Read(words, format),
            "use-service" when words is [_, "prometheus-exporter"] => new ImportedAction(ActionKind.Serve, MetricsBackend),
            "set-src" => new ImportedAction(ActionKind.Missing, "rules, logs and servers see the address of the upstream proxy."),
            "set-priority-class" or "set-priority-offset" => new ImportedAction(ActionKind.Missing, PriorityLoss),
            "normalize-uri" => new ImportedAction(ActionKind.Missing, "ACLs match the normalized path, but servers receive the original."),
            _ => null,
        };
        var result = action ?? CreateUnsupported(name);
        if (format.Fault is not { } fault || (fault.Cause == BlockerCause.Unsupported && name != "redirect"))
            return result;
        return result switch
        {
            { Kind: ActionKind.Missing } => result with { Text = $"{fault.Reason}.", Cause = fault.Cause },
            { ClosesRoute: true } => result with { LossWarning = $"{fault.Reason}. The route is closed.", Cause = fault.Cause },
            _ => result with { LossWarning = $"{fault.Reason}, so {result.LossWarning}", Cause = fault.Cause },
        };
    }

    private static ImportedAction CreateUnsupported(string name)
    {
        if (Array.Exists(ModifyingPrefixes, start => name.StartsWith(start, StringComparison.Ordinal)))
        {
            return new ImportedAction(
                ActionKind.Missing, "this action or its value is not supported. Implement the action on the backend servers instead.");
        }

        return new ImportedAction(ActionKind.Guard, "deny 503")
        {
            LossWarning = "this action is not supported and may restrict access. Its route is closed until you replace the rule.",
            ClosesRoute = true,
        };
    }

    /// <summary><c>set-var(NAME) EXPRESSION</c>.</summary>
    private static ImportedAction? ReadSetVar(ImmutableArray<string> words, FormatImport format)
    {
        var value = string.Join(' ', words.Skip(1));
        var text = words[0].StartsWith("set-var-fmt", StringComparison.Ordinal)
            ? format.TranslateFormat(value, isVariable: true)
            : format.TranslateSample(value);
        return text is null
            ? null
            : new ImportedAction(ActionKind.Change, $"set-var {ImportedVariables.NameOf(words[0])} {RuleText.Quote(text)}");
    }
}
