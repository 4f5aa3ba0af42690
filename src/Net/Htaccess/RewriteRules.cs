namespace HaActors.Net.Htaccess;

/// <summary>The lines of mod_rewrite in one file. They replace those of the outer folders, unless RewriteOptions keeps these.</summary>
internal sealed class RewriteRules
{
    /// <summary>The value of RewriteEngine; null if it is inherited.</summary>
    public bool? IsOn { get; set; }

    /// <summary>The words of RewriteOptions in lower case; null if they are inherited.</summary>
    public string[]? Options { get; set; }

    public List<RewriteRule> Rules { get; } = [];

    /// <summary>Runs the rules that apply to a target.</summary>
    /// <param name="refuse">Receives the status, the refused clients and the file.</param>
    /// <returns>Whether a rule with the flag END has matched.</returns>
    public static Truth Run(HtaccessTarget target, Action<int, Truth, HtaccessLevel> refuse)
    {
        var (rules, level) = Select(target);
        // Apache first redirects a folder's name without the final slash.
        if (level is null || level.Length > target.Path.Length)
            return Truth.False;
        var path = target.Path[level.Length..];
        List<Truth> exits = [], ends = [];
        List<(int Last, Truth When)> skips = [];
        var remains = Truth.True;
        for (var i = 0; i < rules.Count && remains != Truth.False; i++)
        {
            var rule = rules[i];
            if (rule.SkipsSubrequests && target.Previous is { Kind: TargetKind.Folder })
                continue;
            skips.RemoveAll(skip => skip.Last < i);
            var isReached = remains & !Truth.Any(skips.ConvertAll(skip => skip.When));
            var matches = rule.Match(target, path, out var keepsPath);
            var applies = isReached & matches;
            if (rule.IsChained)
                skips.Add((FindEndOfChain(rules, i), isReached & !matches));
            if (applies == Truth.False)
                continue;
            if (rule.Skips > 0)
                skips.Add((i + rule.Skips, applies));
            if (rule.Status != 0)
            {
                refuse(rule.Status, applies, level);
            }
            else if (keepsPath ? rule.IsLast : LeavesRules(rule, target))
            {
                exits.Add(skips.Count == 0 ? matches : applies);
                ends.Add(rule.IsEnd ? applies : Truth.False);
                remains = !Truth.Any(exits);
            }
        }

        return Truth.Any(ends);
    }

    /// <summary>
    /// A rule that leads elsewhere is an exception for a route of the application. It is none for a file, which Apache would not send.
    /// </summary>
    private static bool LeavesRules(RewriteRule rule, HtaccessTarget target) => target.Kind != TargetKind.File && !rule.IsRedirect;

    private static int FindEndOfChain(List<RewriteRule> rules, int start) =>
        rules.FindIndex(start, rule => !rule.IsChained) is >= 0 and var end ? end : rules.Count;

    /// <summary>Returns the rules, and the folder to which their patterns are relative. That is null if the engine is off.</summary>
    private static (List<RewriteRule> Rules, HtaccessLevel? Level) Select(HtaccessTarget target)
    {
        List<RewriteRule> rules = [];
        HtaccessLevel? innermost = null;
        string[] options = [];
        var isOn = false;
        foreach (var level in target.Levels)
        {
            if (level.File.Rewrites is not { } own)
                continue;
            var passedDown = own.Options?.Contains("ignoreinherit") == true ? [] : options;
            options = own.Options ?? options;
            if (options.Contains("inherit") || passedDown.Contains("inheritdown"))
                rules = [.. own.Rules, .. rules];
            else if (options.Contains("inheritbefore") || passedDown.Contains("inheritdownbefore"))
                rules = [.. rules, .. own.Rules];
            else
                rules = own.Rules;
            isOn = own.IsOn ?? isOn;
            innermost = level;
        }

        return (rules, isOn ? innermost : null);
    }
}
