using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Turns <c>vrrp_script</c>, <c>vrrp_track_process</c>, <c>vrrp_track_file</c> and tracked interfaces into <c>ha.track</c>.
/// </summary>
internal sealed class TrackImport(HoconBlock ha, KeepalivedGlobals global, ImportWarnings warnings)
{
    /// <summary>
    /// The minimum weight of an imported track. In HaActors the VRRP priorities of the nodes are 40 apart. A keepalived weight is chosen to
    /// exceed the gap between keepalived's priorities, which is usually smaller, so it must be raised to still move the VIP.
    /// </summary>
    private const int MinWeight = 50;

    private const int MaxWeight = 253;

    private const string IgnoredWeights = "at priority 255, and in a sync group without sync_group_tracking_weight.";

    private readonly Dictionary<(string Kind, string Name), KeepalivedBlock> _definitions = [];
    private readonly List<KeepalivedBlock> _written = [];
    private readonly ImportNames _names = new();

    // HAProxy's files are imported first.
    private readonly bool _hasHaproxyFrontends = ha.Has("frontends");

    public void ReportUnused()
    {
        foreach (var block in _definitions.Values.Where(block => !block.Head.IsConsumed(0)))
            warnings.AddCosmetic(block.ConsumeAll(), "not imported: no VRRP instance tracks this block.");

        // One instance may skip a definition that another uses.
        _written.ForEach(block => block.IsSkipped = false);
    }

    /// <summary>Records a track definition and ignores other blocks.</summary>
    public void AddDefinition(KeepalivedBlock block)
    {
        if (block.Keyword is "vrrp_script" or "vrrp_track_process" or "vrrp_track_file" or "track_file")
            _definitions[(KindOf(block.Keyword), block.Head[1])] = block;
    }

    /// <summary>
    /// Returns the track names for one line of <c>track_script</c>, <c>track_process</c> or <c>track_file</c>; empty if the line does not
    /// apply to HaActors.
    /// </summary>
    /// <param name="ignoresWeights">True if keepalived ignores the weights of this instance's tracks.</param>
    public ImmutableArray<string> ImportTrack(string keyword, Statement line, bool ignoresWeights)
    {
        if (!_definitions.TryGetValue((KindOf(keyword), line.Keyword), out var block))
        {
            warnings.AddChanged(line, $"not imported: no {KindOf(keyword)} has this name. keepalived also ignores the track.");
            return [];
        }

        if (block.Head.Sequence > line.Sequence)
        {
            block.ConsumeAll();
            warnings.AddNeedsAction(
                line, "not imported: keepalived also ignores this track, because its definition comes later. Move the definition up.");
            return [];
        }

        if (ReplacedPrograms.FindCheck(block.ReadText("script"), block.ReadValue("process")) is { } check)
        {
            ReportProcessCheck(block.ConsumeAll(), check, ShellProgram.Read(block.ReadText("script")));
            line.Consume();
            return [];
        }

        var common =
            Weight(block.FindLast("weight")?.Head, (block.Keyword.EndsWith("track_file", StringComparison.Ordinal) ? 1 : 0, false));
        var own = Weight(line.Consume(1), common);
        if (ignoresWeights && own.Weight != 0 && block.Keyword != "vrrp_track_process")
        {
            if (block.Keyword == "vrrp_script" || own.Weight != 1)
            {
                block.ConsumeAll();
                warnings.AddNeedsAction(line, $"not imported: keepalived ignores this weighted track {IgnoredWeights}");
                return [];
            }

            own = (0, own.Reverse);
        }

        var stem = _definitions.Keys.Count(key => key.Name == line.Keyword) > 1 ? $"{line.Keyword}-{KindOf(keyword)}" : line.Keyword;
        var name = _names.GetUniqueName(
            own == common ? stem : $"{stem}-{Math.Abs(own.Weight)}{(own.Reverse == common.Reverse ? "" : "-reverse")}");
        Write(ha.GetOrAddBlock("track").GetOrAddBlock(name, block.Head), block, own);
        return [name];
    }

    /// <summary>
    /// Returns the track for a line of <c>track_interface</c>; empty for the VIP's own interface, which is always monitored.
    /// </summary>
    public ImmutableArray<string> ImportInterfaceTrack(Statement line, string own, bool ignoresWeights)
    {
        var weight = Weight(line, (0, false));
        if (line.Consume(1).Keyword == own)
            return [];
        if (ignoresWeights && weight.Weight != 0)
        {
            warnings.AddNeedsAction(line, $"imported with weight 0: keepalived ignores the weight {IgnoredWeights}");
            weight = (0, weight.Reverse);
        }

        var name = _names.GetUniqueName(
            $"if-{line.Keyword}{(weight.Weight == 0 ? "" : $"-{Math.Abs(weight.Weight)}")}{(weight.Reverse ? "-reverse" : "")}");
        var track = ha.GetOrAddBlock("track").GetOrAddBlock(name, line);
        track.Set("type", "interface");
        track.SetQuoted("interface", line.Keyword);
        WriteWeight(track, weight, isFile: false, line);
        return [name];
    }

    /// <summary>Returns script, process or file. Each kind has its own names.</summary>
    private static string KindOf(string keyword) => keyword.Split('_')[^1];

    /// <summary>Parses the words after <c>weight</c>: a number, optionally followed by <c>reverse</c> or <c>noreverse</c>.</summary>
    private static (int Weight, bool Reverse) Weight(Statement? line, (int Weight, bool Reverse) defaults)
    {
        var at = line?.Words.IndexOf("weight") ?? -1;
        if (at < 0 || !short.TryParse(line![at + 1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var weight))
            return defaults;
        line.Consume(at, 2);
        return (weight, !line.ConsumeFlag("noreverse") && (line.ConsumeFlag("reverse") || defaults.Reverse));
    }

    /// <summary>A check of a replaced program needs no equivalent, because a node that ends releases its VIPs.</summary>
    private void ReportProcessCheck(Statement head, ReplacedCheck check, ShellProgram script)
    {
        var text = $"not imported: it checks {check.Program}, which HaActors replaces. A node that ends releases its VIPs.";
        var doubt = check.Doubt is null ? "" : $" {check.Doubt} Add a track for any other test.";
        if (script.FindOtherTest(includesPorts: check.Program != "haproxy") is { } test)
        {
            warnings.AddBlocker(head, $"{head}", $"{text} The script also tests something else, which no longer moves the VIP.");
            warnings.AddCorrection(head, "Add this track, and list it under track in the VIP:", FormatTrack(head, test));
        }
        else if (check.Program != "haproxy")
        {
            warnings.Add(check.Doubt is null ? WarningGrade.NeedsAction : WarningGrade.ChangesBehaviour, head, $"{head}", text + doubt);
        }
        else if (_hasHaproxyFrontends)
        {
            warnings.Add(check.Doubt is null ? WarningGrade.Cosmetic : WarningGrade.NeedsAction, head, $"{head}", text + doubt);
        }
        else
        {
            warnings.AddBlocker(head, $"{head}", $"{text} Import its file too with --haproxy, or add a track if it stays in use.{doubt}");
            warnings.AddCorrection(head, "The track, for the VIP's list track:", FormatTrack(head, "type = process, process = haproxy"));
        }
    }

    private static string FormatTrack(Statement head, string keys) => $"ha.track.{ImportNames.Sanitize(head[1])} {{ {keys} }}";

    private void WriteWeight(HoconBlock track, (int Weight, bool Reverse) weight, bool isFile, Statement at)
    {
        var size = weight.Weight == 0 ? 0 : Math.Clamp(Math.Abs(weight.Weight), isFile ? 1 : MinWeight, MaxWeight);
        if (size > Math.Abs(weight.Weight))
        {
            warnings.AddDifference(
                at, $"track weights are raised to {MinWeight}, so one failure moves the VIP to another node, except with nopreempt. "
                    + "Lower the weight of any track whose failure must not move the VIP.");
        }
        else if (size != 0 && !isFile)
        {
            warnings.AddDifference(at, "a track weight above 40 always moves the VIP, whatever the gap between the priorities was.");
        }

        if (size != 0 || isFile)
            track.Set("weight", $"{size * Math.Sign(weight.Weight)}");
        if (weight.Reverse)
            track.Set("reverse", "true");
    }

    /// <summary>Once a script has timed out, keepalived reaches <c>fall</c> at about one failure per interval.</summary>
    private void ReportLongTimeout(KeepalivedBlock script)
    {
        if (script.ReadNumber("fall") > 1 && script.ReadDuration("timeout") > (script.ReadDuration("interval") ?? TimeSpan.FromSeconds(1)))
        {
            warnings.AddDifference(script.Head, "a hung script fails after fall times its timeout, which is later than in keepalived "
                + "if the timeout exceeds the interval. Lower timeout or fall.");
        }
    }

    private void Write(HoconBlock track, KeepalivedBlock block, (int Weight, bool Reverse) weight)
    {
        block.Head.Consume(2);
        if (!_written.Contains(block) && ReplacedPrograms.FindOtherProxy(block.ReadText("script"), block.ReadValue("process")) is { } proxy)
        {
            warnings.AddNeedsAction(block.Head, $"the track appears to watch {proxy}, and fails on every node once that is stopped. "
                + $"If HaActors replaces {proxy}, remove the track.");
        }

        _written.Add(block);
        var isFile = false;
        switch (block.Keyword)
        {
            case "vrrp_script":
                track.Set("type", "script");
                var (command, arguments) =
                    ProgramImport.FromCommandLine([.. block.ReadText("script").Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
                track.SetQuoted("command", command);
                if (!arguments.IsEmpty)
                    track.SetList("arguments", arguments);
                // keepalived.conf(5): a script's timeout defaults to its interval. The HaActors default is 1 s.
                if (block.FindLast("timeout") is null && ImportDurations.TryParse(block.ReadValue("interval"), 1000) is { } interval)
                    track.Set("timeout", ImportDurations.Format(interval));
                ReportLongTimeout(block);
                if (block.Head[1].Contains("haproxy", StringComparison.OrdinalIgnoreCase))
                {
                    warnings.AddNeedsAction(
                        block.Head, "if this script checks that haproxy is running, remove the track. It would fail on every node.");
                }
                if (ReplacedPrograms.FindMentioned(block.ReadText("script")) is { } program)
                {
                    warnings.AddNeedsAction(block.Head,
                        $"the script may control {program}, which HaActors replaces. Let it report failure by its exit status instead.");
                }

                if (block.FindLast("user") is null)
                    global.WriteDefaultUser(track, block.Head);
                break;
            case "vrrp_track_process":
                track.Set("type", "process");
                track.SetQuoted("process", block.FindLast("process")?.Head[1].Split('/')[^1] ?? "");
                if (block.ReadValue("process").Contains('/'))
                    warnings.AddChanged(block.Head, "process", "only the file name is matched. keepalived compares the whole path.");
                if (block.FindLast("quorum_max")?.Head[1] == "0")
                    track.Set("quorum", "0");
                break;
            default:
                isFile = true;
                track.Set("type", "file");
                track.SetQuoted("file", block.ReadValue("file"));
                if (weight.Weight != 0)
                {
                    warnings.AddNeedsAction(block.Head,
                        "node priorities are up to 40 apart. To move the VIP, "
                        + "the value in the file multiplied by the weight must exceed that difference.");
                }

                break;
        }

        WriteWeight(track, weight, isFile, block.Head);
        foreach (var (head, _) in block.Inner)
        {
            switch (head.Keyword)
            {
                case "interval" or "timeout" when ImportDurations.TryParse(head[1], 1000) is { } duration:
                    track.Set(head.Keyword, ImportDurations.Format(duration));
                    break;
                case "rise" or "fall" or "quorum":
                    track.Set(head.Keyword, head[1]);
                    break;
                case "quorum_max":
                    track.Set("quorum-max", head[1]);
                    break;
                case "init_fail":
                    track.Set("init-fail", "true");
                    break;
                case "user":
                    track.SetQuoted("script-user", KeepalivedGlobals.ParseUser(head, 1), head);
                    break;
                default:
                    continue;
            }

            head.Consume(head.Keyword switch { "init_fail" => 1, "user" => 3, _ => 2 });
        }
    }
}
