using HaActors.Lab.Network;

namespace HaActors.Lab.Explore.Commands;

/// <summary>Tracks which values each setting may have, given the operator commands that have run so far. Thread-safe.</summary>
internal sealed class CommandLedger
{
    private readonly Dictionary<Setting, Expectation> _expected = [];
    private readonly Lock _lock = new();

    /// <summary>
    /// Records a command. An acknowledged command must have taken effect; any other may or may not have, for example after a timeout.
    /// </summary>
    /// <param name="command">The command's description in violation reports.</param>
    public void Record(Setting setting, string value, bool acknowledged, string command)
    {
        lock (_lock)
        {
            var before = _expected.GetValueOrDefault(setting) ?? new Expectation([setting.Default], "the default");
            _expected[setting] = acknowledged
                ? new Expectation([value], command)
                : before with { Allowed = [.. before.Allowed.Union([value])] };
        }
    }

    /// <summary>Reads the current value, on every node, of each setting that a recorded command has changed.</summary>
    public List<SettingReading> Read(IReadOnlyList<LabNode> nodes) => Read([.. nodes.Select(node => node.Name)], (setting, name) =>
        setting.Read(nodes.First(node => node.Name == name)));

    public List<SettingReading> Read(IReadOnlyList<string> nodes, Func<Setting, string, string?> read)
    {
        KeyValuePair<Setting, Expectation>[] expected;
        lock (_lock)
            expected = [.. _expected];
        return
        [
            .. expected.Select(pair =>
                new SettingReading(pair.Key, pair.Value, nodes.ToDictionary(node => node, node => read(pair.Key, node)))),
        ];
    }

    /// <summary>
    /// Takes the value that all nodes agree on as the expected value of each setting. This resolves whether unacknowledged commands took
    /// effect, and ensures that a lost command is reported only once.
    /// </summary>
    public void AdoptReadings(IEnumerable<SettingReading> readings)
    {
        lock (_lock)
        {
            foreach (var reading in readings)
            {
                if (reading.AgreedValue is { } value && !reading.Expected.Allowed.SequenceEqual([value]))
                    _expected[reading.Setting] = new Expectation([value], "the value after an earlier round");
            }
        }
    }
}

/// <param name="Source">The reason for the expectation, usually the last acknowledged command.</param>
internal sealed record Expectation(IReadOnlyList<string> Allowed, string Source);

/// <param name="ByNode">The value on each node; null if the node does not report it.</param>
internal sealed record SettingReading(Setting Setting, Expectation Expected, IReadOnlyDictionary<string, string?> ByNode)
{
    /// <summary>Null unless all nodes report the same value.</summary>
    public string? AgreedValue => ByNode.Values.Distinct().ToList() is [var value] ? value : null;

    public bool Holds => AgreedValue is { } value && Expected.Allowed.Contains(value);

    public override string ToString() =>
        $"{Setting.Name}: expected {string.Join(" or ", Expected.Allowed)} [{Expected.Source}], found "
        + string.Join(", ", ByNode.Select(pair => $"{pair.Value ?? "nothing"} on {pair.Key}"));
}
