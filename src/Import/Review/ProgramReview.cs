using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Import.Review;

/// <summary>Finds the programs of a configuration that cannot work after the switch.</summary>
internal static class ProgramReview
{
    /// <summary>Returns the blockers by the path of their track, check or notify key.</summary>
    /// <param name="replaced">The <see cref="ImportOptions.Services"/>. A program may go on controlling one that stays in use.</param>
    public static Dictionary<string, Blocker> FindBlockers(ConfigObject root, string replaced)
    {
        Dictionary<string, Blocker> blockers = [];
        foreach (var (path, words) in ListPrograms(root))
        {
            if ((FindControl(path, words, replaced) ?? FindMissingInterpreter(words[0])) is { } blocker)
                blockers[path] = blocker;
        }

        return blockers;
    }

    private static IEnumerable<(string Path, string[] Words)> ListPrograms(ConfigObject block)
    {
        if (block.Find("command") is ConfigScalar command)
            yield return (block.Path, [command.Text, .. ConfigValues.ItemsOf(block.Find("arguments"))]);
        foreach (var (key, value) in block.Fields.Where(field => field.Key != "acls"))
        {
            if (key.Split('-')[0] == "notify" && value is ConfigList && ConfigValues.ItemsOf(value) is [_, ..] words)
                yield return (value.Path, words);
            foreach (var inner in value is ConfigObject child ? ListPrograms(child) : [])
                yield return inner;
        }
    }

    private static Blocker? FindControl(string path, string[] words, string replaced)
    {
        var program = ShellProgram.Read(words is ["/bin/sh", "-c", var line, .. var rest]
            ? $"{line}\n{string.Join(' ', rest.Skip(1))}"
            : string.Join(' ', words));
        if (replaced.Split(' ').FirstOrDefault(each => program.FindControlOf(each) is not null) is not { } service)
            return null;

        var command = Secrets.HideInText(program.FindControlOf(service)!);
        var text = $"{path}: {words[0]} controls {service}, which HaActors replaces: {command}";
        if (!path.StartsWith("ha.track.", StringComparison.Ordinal))
        {
            var key = path.Split('.')[^1].StartsWith("notify", StringComparison.Ordinal) ? $"{path} = []" : $"{path} {{ type = tcp }}";
            return new Blocker(text, new Correction("Use a copy without that command. If it does nothing else, replace the key by:", key));
        }

        var track = $"{path} {{ {program.FindEquivalentTrack()} }}";
        return new Blocker(text, new Correction("Only a failed track moves the VIP. Replace the track by:", track));
    }

    private static Blocker? FindMissingInterpreter(string program) => ProgramImport.LacksInterpreter(program)
        ? new Blocker($"{program} cannot run without a #! line.", new Correction("Begin the file with:", "#!/bin/sh"))
        : null;
}
