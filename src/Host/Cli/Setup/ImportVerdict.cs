using HaActors.Host.Preflight;
using HaActors.Import;
using HaActors.Import.Review;

namespace HaActors.Host.Cli.Setup;

/// <summary>The end of <c>haactors import --install</c>: what prevents the switch, how to continue, and the verdict.</summary>
internal sealed class ImportVerdict(Translation translation, SwitchReview review, MachineReview machine)
{
    public const string Unsafe = "Verdict: do not switch yet.";

    private readonly ImportOptions _options = translation.Options;
    private readonly BlockerList _blockers = new([.. review.Blockers, .. machine.Blockers], translation.Options.Accepted);

    public bool IsSafe => _blockers.Open.Count == 0;

    /// <summary>Returns the comment for the end of the file, with all that the screen only counts.</summary>
    public string FormatDetails()
    {
        using var text = new StringWriter();
        foreach (var line in _blockers.FormatOpen().Concat(_blockers.FormatAccepted()))
            text.WriteLine(line);
        translation.Warnings.Write(text);
        foreach (var note in review.MinorDifferences.Concat(machine.Findings).Concat(machine.Notes))
            text.WriteLine($"note: {note}");
        var lines = $"{text}".ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return lines.Length == 0 ? "" : $"\n# Details of the import. You may delete them.\n# {string.Join("\n# ", lines)}\n";
    }

    /// <param name="start">The command that starts the node.</param>
    public void Print(string file, string start, TextWriter output)
    {
        translation.Warnings.WriteDifferences(output);
        var count = machine.Notes.Count + machine.Findings.Count + review.MinorDifferences.Count;
        output.WriteLine($"{translation.Warnings.Summary.TrimEnd('.')}, notes {count}. The details are at the end of the file.");
        output.WriteLine($"For the built-in differences that apply to every file, see {ImportCommand.Guides}");
        foreach (var notice in ListNotices().Concat(machine.Findings).Concat(_blockers.FormatAccepted()))
            output.WriteLine(notice);
        if (IsSafe)
            output.WriteLine(_options.Hfm is null ? "Next, switch this machine:" : "Next, stop hfm and switch this machine:");
        else
            PrintBlockers(file, output);

        var units = _options.Services;
        if (units.Length > 0)
            output.WriteLine($"  {ReplacedUnits.FormatRetire(units)}");
        output.WriteLine($"  {start}");
        output.WriteLine(_options.Keepalived is null ? "  haactors status" : "  haactors invite");
        if (IsSafe && units.Length > 0)
            output.WriteLine($"To go back: systemctl disable --now haactors && {ReplacedUnits.FormatRestore(units)}");
        output.WriteLine($"{DescribeVerdict()} {DescribeComparison()}".TrimEnd());
    }

    private string DescribeVerdict() => (IsSafe, _blockers.Accepted.Count) switch
    {
        (false, _) => Unsafe,
        (_, 0) => "Verdict: safe to switch.",
        _ => "Verdict: ready to switch, with the accepted losses.",
    };

    private IEnumerable<string> ListNotices()
    {
        foreach (var notice in translation.Warnings.Notices.Distinct().Concat(review.MinorDifferences))
            yield return notice;
        var vips = translation.Ha.EntriesOf("vips");
        if (vips.Exists(vip => vip.Block!.GetValue("drain-timeout") == "0s"))
        {
            yield return "A VIP without a proxy has drain-timeout = 0s, so a move ends its connections, as with keepalived.";
            yield return "That costs the fast takeover, drills and lossless upgrades. Remove the line if two machines may serve at once.";
        }

        if (vips.DistinctBy(vip => vip.Block!.GetValue("interface")).Count() > 1)
        {
            var link = translation.Ha.Find("node")?.Block?.GetValue("interface");
            yield return $"The nodes will connect over {link}. To use another network, change ha.node.interface before the switch.";
        }
    }

    private void PrintBlockers(string file, TextWriter output)
    {
        output.WriteLine("\nA switch would lose traffic, a guard or the failover:");
        foreach (var line in _blockers.FormatOpen())
            output.WriteLine(line);
        output.WriteLine("\nAfter a correction of the old files or this machine, or with --accept, import again. That replaces the file.");
        output.WriteLine($"If you correct every point in {file}, {(_options.Hfm is null ? "" : "stop hfm and ")}continue with:");
        output.WriteLine($"  haactors check {file}");
    }

    private string DescribeComparison()
    {
        if (_options.Peer is not null)
            return "The other machine's files were compared.";
        var options = _options.Services.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(service => $"--peer-{service}").ToList();
        return options.Count == 0 ? "" : $"The other machine's files were not compared; add {string.Join(" and ", options)}.";
    }
}
