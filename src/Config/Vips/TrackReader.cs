using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>
/// Reads <c>ha.track</c> with <c>ha.track-defaults</c> as its defaults. All keys are read regardless of the type, so that one pass finds
/// every error. A key that does not apply to the type is an error if it is set in the entry itself rather than inherited from the defaults.
/// </summary>
internal static class TrackReader
{
    private const int MaxProcessNameLength = 15;      // TASK_COMM_LEN - 1, linux/sched.h
    private const int MaxProcesses = 1_000_000;

    private static readonly TimeSpan MinDuration = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromHours(1);

    private enum TrackType
    {
        Interface,
        Script,
        Process,
        File,
    }

    private static readonly Dictionary<string, TrackType> Types = Enum.GetValues<TrackType>().ToDictionary(KeywordOf);

    /// <summary>The track types that each key applies to. Unlisted keys apply to all.</summary>
    private static readonly Dictionary<string, TrackType[]> KeyTypes = new()
    {
        ["interface"] = [TrackType.Interface],
        ["command"] = [TrackType.Script],
        ["arguments"] = [TrackType.Script],
        [ScriptUserReader.Key] = [TrackType.Script],
        ["timeout"] = [TrackType.Script],
        ["kill-after"] = [TrackType.Script],
        ["process"] = [TrackType.Process],
        ["quorum"] = [TrackType.Process],
        ["quorum-max"] = [TrackType.Process],
        ["file"] = [TrackType.File],
        ["interval"] = [TrackType.Script, TrackType.Process, TrackType.File],
        ["rise"] = [TrackType.Script, TrackType.Process],
        ["fall"] = [TrackType.Script, TrackType.Process],
        ["init-fail"] = [TrackType.Script, TrackType.Process],
    };

    public static ImmutableArray<TrackSettings> Read(Section ha)
    {
        var defaults = ha.GetDefaults(ConfigSchema.Tracks);
        ReadCommon(defaults);
        defaults.RejectUnknownKeys();
        return
        [
            .. ha.GetEntries(ConfigSchema.Tracks)
                .Select(entry => ReadTrack(entry.Key, defaults.DefaultsFor(entry.Value)))
                .OrderBy(track => track.Name, StringComparer.Ordinal),
        ];
    }

    private static TrackSettings ReadTrack(string name, Section section)
    {
        var type = section.GetChoice("type", Types);
        var (track, script, count) = ReadCommon(section);
        var link = ReadTarget(section, "interface", type, TrackType.Interface, Names.IsInterfaceName, Names.InterfaceRule);
        var command =
            ReadTarget(section, "command", type, TrackType.Script, text => text.StartsWith('/'), "must be the absolute path of a program");
        var process = ReadTarget(
            section, "process", type, TrackType.Process, text => text.Length is > 0 and <= MaxProcessNameLength && !text.Contains('/'),
            $"must be a process name without a directory path, 1-{MaxProcessNameLength} characters (proc(5), comm)");
        var file = ReadTarget(section, "file", type, TrackType.File, text => text.StartsWith('/'), "must be the absolute path of a file");
        if (count.QuorumMax < count.Quorum && section.GetScalar("quorum-max") is { } scalar)
            section.Reading.Fail(scalar, $"must not be below quorum, {count.Quorum}");
        foreach (var (key, types) in KeyTypes)
        {
            if (section.FindOwn(key) is { } own && !types.Contains(type))
            {
                section.Reading.Fail(own,
                    $"must not be given for type {KeywordOf(type)}; it applies only to {string.Join(", ", types.Select(KeywordOf))}");
            }
        }

        section.RejectUnknownKeys();
        return track with
        {
            Name = name,
            Target = type switch
            {
                TrackType.Script => script with { Program = script.Program with { Command = command } },
                TrackType.Process => count with { Process = process },
                TrackType.File => new FileTarget(file),
                _ => new InterfaceTarget(link),
            },
        };
    }

    private static (TrackSettings Track, ScriptTarget Script, ProcessTarget Process) ReadCommon(Section section)
    {
        const int Weight = TrackEffect.MaxWeight;
        var script = new ScriptTarget(
            new ProgramProbeSettings(
                "",
                [.. section.GetList("arguments").Select(argument => argument.Text)],
                section.GetDuration("kill-after", MinDuration, TimeSpan.FromMinutes(1)))
            {
                User = ScriptUserReader.Read(section),
            },
            section.GetDuration("timeout", MinDuration, MaxDuration));
        var track = new TrackSettings(
            "",
            script,
            section.GetDuration("interval", MinDuration, MaxDuration),
            section.GetInt("rise", 1, 100),
            section.GetInt("fall", 1, 100),
            section.GetInt("weight", -Weight, Weight),
            section.GetBool("reverse"),
            section.GetBool("init-fail"))
        {
            IsMaintenance = section.GetBool("maintenance"),
        };
        return (track, script,
            new ProcessTarget("", section.GetInt("quorum", 0, MaxProcesses), section.GetInt("quorum-max", 0, MaxProcesses)));
    }

    /// <summary>Reads the key that identifies the tracked object. The key is required only if the track's type is <c>needed</c>.</summary>
    private static string ReadTarget(Section section, string key, TrackType type, TrackType needed, Func<string, bool> isValid, string rule)
    {
        var value = section.Find(key) is null ? null : section.GetScalar(key);
        if (value is not null && !isValid(value.Text))
            section.Reading.Fail(value, rule);
        else if (value is null && type == needed && section.Find("type") is ConfigScalar { Text: var word } && word == KeywordOf(type))
            section.Reading.Fail($"{section.Path}.{key}", null, rule, section.Source);
        return value?.Text ?? "";
    }

    private static string KeywordOf(TrackType type) => type.ToString().ToLowerInvariant();
}
