using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Host.Import.Keepalived;

/// <summary>Turns <c>vrrp_script</c>, <c>vrrp_track_process</c>, <c>vrrp_track_file</c> and tracked interfaces into <c>ha.track</c>.</summary>
internal sealed class TrackImport(HoconBlock ha, ImportWarnings warnings)
{
    /// <summary>
    /// Ranks are 40 apart in HaActors. keepalived weights are chosen to exceed the gap between priorities, which is usually smaller. This
    /// minimum ensures that a weight meant to move a VIP still does.
    /// </summary>
    private const int MinWeight = 50;

    private const int MaxWeight = 253;

    private readonly Dictionary<string, KeepalivedBlock> _definitions = [];
    private readonly ImportNames _names = new();

    /// <summary>Records a track definition and ignores other blocks.</summary>
    public void AddDefinition(KeepalivedBlock block)
    {
        if (block.Keyword is "vrrp_script" or "vrrp_track_process" or "vrrp_track_file" or "track_file")
            _definitions[block.Head[1]] = block;
    }

    /// <summary>
    /// Returns the track names for one line of <c>track_script</c>, <c>track_process</c> or <c>track_file</c>; empty if the line does not
    /// apply to HaActors.
    /// </summary>
    public ImmutableArray<string> ImportTrack(Statement line)
    {
        if (!_definitions.TryGetValue(line.Keyword, out var block))
        {
            warnings.Add(line, $"{line.Keyword}: there is no such script, process or file in this file");
            return [];
        }

        if (ReplacedPrograms.Find(block.Value("script"), block.Value("process")) is { } program)
        {
            warnings.Add(block.Head, $"{block.Head}: looks whether {program} runs, whose place HaActors takes; give the VIP requires = [BACKEND] instead");
            return [];
        }

        var common = Weight(block.Last("weight")?.Head.Words.RemoveAt(0) ?? [], (block.Keyword.EndsWith("track_file", StringComparison.Ordinal) ? 1 : 0, false));
        var own = Weight(line.Words.IndexOf("weight") is > 0 and var at ? line.Words[(at + 1)..] : [], common);
        var name = _names.For(own == common ? line.Keyword : $"{line.Keyword}-{Math.Abs(own.Weight)}{(own.Reverse == common.Reverse ? "" : "-reverse")}");
        Write(ha.Block("track").Block(name, block.Head), block, own);
        return [name];
    }

    /// <summary>
    /// Returns the track for a line of <c>track_interface</c>; empty for the VIP's own interface, which is always monitored.
    /// </summary>
    public ImmutableArray<string> ImportInterfaceTrack(Statement line, string own)
    {
        if (line.Keyword == own)
            return [];
        var weight = Weight(line[1] == "weight" ? line.From(2) : [], (0, false));
        var name = _names.For($"if-{line.Keyword}{(weight.Weight == 0 ? "" : $"-{Math.Abs(weight.Weight)}")}");
        var track = ha.Block("track").Block(name, line);
        track.Set("type", "interface");
        track.SetQuoted("interface", line.Keyword);
        Write(track, weight, isFile: false);
        return [name];
    }

    /// <summary>Parses the words after <c>weight</c>: a number, optionally followed by <c>reverse</c> or <c>noreverse</c>.</summary>
    private static (int Weight, bool Reverse) Weight(ImmutableArray<string> words, (int Weight, bool Reverse) defaults) => (
        words.Length > 0 && int.TryParse(words[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var weight) ? weight : defaults.Weight,
        words.Contains("reverse") || (defaults.Reverse && !words.Contains("noreverse")));

    private static void Write(HoconBlock track, (int Weight, bool Reverse) weight, bool isFile)
    {
        var size = weight.Weight == 0 ? 0 : Math.Clamp(Math.Abs(weight.Weight), isFile ? 1 : MinWeight, MaxWeight);
        if (size != 0 || isFile)
            track.Set("weight", $"{size * Math.Sign(weight.Weight)}");
        if (weight.Reverse)
            track.Set("reverse", "true");
    }

    private void Write(HoconBlock track, KeepalivedBlock block, (int Weight, bool Reverse) weight)
    {
        var isFile = false;
        switch (block.Keyword)
        {
            case "vrrp_script":
                track.Set("type", "script");
                var (command, arguments) = ProgramImport.FromCommandLine([.. block.Value("script").Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
                track.SetQuoted("command", command);
                if (!arguments.IsEmpty)
                    track.SetList("arguments", arguments);
                // keepalived.conf(5): a script's timeout defaults to its interval. The HaActors default is 1 s.
                if (block.Last("timeout") is null && ImportDurations.TryParse(block.Value("interval"), 1000) is { } interval)
                    track.Set("timeout", ImportDurations.Format(interval));
                break;
            case "vrrp_track_process":
                track.Set("type", "process");
                track.SetQuoted("process", block.Last("process")?.Head[1].Split('/')[^1] ?? "");
                break;
            default:
                isFile = true;
                track.Set("type", "file");
                track.SetQuoted("file", block.Value("file"));
                if (weight.Weight != 0)
                    warnings.Add(block.Last("file")?.Head ?? block.Head, $"{block.Head}: ranks are up to 40 apart here: a number in the file has to exceed that, times weight, to move the VIP");
                break;
        }

        Write(track, weight, isFile);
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
                case "process" when head.Words.Length > 2:
                case "full_command" or "param_match":
                    warnings.Add(head, $"{block.Head}: {head}: processes are counted by name alone; a track of type script can run pgrep -f");
                    break;
                case "init_file":
                    warnings.Add(head, $"{block.Head}: {head}: the file is only read here; one that is not there counts as 0");
                    break;
            }
        }
    }
}
