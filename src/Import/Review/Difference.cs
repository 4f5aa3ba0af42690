using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Import.Review;

/// <summary>A setting or entry in which a machine's old files differ from the configuration that replaces them.</summary>
/// <param name="Path">In the new configuration.</param>
/// <param name="Old">Null if only the new configuration has it.</param>
/// <param name="New">Null if only the old files have it.</param>
internal sealed record Difference(string[] Path, ConfigValue? Old, ConfigValue? New)
{
    public string Key => string.Join('.', Path);

    /// <summary>The value to write, if <see cref="Old"/> lacks something that another machine needs.</summary>
    public ConfigValue? Merged { get; init; }

    /// <summary>False for tuning, and for an additional entry or check, which takes nothing away.</summary>
    public bool IsHarmful => !TuningKeys.Covers(Path) && !(Old is null && (Path.Length == 3 || Path[^1] == "check"));

    /// <summary>True if both sides run a program, whose arguments may identify the machine.</summary>
    private bool MayBeLocal => Path[^1].Split('-')[0] is "notify" or "arguments" or "command"
        && ConfigValues.ItemsOf(Old).Length > 0 && ConfigValues.ItemsOf(New).Length > 0;

    /// <param name="oldSide">Names the old files.</param>
    public string Describe(string oldSide) => (Old, New) switch
    {
        (null, _) => $"{Key} is not in {oldSide}.",
        (_, null) => $"{Key} is only in {oldSide}.",
        _ => $"{Key} differs: {ConfigValues.Format(Old)} in {oldSide} becomes {ConfigValues.Format(New)}.",
    };

    /// <inheritdoc cref="Describe" path="/param"/>
    public Blocker ToBlocker(string oldSide)
    {
        if (MayBeLocal)
        {
            return new Blocker(Describe(oldSide), new Correction(
                "If each machine needs its own value, add this to the first node's own file before the join:",
                $"ha.node.local-keys += {HoconText.Quote(Key)}"));
        }

        var instruction = New is null ? "To keep it, add:" : "To keep the old behaviour, write this in place of any present value:";
        var value = ConfigValues.Format(Merged ?? Old);
        if (value.Contains(Secrets.Hidden, StringComparison.Ordinal))
            instruction = $"Replace {Secrets.Hidden} below by the value in {oldSide}. {instruction}";
        return new Blocker(Describe(oldSide), new Correction(instruction, $"{Key} = {value}"));
    }
}
