using System.Text.RegularExpressions;
using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Faults;
using HaActors.Lab.Network;

namespace HaActors.Lab.Explore;

/// <summary>The text form of a schedule, which both the explorer and the simulator run. docs/simulator.md describes it.</summary>
internal static partial class ScheduleFile
{
    public static string Format(Schedule schedule) =>
        $"format 1, {schedule.Nodes} nodes, timing {schedule.TimingSeed}{(schedule.HasSpread ? ", spread" : "")}"
        + (schedule.SingleVip is null ? "" : $", {schedule.SingleVip}")
        + $"{string.Concat(schedule.Rounds.Select(round => $"\nround{round}"))}\n";

    /// <exception cref="LabException">The file is not a schedule.</exception>
    public static Schedule Read(string path) => Parse(path, File.ReadAllText(path));

    /// <inheritdoc cref="Read"/>
    public static Schedule Parse(string path, string text)
    {
        var lines = text.Split('\n', StringSplitOptions.TrimEntries).Index().Where(line => line.Item is not ([] or ['#', ..])).ToList();
        if (lines.Count == 0 || Header().Match(lines[0].Item) is not { Success: true } header)
            throw new LabException($"{path}: must begin with a line such as \"format 1, 3 nodes, timing 0\", with 2-9 nodes");

        var nodes = SiteLayout.NodeNames(int.Parse(header.Groups["nodes"].Value));
        List<List<Step>> rounds = [];
        foreach (var (index, line) in lines.Skip(1))
        {
            try
            {
                if (line == "round")
                    rounds.Add([]);
                else
                    AddStep(rounds.LastOrDefault() ?? throw new FormatException("must follow a line \"round\""), ParseStep(line, nodes));
            }
            catch (Exception e) when (e is FormatException or OverflowException)
            {
                throw new LabException($"{path}:{index + 1}: \"{line}\": {e.Message}");
            }
        }

        return new Schedule($"--file {path}", nodes.Count, [.. rounds.Select(steps => new Round(steps))])
        {
            TimingSeed = int.Parse(header.Groups["timing"].Value),
            HasSpread = header.Groups["spread"].Success,
            SingleVip = header.Groups["owner"].Success ? ParseSite(path, header, nodes) : null,
        };
    }

    private static SingleVipSite ParseSite(string path, Match header, List<string> nodes)
    {
        var site = new SingleVipSite(header.Groups["owner"].Value, [.. header.Groups["option"].Captures.Select(each => each.Value)]);
        if (!nodes.Contains(site.Owner))
            throw new LabException($"{path}: {site.Owner} is not one of h1-{nodes[^1]}");
        if (site.Options.Except(SingleVipSite.AllOptions).FirstOrDefault() is { } unknown)
            throw new LabException($"{path}: \"{unknown}\" is not one of: {string.Join(", ", SingleVipSite.AllOptions)}");
        return site;
    }

    private static void AddStep(List<Step> round, Step step)
    {
        if (round.Find(other => other.Fault.ConflictsWith(step.Fault)) is { } conflicting)
            throw new FormatException($"cannot be in the same round as \"{conflicting.Fault.Description}\"");

        round.Add(step);
    }

    private static Step ParseStep(string line, List<string> nodes)
    {
        if (StepLine().Match(line) is not { Success: true } match)
            throw new FormatException("must be \"at SECONDS s FAULT for SECONDS s\"");

        var fault = ParseFault(match.Groups["fault"].Value, nodes);
        var duration = match.Groups["duration"].Success ? double.Parse(match.Groups["duration"].Value) : 0;
        if (duration == 0 && fault is not (Reload or OperatorCommand))
            throw new FormatException("a fault needs a duration: add \"for SECONDS s\"");

        return new Step(fault, double.Parse(match.Groups["start"].Value), duration);
    }

    private static Fault ParseFault(string text, List<string> nodes)
    {
        return text.Split(' ') switch
        {
            ["kill", "all", "nodes"] => new PowerCut(nodes),
            ["kill", var node] => new Kill(One(node)),
            ["stop", var node] => new Restart(One(node)),
            ["freeze", var node] => new Freeze(One(node)),
            ["pause", "the", "machine", "of", var node] => new Pause(One(node)),
            ["partition", var some, "off"] => new Partition(Many(some)),
            ["drop", "all", "frames", "to", var some] => new OneWayPartition(Many(some), Direction.Inbound),
            ["drop", "all", "frames", "from", var some] => new OneWayPartition(Many(some), Direction.Outbound),
            ["drop", "all", "frames", "from", var from, "to", var to] => new OneWayCut(One(from), One(to)),
            ["pull", "the", "cable", "of", var node] => new PulledCable(One(node)),
            ["block", "the", "switch", "port", "of", var node] => new BlockedSwitchPort(One(node)),
            ["restart", "the", "switch"] => new SwitchRestart(nodes),
            ["cut", var node, "off", "the", "private", "network"] => new PrivateOutage(One(node)),
            ["block", "the", "cluster", "port", "between", "all", "nodes"] => new BlockedClusterPort(nodes, nodes),
            ["block", "the", "cluster", "port", "between", var some, "and", var others] => new BlockedClusterPort(Many(some), Many(others)),
            ["lose", var percent, "%", "of", "the", "frames", "between", var node, "and", "its", "peers"] =>
                new PacketLoss(One(node), [.. nodes.Except([node])], int.Parse(percent)),
            ["step", "the", "clock", "of", var node, "by", var seconds, "s"] => new ClockStep(One(node), int.Parse(seconds)),
            ["reload", "revision", var revision] => new Reload(byte.Parse(revision)),
            _ => FindCommand(text, nodes) ?? throw new FormatException("unknown fault or command; docs/simulator.md lists them"),
        };

        string One(string node) => nodes.Contains(node) ? node : throw new FormatException($"{node} is not one of h1-{nodes[^1]}");

        List<string> Many(string some) => [.. some.Split('+').Select(One)];
    }

    private static OperatorCommand? FindCommand(string text, List<string> nodes) =>
        (from via in nodes
         from setting in SiteLayout.CreateSettings(nodes).Union(nodes.Select(node => new Drain(node)))
         from value in setting.PossibleValues(nodes)
         select new OperatorCommand(via, setting, value)).FirstOrDefault(command => command.Description == text);

    [GeneratedRegex("^format 1, (?<nodes>[2-9]) nodes, timing (?<timing>[0-9]{1,9})"
        + "((?<spread>, spread)|, one VIP on (?<owner>[^,]+)(, (?<option>[^,]+))*)?$")]
    private static partial Regex Header();

    [GeneratedRegex("^at +(?<start>[0-9.]{1,8}) s (?<fault>.+?)( for (?<duration>[0-9.]{1,8}) s)?$")]
    private static partial Regex StepLine();
}
